using Bench.Http2;
using Bench.Loads;
using Bench.Servers;

namespace Bench.Rows;

/// <summary>Ten million puts of new keys, which show whether a store becomes slower as it grows. The results are the puts per
/// second in the first and the last million, and their ratio.</summary>
internal sealed class TenMillionPuts(Cluster cluster) : Experiment
{
    private const int Million = 1_000_000;

    private readonly Poller _poller = new();

    public override Outcome Run(TimeSpan time)
    {
        Connection[] connections = [.. Enumerable.Range(0, 100).Select(_ => _poller.Connect(cluster.Members[0].Client))];
        var puts = new Puts('m', 10 * Million);
        var loop = new ClosedLoop(_poller, connections, 10, puts);
        var runs = Enumerable.Range(0, 10)
            .Select(_ => Loads.Run.Of(cluster, samples => loop.Run(samples, TimeSpan.FromMinutes(10), Million)))
            .ToList();
        puts.Verify(_poller, connections[0]);
        return new Outcome([runs[0].PerSecond, runs[^1].PerSecond, runs[^1].PerSecond / runs[0].PerSecond], runs[^1]);
    }

    public override void Dispose()
    {
        _poller.Dispose();
        cluster.Dispose();
    }
}
