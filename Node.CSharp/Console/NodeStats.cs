using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Engine;
using Kv.Node.Engine.Integrity;
using Kv.Node.Engine.Replication;
using Kv.Node.Peers;
using Kv.Node.Platform;
using Kv.Node.Protocol;

namespace Kv.Node.Console;

/// <summary>The statistics of this node, for its own console and those of other members. Reads the metrics once a second, and
/// keeps one row per second for 15 minutes.</summary>
internal sealed class NodeStats : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly NodeContext _node;
    private readonly ReplicatedStore _store;
    private readonly RaftLoop _loop;
    private readonly Leadership _leadership;
    private readonly HealthMonitor _health;
    private readonly NodeMetrics _metrics;
    private readonly TimeProvider _clock;
    private readonly StatsRows _rows = new();
    private readonly ITimer _timer;
    private long[] _writes;
    private long[] _reads;
    private long _syncs;
    private ProcessUse _use = new(-1, 0, 0, 0);

    public NodeStats(NodeContext node, ReplicatedStore store, RaftLoop loop, Leadership leadership, HealthMonitor health, TimeProvider clock)
    {
        _health = health;
        (_node, _store, _loop, _leadership, _metrics, _clock) = (node, store, loop, leadership, node.Metrics, clock);
        (_writes, _reads) = (_metrics.Writes.Read(), _metrics.Reads.Read());
        var barrier = node.NewBarrier("console");
        _timer = clock.CreateTimer(_ => barrier.Run(AddRow), null, Interval, Interval);
    }

    /// <summary>Returns the current statistics, with the rows after a second.</summary>
    public MemberStats Read(long since)
    {
        var raft = _loop.State.Status;
        var use = ReadUse();
        return new MemberStats
        {
            Version = ProductVersion.Product,
            Role = _leadership.IsLearner ? "learner" : raft.Role switch
            {
                Role.Leader => "leader",
                Role.Follower => "follower",
                _ => "candidate",
            },
            Term = raft.Term,
            LeaderPriority = _node.Options.LeaderPriority,
            StartedAt = _node.StartedAt.ToUnixTimeMilliseconds(),
            Memory = use.Memory,
            DiskFree = use.DiskFree,
            DiskSize = use.DiskSize,
            Problems = [.. _health.FindProblems()],
            Warnings = [.. _node.Warnings.Current],
            Lags = raft.Followers.ToDictionary(
                follower => PeerHeaders.Hex(follower.Node), follower => raft.Commit - Math.Min(raft.Commit, follower.Match)),
            Story = _leadership.History.Events,
            Rows = _rows.After(since),
        };
    }

    public ValueTask DisposeAsync() => _timer.DisposeAsync();

    private void AddRow()
    {
        var second = _clock.GetUtcNow().ToUnixTimeSeconds();
        if (second <= _rows.Last)
        {
            // The timer was early. The next row will include these values.
            return;
        }

        var (writes, reads, syncs) = (_metrics.Writes.Read(), _metrics.Reads.Read(), _metrics.WalFsyncDuration.Count);
        _rows.Add([
        [
            second,
            Latencies.Count(_writes, writes),
            Latencies.Count(_reads, reads),
            Latencies.Percentile(_writes, writes, 0.5),
            Latencies.Percentile(_writes, writes, 0.99),
            syncs - _syncs,
            (long)_metrics.Watchers.Value,
            StoreQuota.BytesOf(_store.State),
        ]]);
        (_writes, _reads, _syncs) = (writes, reads, syncs);
    }

    /// <summary>Queries the operating system at most once a second, regardless of the number of requests.</summary>
    private ProcessUse ReadUse()
    {
        if (_use is var known && known.Second == _rows.Last)
        {
            return known;
        }

        var (free, size) = DiskSpace.Of(_node.Options.DataDir);
        return _use = new(_rows.Last, Environment.WorkingSet, free, size);
    }

    private sealed record ProcessUse(long Second, long Memory, long DiskFree, long DiskSize);
}
