using Kv.Core.Apply;
using Kv.Node.Engine;
using Kv.Node.Engine.Requests;
using Kv.Node.Engine.Startup;
using Kv.Node.Options;
using Kv.Node.Protocol;
using Kv.Simulation.Cluster;
using Kv.Simulation.Time;
using Microsoft.Extensions.Logging;

namespace Kv.Simulation.Network;

/// <summary>The requests of a process to other members, as over HTTP.</summary>
internal sealed class MemberRequests(World world, SimMember self, SimProcess process) : IPeerRequests, IClusterSearch
{
    private static readonly PeerRequest[] KnownToEtcd =
        [PeerCatalog.RenewLeases, PeerCatalog.LeaseTimeToLive, PeerCatalog.ChangeMembership, PeerCatalog.Hash];

    private long TimeLimit => Math.Max(5 * VirtualTime.Second, world.Swarm.ElectionMs * VirtualTime.Millisecond);

    public async Task<PeerReply<TAnswer>> AskAsync<TQuery, TAnswer>(
        PeerAddress peer, PeerRequest<TQuery, TAnswer> request, TQuery query, CancellationToken token)
        where TQuery : class
        where TAnswer : class
    {
        if (request.Access == PeerAccess.Certified)
        {
            return await new JoinCalls(world, self.Number, process).AskAsync(peer, request, query, token);
        }

        if (query is ValueQuery value)
        {
            await DelayRepairAsync(value);
        }

        if ((self.IsOfEtcd || world.Find(peer.Urls[0]) is { IsOfEtcd: true }) && !KnownToEtcd.Contains(request))
        {
            return new(PeerOutcome.Unsupported);
        }

        // In the other runs, members act like those of the previous release.
        if (ReferenceEquals(request, PeerCatalog.DataKeys) && world.Swarm.SecretUsers == 0)
        {
            return new(PeerOutcome.Unsupported);
        }

        if (ReferenceEquals(request, PeerCatalog.Position))
        {
            world.Observers.Statistics.Count("positions requested");
        }

        var sender = self.Engine;
        var roster = request.Access == PeerAccess.AnyHistory ? sender!.Roster.Current : null;
        var answer = await AskAsync(peer, engine =>
        {
            if (roster is not null && engine.Roster.Compare(sender!.Context.MemberId, roster) == RosterVerdict.OtherHistory)
            {
                world.Observers.Break(new Violation("history", $"{self.Name} is rejected as a member of another history"));
            }

            return request.HandleAsync(engine, query, CancellationToken.None);
        });
        return answer.Kind switch
        {
            AnswerKind.Value => PeerReply<TAnswer>.Of(answer.Value),
            AnswerKind.Error when answer.Error is EtcdException error => new(PeerOutcome.Failed, Reason: error.Message),
            AnswerKind.Refused => new(PeerOutcome.Unreachable),
            _ => new(PeerOutcome.NoResponse),
        };
    }

    /// <summary>Some repairs take longer than an election timeout.</summary>
    private Task DelayRepairAsync(ValueQuery query)
    {
        if (self.Disk.Misreads == 0)
        {
            world.Observers.Break(new Violation("values", $"{self.Name}: the value written at revision {query.Revision} is damaged"));
        }

        world.Observers.Statistics.Count("values requested");
        var done = new TaskCompletionSource();
        world.Events.After(world.Chance.Permille(200) ? world.Chance.Between(0, 3 * VirtualTime.Second) : 0, () => process.Run(done.SetResult));
        return done.Task;
    }

    public Task<NodeOptions> DiscoverAsync(NodeOptions node, ILogger logger, CancellationToken token) => Task.FromResult(node);

    public async Task<IReadOnlyList<RemoteCluster>> FindClustersAsync(
        IEnumerable<Uri> urls, TimeSpan timeLimit, Action<Uri, string> failed, CancellationToken token)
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
                timeLimit.Ticks);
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

    private Task<Answer<T>> AskAsync<T>(PeerAddress address, Func<NodeEngine, Task<T>> question, long? timeLimit = null)
    {
        var done = new TaskCompletionSource<Answer<T>>();
        void End(Answer<T> answer) => process.Run(() => done.TrySetResult(answer));
        world.Events.After(timeLimit ?? TimeLimit, () => End(new Answer<T>(AnswerKind.Silence)));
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
