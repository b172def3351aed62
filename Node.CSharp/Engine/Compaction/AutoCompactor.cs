using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Replication;
using Kv.Node.Options;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;

namespace Kv.Node.Engine.Compaction;

/// <summary>Implements --auto-compaction-mode and --auto-compaction-retention. Every member tracks the schedule so
/// that a new leader can continue it, but only the leader compacts.</summary>
internal sealed class AutoCompactor(
    NodeContext node, ReplicatedStore store, Leadership leadership, ICompactionSchedule schedule)
{
    private readonly AutoCompactionOptions _options = node.Options.AutoCompaction;
    private readonly Lock _lock = new();
    private readonly BackgroundTask _compacting = new(node.OnFault);

    /// <summary>Interval at which to call <see cref="CompactIfDue"/>.</summary>
    public TimeSpan Interval => schedule.Interval;

    public static void Schedule(NodeContext node, ReplicatedStore store, Leadership leadership)
    {
        if (Create(node, store, leadership) is { } compactor)
        {
            node.Timers.Housekeeping.Every(compactor.Interval, compactor.CompactIfDue);
        }
    }

    /// <summary>Returns null if automatic compaction is disabled.</summary>
    public static AutoCompactor? Create(NodeContext node, ReplicatedStore store, Leadership leadership)
    {
        var options = node.Options.AutoCompaction;
        ICompactionSchedule? schedule =
            options.Period > TimeSpan.Zero
                ? new PeriodicSchedule(options.Period, node.Clock.GetElapsedTime(0), store.State.Revision)
            : options.Revisions > 0 ? new RevisionSchedule(options.Revisions)
            : null;
        return schedule is null ? null : new AutoCompactor(node, store, leadership, schedule);
    }

    /// <summary>Compacts if due. Call this once per <see cref="Interval"/>.</summary>
    public void CompactIfDue()
    {
        long revision;
        var (leads, term) = (leadership.IsHere, leadership.Term);
        lock (_lock)
        {
            revision = schedule.RevisionDue(node.Clock.GetElapsedTime(0), store.State.Revision, leads);
        }

        if (revision > 0)
        {
            _compacting.Start(() => CompactAsync(revision, term));
        }
    }

    private async Task CompactAsync(long revision, ulong term)
    {
        try
        {
            node.Logger.AutoCompacting(_options.Mode, _options.Retention, revision);
            var started = node.Clock.GetTimestamp();
            var outcome = await store.ProposeAsLeaderAsync(Command.NewCompact(revision), term);
            // A client may already have compacted to a later revision.
            if (outcome.Error is not (StoreError.None or StoreError.Compacted))
            {
                Failed(revision, StoreErrors.ToException(outcome.Error).Message);
                return;
            }

            lock (_lock)
            {
                schedule.Done(node.Clock.GetElapsedTime(0), revision);
            }

            node.Logger.AutoCompacted(_options.Mode, revision, (long)node.Clock.GetElapsedTime(started).TotalMilliseconds);
        }
        catch (EtcdException error)
        {
            Failed(revision, error.Message);
        }
    }

    private void Failed(long revision, string reason) =>
        node.Logger.AutoCompactionFailed(_options.Mode, revision, schedule.Interval, reason);
}
