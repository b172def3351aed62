using Kv.Core.Apply;
using Kv.Node.Engine;
using Kv.Node.Engine.Backups;
using Kv.Node.Engine.Integrity;
using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Snapshots;
using Kv.Node.Engine.Startup;
using Kv.Node.Options;
using Kv.Node.Protocol;
using Kv.Simulation.Cluster;
using Kv.Simulation.Time;
using Microsoft.Extensions.Logging;

namespace Kv.Simulation.Network;

/// <summary>The requests of a process to other members, as over HTTP.</summary>
internal sealed class MemberQuestions(World world, SimMember self, SimProcess process) : IPeerQuestions, IClusterSearch
{
    private long Patience => Math.Max(5 * VirtualTime.Second, world.Swarm.ElectionMs * VirtualTime.Millisecond);

    public async Task<long[]?> RenewLeasesAsync(PeerAddress leader, long[] ids, CancellationToken token) =>
        (await AskAsync(leader, engine => engine.Leases.RenewHereAsync(ids, CancellationToken.None))).Value;

    public async Task<LeaseTime?> LeaseTimeToLiveAsync(PeerAddress leader, long id, CancellationToken token) =>
        (await AskAsync(leader, engine => engine.Leases.TimeToLiveHereAsync(id, CancellationToken.None))).Value;

    public async Task<KeySpaceHash?> HashKvAsync(PeerAddress member, long revision, CancellationToken token) =>
        (await AskAsync(member, engine => engine.Hashes.AtAsync(Math.Min(revision, engine.Store.State.Revision), CancellationToken.None).AsTask())).Value;

    public async Task<MembershipResult?> ChangeMembershipAsync(
        PeerAddress leader, MembershipRequest change, CancellationToken token)
    {
        var answer = await AskAsync(leader, engine => engine.Membership.ChangeHereAsync(change, CancellationToken.None));
        return answer.Kind switch
        {
            AnswerKind.Silence => throw EtcdErrors.TimeoutDueToConnectionLost,
            AnswerKind.Error => throw answer.Error!,
            _ => answer.Value,
        };
    }

    public async Task<MembershipResult?> ClaimChangeAsync(PeerAddress member, MembershipRequest change, CancellationToken token) =>
        (await AskAsync(member, engine => engine.UnansweredChanges.ClaimAsync(change, CancellationToken.None))).Value;

    public async Task<StoreRoom?> RoomAsync(PeerAddress member, CancellationToken token) =>
        (await AskAsync(member, engine => Task.FromResult(engine.Quota.RoomOf(engine.Store.State)))).Value;

    public async Task<LogPosition?> PositionAsync(PeerAddress member, CancellationToken token)
    {
        world.Observers.Statistics.Count("positions requested");
        return (await AskAsync(member, engine => Task.FromResult(engine.ReadPosition()))).Value;
    }

    public async Task<Roster?> ExchangeRostersAsync(PeerAddress member, Roster own, CancellationToken token)
    {
        var sender = self.Engine!.Context.MemberId;
        return (await AskAsync(member, engine =>
        {
            if (engine.Roster.Compare(sender, own) == RosterVerdict.OtherHistory)
            {
                world.Observers.Break(new Violation("history", $"{self.Name} is rejected as a member of another history"));
            }

            return Task.FromResult(engine.Roster.Current);
        })).Value;
    }

    /// <summary>Answers at once, because the caller blocks until then.</summary>
    public Task<byte[]?> ValueAsync(PeerAddress member, long revision, long subRevision, CancellationToken token)
    {
        if (self.Disk.Misreads == 0)
        {
            world.Observers.Break(new Violation("values", $"{self.Name}: the value written at revision {revision} is damaged"));
        }

        var peer = world.Find(member.Urls[0]);
        var isReached = peer?.Engine is not null && world.Links.ConnectionDelay(self.Number, peer.Number) >= 0;
        return Task.FromResult(isReached ? peer!.Engine!.Values.Read(revision, subRevision) : null);
    }

    public async Task<BackupReport?> BackupAsync(PeerAddress member, ulong after, CancellationToken token) =>
        (await AskAsync(member, engine => Task.FromResult(engine.Backups?.ReportTo(after)))).Value;

    public Task<NodeOptions> DiscoverAsync(NodeOptions node, ILogger logger, CancellationToken token) => Task.FromResult(node);

    public async Task<IReadOnlyList<RemoteCluster>> FindClustersAsync(
        IEnumerable<Uri> urls, TimeSpan patience, Action<Uri, string> failed, CancellationToken token)
    {
        var found = new List<RemoteCluster>();
        foreach (var url in urls)
        {
            var answer = await AskAsync(
                new PeerAddress(0, [url]),
                engine => Task.FromResult(new RemoteCluster(url, engine.Context.ClusterId, engine.Store.State.Members)
                {
                    EtcdRelease = engine.Store.State.Etcd?.Release ?? "",
                    IsOfEtcd = world.Find(url)!.IsOfEtcd,
                }),
                patience.Ticks);
            if (answer.Kind == AnswerKind.Value)
            {
                found.Add(answer.Value!);
            }
            else
            {
                failed(url, "no answer");
            }
        }

        return found;
    }

    private Task<Answer<T>> AskAsync<T>(PeerAddress address, Func<NodeEngine, Task<T>> question, long? patience = null)
    {
        var done = new TaskCompletionSource<Answer<T>>();
        void End(Answer<T> answer) => process.Run(() => done.TrySetResult(answer));
        world.Events.After(patience ?? Patience, () => End(new Answer<T>(AnswerKind.Silence)));
        if (world.Find(address.Urls[0]) is { } peer)
        {
            world.Call(
                self.Number, peer, isClient: false,
                _ => address.Id == 0 || peer.Engine!.Context.MemberId == address.Id
                    ? question(peer.Engine!)
                    : throw EtcdErrors.NoLeader,
                End);
        }

        return done.Task;
    }
}
