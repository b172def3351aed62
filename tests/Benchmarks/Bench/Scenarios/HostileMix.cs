// Runs all attacks on both ports of a node for minutes, and measures the latency of a normal client and the resource usage. The
// attacks run in their own process, so that they do not disturb the measurement.
using System.Diagnostics;
using Harness;

namespace Bench.Scenarios;

internal static class HostileMix
{
    private const int Connections = 2_500;

    private const int Rate = 200;

    private const int QuietSeconds = 20;

    private static readonly TimeSpan Window = TimeSpan.FromSeconds(10);

    /// <summary>How long the attackers warm up on another node. They use twice as much CPU time until their own code is compiled,
    /// and share the processors with the measured node.</summary>
    public static readonly TimeSpan WarmUpTime = TimeSpan.FromSeconds(20);

    /// <summary>The attackers are stopped at the end. If this fails, they exit on their own after this number of additional
    /// seconds.</summary>
    private const int SpareSeconds = 60;

    public static async Task<int> RunAsync(int seconds, int pauseMilliseconds)
    {
        Attackers.Pause = TimeSpan.FromMilliseconds(pauseMilliseconds);
        Console.WriteLine(
            $"{Attackers.OnAnyPort.Count} kinds of attacks on both ports, {Attackers.OnClientPort.Count} more on the client port, and "
            + $"{2 * Connections} silent connections, for {seconds} s, {pauseMilliseconds} ms between attempts; a client puts {Rate}/s");
        using var node = await LoadNode.StartAsync();
        await PutAsync(node, "warm/", TimeSpan.FromSeconds(5));
        var quiet = await MeasureAsync(node, "quiet", "quiet/", QuietSeconds);
        var before = node.ResidentBytes;
        var most = before;
        using var sampling = new Timer(_ => most = Math.Max(most, node.ResidentBytes), null, 0, 250);
        double[] hostile;
        using (var attackers = await StartWarmAsync(node, seconds + SpareSeconds))
        {
            hostile = await MeasureAsync(node, "among them", "good/", seconds, attackers);
            // Measure a node that is not attacked for comparison: it only shows the effect of the attackers' CPU and disk usage.
            using var neighbour = await LoadNode.StartAsync();
            await PutAsync(neighbour, "warm/", TimeSpan.FromSeconds(5));
            await MeasureAsync(neighbour, "at the same time, on a node that is not attacked", "good/", QuietSeconds, attackers);
        }

        await MeasureAsync(node, "afterwards", "after/", 5);
        Console.WriteLine($"  p99 {P99(hostile) / P99(quiet):F1} times its quiet value");
        Console.WriteLine($"  memory {before >> 20} MB before, {most >> 20} MB at most, {node.ResidentBytes >> 20} MB afterwards");
        return 0;
    }

    /// <summary>Runs each attack separately, to find the most harmful one.</summary>
    public static async Task<int> RunEachAsync(int seconds, int pauseMilliseconds, string name)
    {
        Attackers.Pause = TimeSpan.FromMilliseconds(pauseMilliseconds);
        using var node = await LoadNode.StartAsync();
        await PutAsync(node, "warm/", TimeSpan.FromSeconds(5));
        await MeasureAsync(node, "quiet", "quiet/", seconds);
        foreach (var (attack, port) in Attackers.OnAnyPort.Keys.SelectMany(key => new[] { (key, "clients"), (key, "peers") })
            .Concat(Attackers.OnClientPort.Keys.Select(key => (key, "clients")))
            .Where(attack => attack.Item1.Contains(name, StringComparison.Ordinal)))
        {
            using var attackers = await AttackProcess.StartAsync(node, seconds + SpareSeconds, attack, port);
            await MeasureAsync(node, $"{attack} ({port})", "good/", seconds, attackers);
        }

        return 0;
    }

    /// <summary>The main program of <see cref="AttackProcess"/>.</summary>
    /// <param name="practice">Both ports of a node for the warm-up, or none.</param>
    public static async Task<int> AttackAsync(Uri clients, Uri peers, string name, string port, Uri[] practice, CancellationToken end)
    {
        if (name != AttackProcess.Everything)
        {
            var attack = Attackers.OnAnyPort.GetValueOrDefault(name) ?? Attackers.OnClientPort[name];
            Console.WriteLine(AttackProcess.Begun);
            await attack(port == "peers" ? peers : clients, end);
            return 0;
        }

        if (practice is [var otherClients, var otherPeers])
        {
            using var over = CancellationTokenSource.CreateLinkedTokenSource(end);
            over.CancelAfter(WarmUpTime);
            await AttackWithAllAsync(otherClients, otherPeers, over.Token);
        }

        using var crowd = await Attackers.OpenIdleConnectionsAsync(clients, Connections);
        using var other = await Attackers.OpenIdleConnectionsAsync(peers, Connections);
        Console.WriteLine(AttackProcess.Begun);
        await AttackWithAllAsync(clients, peers, end);
        return 0;
    }

    private static Task AttackWithAllAsync(Uri clients, Uri peers, CancellationToken end) => Task.WhenAll(
        Attackers.OnAnyPort.Values.SelectMany(attack => new[] { attack(clients, end), attack(peers, end) })
            .Concat(Attackers.OnClientPort.Values.Select(attack => attack(clients, end))));

    /// <summary>Starts all attacks after a warm-up on another node.</summary>
    private static async Task<AttackProcess> StartWarmAsync(LoadNode node, int seconds)
    {
        using var other = await LoadNode.StartAsync();
        return await AttackProcess.StartAsync(node, seconds, AttackProcess.Everything, practice: other);
    }

    private static async Task<PutLoad> PutAsync(LoadNode node, string prefix, TimeSpan time)
    {
        using var stop = new CancellationTokenSource(time);
        var load = new PutLoad(node.Url, prefix, Rate);
        await load.RunAsync(stop.Token);
        return load;
    }

    /// <summary>Puts keys for a while, and prints the latencies and the CPU usage.</summary>
    private static async Task<double[]> MeasureAsync(LoadNode node, string when, string prefix, int seconds, AttackProcess? attackers = null)
    {
        var clock = Stopwatch.StartNew();
        var (serving, attacking, syncs) = (node.ProcessorTime, attackers?.ProcessorTime, await node.SlowSyncsAsync());
        var load = await PutAsync(node, prefix, TimeSpan.FromSeconds(seconds));
        var latencies = load.Latencies;
        Console.WriteLine(
            $"  {when}: p50 {latencies[latencies.Length / 2]:F1} ms, p99 {P99(latencies):F1} ms, longest {latencies[^1]:F1} ms "
            + $"({latencies.Length} puts); CPU usage: node {(node.ProcessorTime - serving) / clock.Elapsed:P0}"
            + (attackers is null ? "" : $", attackers {(attackers.ProcessorTime - attacking!.Value) / clock.Elapsed:P0}")
            + $"; {node.ResidentBytes >> 20} MB; {await node.SlowSyncsAsync() - syncs} slow disk syncs");
        if (seconds > 2 * Window.TotalSeconds)
        {
            Console.WriteLine($"    p99 of each {Window.TotalSeconds} s: {string.Join(' ', load.LatenciesOf(Window).Select(window => $"{P99(window):F0}"))} ms");
        }

        return latencies;
    }

    private static double P99(double[] latencies) => latencies[(int)(latencies.Length * 0.99)];
}
