using System.Collections.Concurrent;
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Integrity;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Replication;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;

namespace Kv.Node.Engine.EtcdInterop;

/// <summary>Follows in-place upgrades of etcd members. etcd members apply entries by the rules of their own release, which the
/// log does not record. The first Kv member that sees a new release on most etcd members therefore proposes an entry, and all Kv
/// members switch rules at that entry. Entries applied while some etcd members ran, or may have run, another release are checked
/// afterwards for results that differ. As the leader, this member also changes the cluster version, as etcd does.</summary>
internal sealed class EtcdUpgrades(NodeContext node, IPeerNetwork network, Leadership leadership)
{
    /// <summary>How long to wait for disconnected members before checking entries without them.</summary>
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(5);

    /// <summary>Maximum number of entries waiting for a check. Beyond that, the oldest are dropped.</summary>
    private const int UncheckedMax = 100_000;

    private readonly BackgroundTask _following = new(node.OnFault);

    /// <summary>The log index at which each member last started and published its name.</summary>
    private readonly ConcurrentDictionary<ulong, ulong> _starts = new();

    private readonly ConcurrentQueue<Batch> _unchecked = new();
    private int _uncheckedCount;

    /// <summary>The release whose rules apply to new entries.</summary>
    /// <param name="state">The state of a cluster with etcd members.</param>
    public string ReleaseFor(StoreState state)
    {
        // Assume that unreachable members run the current release.
        var releases = Others(state).Select(member => network.EtcdReleaseOf(member.Id) ?? state.Etcd.Release);
        return EtcdReleases.MostCommonOf(releases) is { Length: > 0 } release ? release : state.Etcd.Release;
    }

    /// <summary>Called by the applier for each batch.</summary>
    public void OnApplying(AppliedBatch batch)
    {
        var (before, after, entries, outcomes) = batch;
        if (before.Etcd is null)
        {
            return;
        }

        foreach (var entry in entries)
        {
            if (entry.Kind == EntryKind.Normal && CommandCodec.PublishedMember(entry.Data) is not 0 and var started)
            {
                _starts[started] = entry.Index;
            }
        }

        if (outcomes.Any(outcome => outcome.Error == StoreError.TooManyLearners))
        {
            node.Logger.LearnerNotAccepted(node.Options.MaxLearners);
        }

        if (after.Etcd is not null && after.Etcd.Release != before.Etcd.Release)
        {
            node.Logger.EtcdUpgraded(before.Etcd.Release, after.Etcd.Release);
            if (!EtcdReleases.IsKnown(after.Etcd.Release))
            {
                node.Logger.EtcdUntested(after.Etcd.Release);
            }
        }

        if (Others(before).Any(member => network.EtcdReleaseOf(member.Id) != before.Etcd.Release))
        {
            _unchecked.Enqueue(new Batch(batch.Prepared!, [.. outcomes], node.Clock.GetTimestamp()));
            Interlocked.Add(ref _uncheckedCount, entries.Length);
            while (Volatile.Read(ref _uncheckedCount) > UncheckedMax && _unchecked.TryDequeue(out var oldest))
            {
                Interlocked.Add(ref _uncheckedCount, -oldest.Prepared.Entries.Length);
            }
        }
    }

    /// <summary>Called several times per second.</summary>
    public void Check(ReplicatedStore store)
    {
        if (store.State is not { Etcd: not null } state)
        {
            // Release the states held for the last entries.
            while (_unchecked.TryDequeue(out _))
            {
            }
        }
        else if (MustChange(state) || MayCheck(state) || !NextVersion(state).IsNothing)
        {
            _following.Start(() => FollowAsync(store));
        }
    }

    /// <summary>The other members that are, or may be, etcd members.</summary>
    private IEnumerable<Member> Others(StoreState state) =>
        state.Members.Where(member => member.Id != node.MemberId && network.IsOfEtcd(member.Id) is not false);

    /// <summary>True if new entries must be applied by different rules.</summary>
    private bool MustChange(StoreState state) => !state.Etcd.IsAsMost || ReleaseFor(state) != state.Etcd.Release;

    /// <summary>The next change to the cluster version during an upgrade or downgrade. Nothing if there is none, if this
    /// member is not the leader, or if a release is unknown.</summary>
    private Command NextVersion(StoreState state)
    {
        var releases = leadership.IsHere ? Others(state).Select(member => network.EtcdReleaseOf(member.Id) ?? "").ToArray() : [""];
        return releases.Contains("")
            ? Command.Nothing
            : EtcdCompatibility.NextVersion(state, releases, EtcdCompatibility.ReportedRelease(state, EtcdVersion.Reported));
    }

    /// <summary>True if entries are waiting for a check, and all releases are known or the wait for them has timed out.</summary>
    private bool MayCheck(StoreState state) =>
        _unchecked.TryPeek(out var oldest)
        && (node.Clock.GetElapsedTime(oldest.At) >= node.Options.PeerTimeout(TimeLimit)
            || Others(state).All(member => network.EtcdReleaseOf(member.Id) is not null));

    private async Task FollowAsync(ReplicatedStore store)
    {
        try
        {
            // After this read, the state includes everything that the etcd members have committed so far.
            var state = await store.ReadAsync(default);
            if (state.Etcd is not null && MayCheck(state))
            {
                CheckEntries(state);
            }

            if (state.Etcd is not null && MustChange(state))
            {
                await store.ProposeOwnAsync(Command.NewFollowEtcd(ReleaseFor(state)), default);
            }

            if (state.Etcd is not null && NextVersion(state) is { IsNothing: false } change)
            {
                await store.ProposeAsLeaderAsync(change, leadership.Term);
            }
        }
        catch (EtcdException)
        {
            // No leader, or no quorum in time. The next call retries.
        }
    }

    private void CheckEntries(StoreState state)
    {
        var members = Others(state).ToLookup(member => network.EtcdReleaseOf(member.Id) ?? "");
        var found = new HashSet<string>();
        while (_unchecked.TryDequeue(out var batch))
        {
            Interlocked.Add(ref _uncheckedCount, -batch.Prepared.Entries.Length);
            var followed = batch.Prepared.State.Etcd.Release;
            foreach (var group in members.Where(group => group.Key.Length > 0 && group.Key != followed && !found.Contains(group.Key)))
            {
                if (StoreMachine.FirstDifference(batch.Prepared, batch.Outcomes, group.Key) is not 0 and var index
                    // A member that started after this entry may have applied it earlier, under its previous release.
                    && group.Where(member => _starts.GetValueOrDefault(member.Id) < index).ToArray() is { Length: > 0 } different)
                {
                    found.Add(group.Key);
                    Report(state, index, followed, group.Key, different);
                }
            }
        }
    }

    /// <summary>Handles an entry that had a different result on some etcd members.</summary>
    private void Report(StoreState state, ulong index, string followed, string release, Member[] different)
    {
        var names = string.Join(", ", different.Select(member => member.Name));
        if (different.Count(member => !member.IsLearner) > state.Configuration.Voters.Length / 2)
        {
            node.OnFault(new CorruptMemberException(
                $"the etcd members ({names}) were upgraded from {followed} to {release} while this member {node.MemberId:x} could not follow, and "
                + $"the entry at index {index} has a different result there: remove this member from the cluster, move its data directory away, and "
                + "add it again"));
        }
        else
        {
            node.Logger.EtcdReleasesDiffer(index, release, followed, names);
        }
    }

    /// <summary>Entries applied while an etcd member ran, or may have run, another release.</summary>
    private sealed record Batch(PreparedBatch Prepared, Outcome[] Outcomes, long At);
}
