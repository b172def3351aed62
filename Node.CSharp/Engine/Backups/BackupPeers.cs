using System.Collections.Concurrent;
using Kv.Core.Apply;
using Kv.Node.Engine.Integrity;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Requests;
using Kv.Node.Storage.Backups;

namespace Kv.Node.Engine.Backups;

/// <summary>Queries the other members about the backup.</summary>
internal sealed class BackupPeers(NodeContext node, ReplicatedStore store, Leadership leadership, PeerCalls calls, BackupIdentity identity)
{
    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(2);

    /// <summary>A hash reads all keys.</summary>
    private static readonly TimeSpan HashTime = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<ulong, PeerOutcome> _outcomes = [];

    /// <summary>True if the leader is not known to report the times of its entries.</summary>
    public bool LacksLeaderTimes => leadership.Leader != 0 && !leadership.IsHere && _outcomes.GetValueOrDefault(leadership.Leader) != PeerOutcome.Answered;

    /// <summary>True if most voters that could know the backup responded to their last query, including this member.</summary>
    public bool HasMajority
    {
        get
        {
            var outcomes = store.State.Configuration.Voters.Select(id => id == node.MemberId ? PeerOutcome.Answered : _outcomes.GetValueOrDefault(id))
                .Where(outcome => outcome != PeerOutcome.Unsupported).ToArray();
            return outcomes.Count(outcome => outcome == PeerOutcome.Answered) > outcomes.Length / 2;
        }
    }

    public bool MayHaveOtherUploader => Others.Any(member => _outcomes.GetValueOrDefault(member.Id) != PeerOutcome.Unsupported);

    private IEnumerable<Member> Others => store.State.Members.Where(member => member.Id != node.MemberId);

    /// <summary>Returns whether this member is the first that should upload, otherwise the report of the one that does.</summary>
    public async Task<(bool MustUpload, BackupReport? Other)> FindUploaderAsync(bool isUrgent)
    {
        var voters = store.State.Configuration.Voters;
        foreach (var member in store.State.Members.Where(member => voters.Contains(member.Id)).OrderBy(member => member.Id == leadership.Leader))
        {
            if (member.Id == node.MemberId)
            {
                return (true, null);
            }

            var report = await AskAsync(member, BackupQuery.WithoutTimes with { IsUrgent = isUrgent });
            identity.Learn(report?.Backup ?? "");
            if (report is { IsUploading: true })
            {
                return (false, report);
            }
        }

        return (false, null);
    }

    public async Task<IEnumerable<BackupReport>> AskAllAsync(BackupQuery query) =>
        (await Task.WhenAll(Others.Select(member => AskAsync(member, query)))).OfType<BackupReport>();

    public async Task<EntryTimes> TimesAfterAsync(ulong index) =>
        new((await AskAllAsync(new BackupQuery(index))).SelectMany(report => report.Marks()).Concat(node.AppendTimes!.After(index)));

    /// <summary>Checks that this member has the same keys as another one.</summary>
    public async Task CompareAsync(StoreState state, uint hash)
    {
        foreach (var member in Others)
        {
            var theirs = await LimitAsync(token => HashFetcher.AskAsync(node, calls, member, state.Revision, token), HashTime);
            if (theirs is not null && (theirs.Revision, theirs.CompactRevision) == (state.Revision, state.CompactRevision))
            {
                if (theirs.Hash != hash)
                {
                    throw new BackupStoreException($"snapshot not used: this member's data at revision {state.Revision} differs from that of {member.Name}");
                }

                return;
            }
        }
    }

    private async Task<BackupReport?> AskAsync(Member member, BackupQuery query)
    {
        var reply = await LimitAsync(token => calls.AskAsync(member, PeerCatalog.Backup, query, token), AnswerTime);
        _outcomes[member.Id] = reply.Outcome;
        return reply.Value;
    }

    /// <summary>Returns the default value if another member does not respond in time.</summary>
    private async Task<T?> LimitAsync<T>(Func<CancellationToken, Task<T>> ask, TimeSpan time)
    {
        using var limit = new CancellationTokenSource(node.Options.PeerTimeout(time), node.Clock);
        using var both = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, node.Stopping);
        try
        {
            return await ask(both.Token);
        }
        catch (OperationCanceledException) when (!node.Stopping.IsCancellationRequested)
        {
            return default;
        }
    }
}
