using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Core.Rules;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Replication;
using Kv.Node.Options;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;

namespace Kv.Node.Engine.Compaction;

/// <summary>Implements --auto-compaction-mode and --auto-compaction-retention. Only the leader compacts. In
/// periodic mode, a majority of the voters must confirm the age of the revision.</summary>
internal sealed class AutoCompactor(
    NodeContext node, ReplicatedStore store, StoreQuota quota, Leadership leadership, ExpiryPoll poll,
    RevisionAges ages)
{
    private readonly AutoCompactionOptions _options = node.Options.AutoCompaction;
    private readonly CompactionSchedule _schedule = new(node.Options.AutoCompaction, node.Clock);
    private readonly BackgroundTask _compacting = new(node.OnFault);

    public static void Schedule(
        NodeContext node, ReplicationSubsystem replication, IPeerNetwork network, RevisionAges ages)
    {
        // The leader may have a retention even if this member has none.
        node.Timers.Housekeeping.Every(EngineTimers.CheckInterval, ages.NoteJumps);
        if (node.Options.AutoCompaction.IsOn)
        {
            var poll = new ExpiryPoll(node, replication.Store, replication.Calls, network, ages);
            var compactor = new AutoCompactor(
                node, replication.Store, replication.Quota, replication.Leadership, poll, ages);
            node.Timers.Housekeeping.Every(EngineTimers.CheckInterval, compactor.Check);
        }
    }

    private void Check() => _compacting.Start(CompactIfDueAsync);

    private async Task CompactIfDueAsync()
    {
        var (leads, term) = (leadership.IsHere, leadership.Term);
        // Before the first entry of this term, the state may have an outdated list of voters.
        if (!leads || store.State.AppliedTerm != term || !_schedule.TryBegin())
        {
            return;
        }

        try
        {
            if (await FindTargetAsync(store.State) is not { } revision)
            {
                node.Logger.AutoCompactionUnconfirmed(_schedule.RetryInterval);
            }
            else if (revision > Math.Max(0, store.State.CompactRevision) && revision <= store.State.Revision)
            {
                await CompactAsync(revision, term);
            }
        }
        catch (OperationCanceledException) when (node.Stopping.IsCancellationRequested)
        {
            // The node stopped while it was waiting for the other voters.
        }
    }

    /// <returns>The revision to compact to; null if too few voters responded.</returns>
    private async Task<long?> FindTargetAsync(StoreState state)
    {
        if (_options.Revisions > 0)
        {
            return state.Revision - _options.Revisions;
        }

        if (_options.Retention != AutoCompactionOptions.Auto)
        {
            return await poll.RunAsync(_options.Period);
        }

        var next = Math.Max(1, state.CompactRevision) + 1;
        if (await poll.RunAsync(HistoryRetention.Longest) is not { } beforeLongest
            || await poll.RunAsync(HistoryRetention.Shortest) is not { } beforeShortest
            || await poll.RunAsync(HistoryRetention.AfterStep(ages.AgeOf(next))) is not { } beforeStep)
        {
            return null;
        }

        // The search can visit hundreds of thousands of rows, which would delay the other timers.
        var (budget, toFit) = (HistoryBudget.For(quota.BindingLimitFor(state)), 0L);
        await node.RunInBackground(() => { toFit = HistoryBudget.RevisionToFit(state, budget); });
        return HistoryRetention.Target(new(next, toFit, beforeLongest, beforeShortest, beforeStep));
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

            _schedule.Done();
            node.Logger.AutoCompacted(_options.Mode, revision, (long)node.Clock.GetElapsedTime(started).TotalMilliseconds);
        }
        catch (EtcdException error)
        {
            Failed(revision, error.Message);
        }
    }

    private void Failed(long revision, string reason) =>
        node.Logger.AutoCompactionFailed(_options.Mode, revision, _schedule.RetryInterval, reason);
}
