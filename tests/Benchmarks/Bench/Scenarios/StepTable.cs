using System.Diagnostics;
using System.Globalization;
using Harness;

namespace Bench.Scenarios;

/// <summary>Runs the steps of a load test on nodes with limited memory, and prints a row for each.</summary>
/// <param name="unit">What the steps count, in millions per second for "MB".</param>
internal sealed class StepTable(string unit)
{
    /// <summary>Plans a cluster of one member and a second one that can join.</summary>
    /// <param name="memory">Memory limit of each member in GiB.</param>
    public static TestCluster Plan(int memory)
    {
        var cluster = TestCluster.Plan(1, "--quota-backend-bytes", "1T");
        cluster.PlanJoiner(Elections.AsShipped, "--quota-backend-bytes", "1T");
        foreach (var node in cluster.Nodes)
        {
            // The share of its memory that .NET uses in a container.
            node.Environment["DOTNET_GCHeapHardLimit"] = (((long)memory << 30) * 3 / 4).ToString("x", CultureInfo.InvariantCulture);
        }

        return cluster;
    }

    public static async Task<long> StartAsync(Node node)
    {
        await node.Start().WhenReadyAsync();
        return 0;
    }

    public static Task<long> RestartAsync(Node node)
    {
        node.Kill();
        return StartAsync(node);
    }

    public void PrintHead(string title) => Console.WriteLine(
        $"""
        {title}

        | step                              |      s | {unit + "/s",9} | p50, ms | p99, ms | max, ms | memory, MB |
        | --------------------------------- | -----: | --------: | ------: | ------: | ------: | ---------: |
        """);

    /// <param name="step">Adds the latencies of its calls to the list, and returns the amount of work.</param>
    public async Task RunAsync(string what, Node node, Func<List<double>, Task<long>> step)
    {
        var (times, clock) = (new List<double>(), Stopwatch.StartNew());
        var amount = await step(times);
        var seconds = clock.Elapsed.TotalSeconds;
        var rate = amount == 0 ? "" : $"{amount / seconds / (unit == "MB" ? 1e6 : 1):N0}";
        times.Sort();
        string At(double share) => times.Count == 0 ? "" : $"{times[(int)((times.Count - 1) * share)]:F2}";
        Console.WriteLine($"| {what,-33} | {seconds,6:F1} | {rate,9} | {At(0.5),7} | {At(0.99),7} | {At(1),7} | {node.Process!.PeakBytes / 1_000_000,10:N0} |");
    }
}
