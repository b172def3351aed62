using System.Text;
using System.Text.Encodings.Web;
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Integrity;
using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Replication;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;

namespace Kv.Node.Engine.EtcdInterop;

/// <summary>Compares this member's data with that of the etcd members after catching up, after each compaction and
/// upgrade, and periodically. Operators wait for the first successful comparison before promoting this member. If the
/// data differs, the first difference is logged. A learner then removes itself from the cluster and stops. A voter
/// stops only if a quorum has different data; otherwise it is unknown which data is correct.</summary>
internal sealed class EtcdComparison(
    NodeContext node, ReplicatedStore store, Leadership leadership, IPeerNetwork network, PeerCalls calls, KeySpaceHashes hashes,
    MembershipKeeper membership)
{
    /// <summary>The error when joining a cluster whose v2 keys kvnode cannot import.</summary>
    public const string HasV2Keys =
        "the cluster contains keys of the v2 API, which cannot be migrated: first move them to v3 or delete them";

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromMinutes(1);

    /// <summary>How long a difference must persist before it counts. An etcd member without keys also hashes rows
    /// that a compaction is still removing, and a slow member receives writes later.</summary>
    private static readonly TimeSpan DifferenceMin = TimeSpan.FromSeconds(15);

    /// <summary>Interval between comparisons when only the revision has changed.</summary>
    private static readonly TimeSpan RepeatAfter = TimeSpan.FromMinutes(5);

    /// <summary>How long comparisons may fail before a warning is logged, and the interval between warnings.</summary>
    private static readonly TimeSpan FailingMax = TimeSpan.FromMinutes(1);

    private readonly BackgroundTask _comparing = new(node.OnFault);

    /// <summary>The last conclusive comparison; null if there was none.</summary>
    private volatile Comparison? _last;

    private long _equalAt;

    /// <summary>When the current difference was first seen.</summary>
    private long? _differentSince;

    /// <summary>A revision that an etcd member lacked, and when this was first seen.</summary>
    private (long Revision, long Since)? _missing;

    /// <summary>When comparisons started to fail, or when this was last reported.</summary>
    private long? _failingSince;

    /// <summary>The latest revision at which all etcd members had the same data; 0 if none has been compared.</summary>
    public long EqualAt => Volatile.Read(ref _equalAt);

    /// <summary>Whether this member cannot be promoted before its first successful comparison.</summary>
    public required Func<bool> IsUnproven { get; init; }

    /// <summary>Called several times per second.</summary>
    public void Check()
    {
        // At a compacted revision, etcd releases differ in which rows they hash.
        if (store.State is { Etcd: not null } state
            && leadership.Leader != 0
            && state.Revision > state.CompactRevision
            && IsDue(state))
        {
            _comparing.Start(() => node.Host.Threads.Run(CompareAsync));
        }
    }

    private bool IsDue(StoreState state) =>
        _last is not { } last || last.CompactRevision != state.CompactRevision || last.Release != state.Etcd!.Release
        || ((last.Revision != state.Revision || last.V2Index != state.V2.Index) && node.Clock.GetElapsedTime(last.At) >= RepeatAfter);

    private async Task CompareAsync()
    {
        using var limit = new CancellationTokenSource(AnswerTimeout, node.Clock);
        try
        {
            // An unproven member may not receive the latest entries (PromotionGuard), which this read would wait for.
            var state = IsUnproven() ? store.State : await store.ReadAsync(limit.Token);
            if (state.Etcd is null)
            {
                return;
            }

            var hasV2Keys = state.V2.Root.ChildCount > 0;
            if (hasV2Keys && IsLearner(state))
            {
                node.Logger.CannotJoin(HasV2Keys);
                await LeaveAsync(new OptionsException(HasV2Keys), limit.Token);
            }
            else if (!await CompareAsync(state, limit.Token))
            {
                await Task.Delay(TimeSpan.FromSeconds(1), node.Clock, limit.Token);
            }
            else if (hasV2Keys)
            {
                node.Logger.HasV2Keys();
            }
        }
        catch (Exception problem) when (problem is EtcdException or OperationCanceledException)
        {
            // No leader, a timeout, or a compaction during the comparison. The next check retries.
            ReportIfLasting(problem.Message);
        }
    }

    /// <returns>False if the comparison was inconclusive.</returns>
    private async Task<bool> CompareAsync(StoreState state, CancellationToken token)
    {
        var answers = await Task.WhenAll(
            state.Members.Where(member => network.IsOfEtcd(member.Id) is true)
                .OrderBy(member => member.Name, StringComparer.Ordinal)
                .Select(member => AskAsync(member, state.Revision, token)));
        var behind = FindBehind(state, answers);
        var lacksWrites = behind.Count(answer => !answer.Member.IsLearner) > state.Configuration.Voters.Length / 2;
        var different = answers.Where(answer => answer.IsEqual is false || (lacksWrites && behind.Contains(answer)))
            .Select(answer => answer.Member).ToArray();
        var equal = answers.Where(answer => answer.IsEqual is true).Except(behind).Select(answer => answer.Member.Name).ToArray();
        if (different.Length > 0 ? !HasLasted() : equal.Length == 0 || (_missing is not null && behind.Length == 0))
        {
            ReportIfLasting(answers.Length == 0 ? "none of them is connected" : Describe(answers));
            return false;
        }

        (_missing, _failingSince) = (null, null);
        _last = new Comparison(state.CompactRevision, state.Etcd!.Release, state.Revision, state.V2.Index, node.Clock.GetTimestamp());
        node.Metrics.EtcdComparisons.WithLabels(different.Length == 0 ? "equal" : "different").Inc();
        if (different.Length > 0)
        {
            await ReportAsync(
                state, lacksWrites ? behind.Max(answer => answer.Revision) + 1 : null, different, string.Join(", ", equal), token);
            return true;
        }

        _differentSince = null;
        var revision = answers.Where(answer => answer.IsEqual is true).Except(behind).Min(answer => answer.Revision);
        Volatile.Write(ref _equalAt, revision);
        node.Logger.EqualToEtcd(revision, string.Join(", ", equal));
        if (equal.Length < answers.Length)
        {
            node.Logger.NotComparedToEtcd(Describe(answers.Where(answer => answer.IsEqual is null).Union(behind)));
        }

        return true;
    }

    /// <summary>Returns the etcd members that have lacked a revision for too long to be merely slow. A quorum has every
    /// successful write, so a quorum without it means that this member applied a write it should have refused.</summary>
    private Answer[] FindBehind(StoreState state, Answer[] answers)
    {
        var wanted = _missing?.Revision ?? state.Revision;
        var behind = answers.Where(answer => answer.IsEqual is not null && answer.Revision < wanted).ToArray();
        _missing = behind.Length == 0 ? null : _missing ?? (wanted, node.Clock.GetTimestamp());
        return _missing is { } missing && node.Clock.GetElapsedTime(missing.Since) >= DifferenceMin ? behind : [];
    }

    /// <summary>Records the current difference and returns whether it has persisted long enough to count.</summary>
    private bool HasLasted()
    {
        _differentSince ??= node.Clock.GetTimestamp();
        return node.Clock.GetElapsedTime(_differentSince.Value) >= DifferenceMin;
    }

    /// <summary>Logs at intervals that comparisons keep failing.</summary>
    private void ReportIfLasting(string reason)
    {
        _failingSince ??= node.Clock.GetTimestamp();
        if (node.Clock.GetElapsedTime(_failingSince.Value) >= FailingMax)
        {
            _failingSince = node.Clock.GetTimestamp();
            node.Metrics.EtcdComparisons.WithLabels("failed").Inc();
            node.Logger.NotComparedToEtcd(reason);
        }
    }

    private static string Describe(IEnumerable<Answer> answers) => string.Join(", ", answers.Select(answer => $"{answer.Member.Name}: {answer.Text}"));

    /// <summary>Compares with another member at the given revision, or at its latest revision if that is lower.</summary>
    private async Task<Answer> AskAsync(Member member, long revision, CancellationToken token)
    {
        var theirs = await HashFetcher.AskAsync(node, calls, member, revision, token);
        if (theirs is null)
        {
            return new Answer(member, null, 0, "no response");
        }

        var own = await hashes.AtAsync(theirs.Revision, token);
        return theirs.CompactRevision == own.CompactRevision
            ? new Answer(member, theirs.Hash == own.Hash, theirs.Revision, $"at revision {theirs.Revision}")
            : new Answer(member, null, 0, $"compacted at revision {theirs.CompactRevision} instead of {own.CompactRevision}");
    }

    /// <param name="first">The first revision that differs; null to search for it.</param>
    /// <param name="different">The etcd members with different data.</param>
    /// <param name="equal">The names of the etcd members with the same data; may be empty.</param>
    private async Task ReportAsync(StoreState state, long? first, Member[] different, string equal, CancellationToken token)
    {
        var from = first ?? await FindFirstAsync(state, different[0], token);
        var changes = new List<Row>();
        // Compacted history may differ as well, but can no longer be compared.
        if (state.CompactRevision == 0 || from > state.CompactRevision + 1)
        {
            state.ReadHistory(from, 1, changes);
        }

        var where = changes.Count == 0
            ? $"in the data up to revision {from}"
            : $"from revision {from} on, which changed {Describe(changes[0].Key)} to {Describe(changes[^1].Key)}";
        var others = string.Join(", ", different.Select(member => member.Name));
        // Unless a quorum has different data, this member may be correct and needed.
        var isWrong = equal.Length == 0 && (IsLearner(state) || different.Count(member => !member.IsLearner) > state.Configuration.Voters.Length / 2);
        var problem = new CorruptMemberException(
            isWrong ? $"the data of this member {node.MemberId:x} differs from that of {others}, of etcd {state.Etcd!.Release}, {where}; it must not vote, and can be removed, because the etcd members are healthy"
            : equal.Length == 0 ? $"the data of {others}, of etcd {state.Etcd!.Release}, differs from that of this member {node.MemberId:x} {where}: replace the members with wrong data before continuing"
            : $"the etcd members differ among themselves {where}: {equal} and this member {node.MemberId:x} have the same data, but {others} have different data; replace the members with wrong data before continuing");
        node.Logger.DifferentFromEtcd(problem.Message);
        if (IsLearner(state))
        {
            await LeaveAsync(problem, token);
        }
        else if (isWrong)
        {
            node.OnFault(problem);
        }
    }

    private bool IsLearner(StoreState state) => state.Members.Any(member => member.Id == node.MemberId && member.IsLearner);

    /// <summary>Removes this learner from the cluster and stops the node.</summary>
    private async Task LeaveAsync(Exception reason, CancellationToken token)
    {
        await membership.ChangeAsync(MembershipRequest.Remove(node.MemberId), new CallToken(token));
        node.OnFault(reason);
    }

    /// <summary>Finds the first revision at which the hashes differ, between the last compaction and the current
    /// revision.</summary>
    private async Task<long> FindFirstAsync(StoreState state, Member other, CancellationToken token)
    {
        var (equal, different) = (Math.Max(state.CompactRevision, 1), state.Revision);
        while (different - equal > 1)
        {
            var middle = equal + ((different - equal) / 2);
            if (await AskAsync(other, middle, token) is { IsEqual: true })
            {
                equal = middle;
            }
            else
            {
                different = middle;
            }
        }

        return different;
    }

    private static string Describe(ReadOnlyMemory<byte> key) =>
        $"\"{JavaScriptEncoder.Default.Encode(Encoding.UTF8.GetString(key.Span))}\"";

    /// <param name="Release">The etcd release whose rules were in effect.</param>
    /// <param name="V2Index">The index of the v2 store.</param>
    /// <param name="At">A monotonic timestamp.</param>
    private sealed record Comparison(long CompactRevision, string Release, long Revision, ulong V2Index, long At);

    /// <param name="IsEqual">Whether the data is the same; null if unknown.</param>
    /// <param name="Revision">The revision compared.</param>
    /// <param name="Text">A description for log messages.</param>
    private sealed record Answer(Member Member, bool? IsEqual, long Revision, string Text);
}
