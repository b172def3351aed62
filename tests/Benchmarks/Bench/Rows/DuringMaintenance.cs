using Bench.Http2;
using Bench.Loads;
using Bench.Servers;
using Google.Protobuf;
using Kv.Common.Protos;

namespace Bench.Rows;

/// <summary>Puts at a constant rate during maintenance. The results are the undisturbed p99 in milliseconds, and its multiple
/// during a compaction of a million revisions, a snapshot, and a defragmentation.</summary>
internal sealed class DuringMaintenance : Experiment
{
    private const int Rate = 1_000;
    private const int Keys = 100_000;
    private const int Versions = 10;
    private const char Family = 'u';

    private readonly Cluster _cluster;
    private readonly Poller _poller = new();
    private readonly Connection[] _connections;
    private readonly Connection _operator;
    private readonly Puts _puts = new('q', Keys);
    private readonly PacedLoop _loop;

    public DuringMaintenance(Cluster cluster)
    {
        _cluster = cluster;
        _connections = [.. Enumerable.Range(0, 10).Select(_ => _poller.Connect(cluster.Members[0].Client))];
        _operator = _poller.Connect(cluster.Members[0].Client);
        _loop = new PacedLoop(_poller, _connections, _puts, Rate);
        PutDuring(TimeSpan.FromSeconds(2)); // warm-up
    }

    public override Outcome Run(TimeSpan time)
    {
        KeyFiller.Fill(_poller, _connections[..4], Family, Keys, times: Versions);
        var last = BlockingCall.Ask(_poller, _operator, Paths.Range, new RangeRequest { Key = Text.Key(Family, 0) }, RangeResponse.Parser);
        var quiet = PutDuring(time);
        var compaction = PutDuring(time / 3, Paths.Compact, new CompactionRequest { Revision = last.Header.Revision, Physical = true });
        var snapshot = PutDuring(time / 3, Paths.Snapshot, new SnapshotRequest());
        var defragmentation = PutDuring(time / 3, Paths.Defragment, new DefragmentRequest());
        _puts.Verify(_poller, _operator);
        return new Outcome([quiet.P99, compaction.P99 / quiet.P99, snapshot.P99 / quiet.P99, defragmentation.P99 / quiet.P99]);
    }

    public override void Dispose()
    {
        _poller.Dispose();
        _cluster.Dispose();
    }

    private Run PutDuring(TimeSpan least, string? path = null, IMessage? request = null)
    {
        var work = new Work();
        if (path is not null)
        {
            _operator.Open(work, path);
            _operator.Send(work, request!, isLast: true);
        }

        return Loads.Run.Of(_cluster, samples => _loop.Run(samples, least, () => path is null || work.HasEnded));
    }

    /// <summary>The maintenance call.</summary>
    private sealed class Work : Call
    {
        public bool HasEnded { get; private set; }

        public override void OnEnd(int status) => HasEnded = status == 0
            ? true
            : throw new IOException($"maintenance failed with gRPC status {status}");

        protected override void OnMessage(ReadOnlySpan<byte> message)
        {
        }
    }
}
