using System.Diagnostics;
using Harness;
using Kv.Client;

namespace Bench.Scenarios;

/// <summary>Lets clients of Kv.Client compete for one lock on three members. Each releases the lock as soon as
/// it has it.</summary>
internal static class LockHandovers
{
    private const int Clients = 20;
    private const int Rounds = 3;

    public static async Task<int> RunAsync(int seconds)
    {
        using var cluster = await TestCluster.StartAsync(3, Elections.AsShipped);
        var clients = Enumerable.Range(0, Clients)
            .Select(i => new KvClient($"Endpoints={cluster.Nodes[i % cluster.Nodes.Length].ClientUrl}"))
            .ToList();
        for (var round = 0; round < Rounds; round++)
        {
            var (members, own) = (CpuTimeOf(cluster), Environment.CpuUsage.TotalTime);
            var gaps = await CompeteAsync(clients, TimeSpan.FromSeconds(seconds));
            (members, own) = (CpuTimeOf(cluster) - members, Environment.CpuUsage.TotalTime - own);
            Console.WriteLine(
                $"{gaps.Count / seconds:N0} handovers/s, each with a median gap of "
                + $"{gaps.Order().ElementAt(gaps.Count / 2).TotalMilliseconds:F2} ms, and CPU µs: "
                + $"{members.TotalMicroseconds / gaps.Count:N0} in the members, "
                + $"{own.TotalMicroseconds / gaps.Count:N0} in the clients");
        }

        clients.ForEach(client => client.Dispose());
        return 0;
    }

    /// <summary>Returns the times from the start of each release until the next holder ran.</summary>
    private static async Task<List<TimeSpan>> CompeteAsync(List<KvClient> clients, TimeSpan time)
    {
        var (clock, released, gaps) = (Stopwatch.StartNew(), TimeSpan.Zero, new List<TimeSpan>());
        await Task.WhenAll(clients.Select(async client =>
        {
            while (clock.Elapsed < time)
            {
                await using var held = await client.LockAsync("lock");
                gaps.Add(clock.Elapsed - released);
                released = clock.Elapsed;
            }
        }));
        return gaps;
    }

    private static TimeSpan CpuTimeOf(TestCluster cluster) =>
        TimeSpan.FromTicks(cluster.Nodes.Sum(node => node.Process!.ProcessorTime.Ticks));
}
