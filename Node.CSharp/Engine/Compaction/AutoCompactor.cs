using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Replication;
using Kv.Node.Options;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;
using Kv.Node.Storage.Times;

namespace Kv.Node.Engine.Compaction;

/// <summary>Implements --auto-compaction-mode and --auto-compaction-retention. Every member tracks the schedule so
/// that a new leader can continue it, but only the leader compacts.</summary>
internal sealed class AutoCompactor(
    NodeContext node, ReplicatedStore store, Leadership leadership, CompactionSchedule schedule)
{
    private readonly AutoCompactionOptions _options = node.Options.AutoCompaction;
    private readonly Lock _lock = new();
    private readonly BackgroundTask _compacting = new(node.OnFault);

    public static void Schedule(
        NodeContext node, ReplicatedStore store, Leadership leadership, RevisionTimes times)
    {
        if (node.Options.AutoCompaction.IsOn)
        {
            var schedule = new CompactionSchedule(node.Options.AutoCompaction, times, node.Clock);
            var compactor = new AutoCompactor(node, store, leadership, schedule);
            node.Timers.Housekeeping.Every(EngineTimers.CheckInterval, compactor.CompactIfDue);
        }
    }

    private void CompactIfDue()
    {
        long revision;
        var (leads, term) = (leadership.IsHere, leadership.Term);
        lock (_lock)
        {
            revision = schedule.RevisionDue(store.State.Revision, store.State.CompactRevision, leads);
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
                schedule.Done();
            }

            node.Logger.AutoCompacted(_options.Mode, revision, (long)node.Clock.GetElapsedTime(started).TotalMilliseconds);
        }
        catch (EtcdException error)
        {
            Failed(revision, error.Message);
        }
    }

    private void Failed(long revision, string reason) =>
        node.Logger.AutoCompactionFailed(_options.Mode, revision, schedule.RetryInterval, reason);
}
