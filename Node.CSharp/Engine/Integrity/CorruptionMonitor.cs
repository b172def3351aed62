using Kv.Core.Apply;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Replication;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;

namespace Kv.Node.Engine.Integrity;

/// <summary>Compares the data of all members at startup, periodically and after compactions. All members apply the
/// same log, so a difference means a memory or disk error, or a bug. A damaged member gets the CORRUPT alarm and
/// stops serving data; the others continue. While the cluster has etcd members, <see cref="EtcdComparison"/> replaces the
/// checks at startup and after compactions.</summary>
internal sealed class CorruptionMonitor(
    NodeContext node, ReplicatedStore store, Leadership leadership, IPeerNetwork network, PeerCalls calls, KeySpaceHashes keySpace)
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(30);

    /// <summary>How long to wait for members that do not respond when the others cannot determine by majority which
    /// data is wrong. Otherwise a member that is just starting could cause a healthy member to be fenced.</summary>
    private static readonly TimeSpan VoteTimeout = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan VotePause = TimeSpan.FromSeconds(1);

    /// <summary>Maximum comparisons per compaction. A member that has restarted since the compaction has permanently lost its
    /// hash.</summary>
    private const int CompactionTriesMax = 3;

    /// <summary>Number of consecutive comparisons without a response before a warning is logged.</summary>
    private const int UnansweredMax = 3;

    /// <summary>Largest store that is checked at startup by default. A hash costs every member up to 3 µs per row.</summary>
    private const long InitialRowsMax = 1_000_000;

    private long _checkedCompaction;
    private int _unanswered;
    private (long Revision, int Count) _tries;
    private readonly BackgroundTask _checking = new(node.OnFault);

    /// <summary>On the leader, starts a comparison at the current revision.</summary>
    public void CheckPresent() => Begin(async token =>
    {
        var state = await store.ReadAsync(token);
        await CompareAsync(state.Revision, token);
    });

    /// <summary>On the leader, starts a comparison at the latest compaction, if it has not been checked.</summary>
    public void CheckCompaction()
    {
        var revision = store.State.CompactRevision;
        if (revision > Volatile.Read(ref _checkedCompaction) && store.State.Members.Count > 1 && node.Policy.For(store.State).VotesOnHashes)
        {
            Begin(async token =>
            {
                _tries = _tries.Revision == revision ? (revision, _tries.Count + 1) : (revision, 1);
                if (_tries.Count > CompactionTriesMax || await CompareAsync(revision, token))
                {
                    Volatile.Write(ref _checkedCompaction, revision);
                }
            });
        }
    }

    /// <summary>Checks this member's data against the other members before it starts serving.</summary>
    /// <exception cref="CorruptMemberException">The members that responded have no majority for this member's data.</exception>
    public async Task RequireSoundAsync(CancellationToken token)
    {
        var state = store.State;
        if (node.Options.InitialCorruptCheck is false || !node.Policy.For(state).VotesOnHashes || state.Members.Count == 1
            || state.HasAlarm(node.MemberId, AlarmKind.Corrupt))
        {
            return;
        }

        if (node.Options.InitialCorruptCheck is null && state.RowCount > InitialRowsMax)
        {
            node.Logger.InitialCheckSkipped("a store of this size is checked only with --feature-gates=InitialCorruptCheck=true");
            return;
        }

        // An unreachable member must not delay the start, and one that is known to be damaged must not prevent it.
        var others = Array.FindAll(Others(), member => network.ConnectedFor(member.Id) is not null && !state.HasAlarm(member.Id, AlarmKind.Corrupt));
        List<(ulong Member, uint Hash)> hashes;
        try
        {
            hashes = await HashesAsync(others, state.Revision, token);
        }
        catch (EtcdException compacted)
        {
            node.Logger.InitialCheckSkipped(compacted.Message);
            return;
        }

        if (hashes.Count == 1)
        {
            node.Logger.InitialCheckSkipped("no other member returned a hash of the same revisions");
        }

        var damaged = HashVote.Damaged(hashes, hashes.Count);
        if (damaged.Contains(node.MemberId))
        {
            throw new CorruptMemberException(
                $"found data inconsistency with peers: at revision {state.Revision} this member {node.MemberId:x} has a different hash than "
                + "the other members; " + (damaged.Count < hashes.Count
                    ? "remove it from the cluster, move its data directory away, and add it again"
                    : "no majority shows which data is correct: start all members, or use --feature-gates=InitialCorruptCheck=false to inspect this one"));
        }
    }

    private Member[] Others() => [.. store.State.Members.Where(member => member.Id != node.MemberId)];

    private void Begin(Func<CancellationToken, Task> check)
    {
        if (!leadership.IsHere)
        {
            return;
        }

        _checking.Start(() => node.Host.Threads.Run(async () =>
        {
            using var limit = new CancellationTokenSource(AnswerTimeout, node.Clock);
            try
            {
                await check(limit.Token);
            }
            catch (Exception problem) when (problem is EtcdException or OperationCanceledException)
            {
                // The revision was compacted, or this member is no longer the leader. The next check retries.
            }
        }));
    }

    /// <returns>True if every member responded.</returns>
    private async Task<bool> CompareAsync(long revision, CancellationToken token)
    {
        var begun = node.Clock.GetTimestamp();
        var members = store.State.Members.Count;
        var hashes = await HashesAsync(Others(), revision, token);
        while (HashVote.NeedsOthers(hashes, members) && node.Clock.GetElapsedTime(begun) < VoteTimeout)
        {
            await Task.Delay(VotePause, node.Clock, token);
            // Request all hashes again, because a compaction during the pause changes every hash.
            hashes = await HashesAsync(Others(), revision, token);
        }

        foreach (var damaged in HashVote.Damaged(hashes, members))
        {
            if (!store.State.HasAlarm(damaged, AlarmKind.Corrupt))
            {
                node.Logger.MemberCorrupt(damaged.ToString("x"), revision);
                await store.ProposeOwnAsync(Command.NewAlarmRaise(damaged, AlarmKind.Corrupt), token);
            }
        }

        _unanswered = hashes.Count == 1 && members > 1 ? _unanswered + 1 : 0;
        if (_unanswered == UnansweredMax)
        {
            node.Logger.NotCompared(revision);
        }

        return hashes.Count == members;
    }

    /// <summary>Returns the hashes of all members that can hash the same history, starting with this member. Uses the
    /// requested revision, or a lower one that all members have.</summary>
    private async Task<List<(ulong Member, uint Hash)>> HashesAsync(Member[] others, long revision, CancellationToken token)
    {
        // All members compute their hashes at the same time.
        var asking = AskAsync(others, revision, token);
        var own = await keySpace.AtAsync(revision, token);
        var answers = await asking;
        while (answers.Select(answer => answer.Hash?.Revision).Where(other => other > store.State.CompactRevision).Min() is { } lower && lower < revision)
        {
            revision = lower;
            answers = await AskAsync(others, revision, token);
            own = await keySpace.AtAsync(revision, token);
        }

        return
        [
            (node.MemberId, own.Hash),
            .. answers
                .Where(answer => answer.Hash is { } theirs && own.IsComparable(theirs))
                .Select(answer => (answer.Id, answer.Hash!.Hash)),
        ];
    }

    private Task<(ulong Id, KeySpaceHash? Hash)[]> AskAsync(Member[] others, long revision, CancellationToken token) =>
        Task.WhenAll(others.Select(async member => (member.Id, Hash: await HashFetcher.AskAsync(node, calls, member, revision, token))));
}

/// <summary>Compares hashes of the same history.</summary>
internal static class HashVote
{
    /// <summary>Returns the members whose data is damaged. Without a majority, all members are suspects.</summary>
    /// <param name="memberCount">Members of the cluster, including those that did not respond.</param>
    public static IReadOnlyList<ulong> Damaged(IReadOnlyCollection<(ulong Member, uint Hash)> hashes, int memberCount)
    {
        var groups = hashes.GroupBy(answer => answer.Hash).OrderByDescending(group => group.Count()).ToArray();
        if (groups.Length < 2)
        {
            return [];
        }

        var wrong = groups[0].Count() > memberCount / 2 ? groups.Skip(1) : groups;
        return [.. wrong.SelectMany(group => group.Select(answer => answer.Member)).Order()];
    }

    /// <summary>True if the hashes differ without a majority, and the missing members could still provide one.</summary>
    /// <inheritdoc cref="Damaged"/>
    public static bool NeedsOthers(IReadOnlyCollection<(ulong Member, uint Hash)> hashes, int memberCount) =>
        hashes.Count < memberCount && Damaged(hashes, memberCount).Count == hashes.Count;
}

/// <summary>Thrown when this member's data differs from the data of the other members.</summary>
internal sealed class CorruptMemberException(string message) : Exception(message);
