using System.Diagnostics;
using Bench.Servers;

namespace Bench.Rows;

/// <summary>A new server without clients. The results are the seconds from its start until it is ready, its CPU usage in percent
/// of one core, and its memory in megabytes.</summary>
internal sealed class Idle(Contender contender) : Experiment
{
    /// <summary>Excludes remaining work from the start, such as that of the JIT compiler.</summary>
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(60);

    public override Outcome Run(TimeSpan time)
    {
        var from = Stopwatch.GetTimestamp();
        using var cluster = contender.Fresh(1);
        var start = Stopwatch.GetElapsedTime(from).TotalSeconds;
        Thread.Sleep(Rest);
        var (used, begun) = (cluster.CpuTime, Stopwatch.GetTimestamp());
        Thread.Sleep(5 * time);
        var cpu = (cluster.CpuTime - used) / Stopwatch.GetElapsedTime(begun);
        return new Outcome([start, 100 * cpu, cluster.Members[0].Process.ResidentBytes / 1e6]);
    }

    public override void Dispose()
    {
    }
}
