using Bench.Http2;
using Bench.Loads;
using Bench.Servers;

namespace Bench.Rows;

/// <summary>Many clients that continuously make one kind of call. The results are the calls per second, the p50, p99 and
/// p99.9, and the CPU time of each.</summary>
internal sealed class UnaryCalls(Cluster cluster, int connections, int clientsEach) : Experiment
{
    private readonly Poller _poller = new();
    private Connection[]? _connections;
    private ClosedLoop? _loop;

    public int Clients => connections * clientsEach;

    public Poller Poller => _poller;

    /// <summary>Connections to all members in turn.</summary>
    public Connection[] Connections => _connections ??=
        [.. Enumerable.Range(0, connections).Select(i => _poller.Connect(cluster.Members[i % cluster.Members.Count].Client))];

    public required Requests Requests { get; init; }

    /// <summary>Verifies the result after each run.</summary>
    public Action<UnaryCalls>? Verify { get; init; }

    public override Outcome Run(TimeSpan time)
    {
        _loop ??= new ClosedLoop(_poller, Connections, clientsEach, Requests);
        var run = Loads.Run.Of(cluster, samples => _loop.Run(samples, time));
        Verify?.Invoke(this);
        return new Outcome([run.PerSecond, run.P50, run.P99, run.P999, run.CpuMicroseconds], run);
    }

    public override void Dispose() => _poller.Dispose();
}
