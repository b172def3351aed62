using Kv.Node.Engine;
using Kv.Node.Engine.Joining;
using Kv.Node.Engine.Requests;
using Kv.Simulation.Cluster;
using Kv.Simulation.Faults;
using Kv.Simulation.Time;

namespace Kv.Simulation.Network;

/// <summary>The requests of joins and of <c>kvnode init</c>. They go to whichever process listens at an address, with or without
/// data. Some arrive a second time, long after their sender has ended.</summary>
/// <param name="from">The number of the sender's location.</param>
internal sealed class JoinCalls(World world, int from, SimProcess process) : IPeerRequests
{
    public Task<PeerReply<TAnswer>> AskAsync<TQuery, TAnswer>(
        PeerAddress peer, PeerRequest<TQuery, TAnswer> request, TQuery query, CancellationToken token)
        where TQuery : class
        where TAnswer : class
    {
        var to = world.Find(peer.Urls[0])!;
        var done = new TaskCompletionSource<PeerReply<TAnswer>>();
        void End(PeerReply<TAnswer> reply) => process.Run(() => done.TrySetResult(reply));
        void Send(Action<Answer<object?>> answered) =>
            world.Call(from, to, () => to.Process is not null, _ => HandleAsync(to, request, query), answered);

        world.Events.After(5 * VirtualTime.Second, () => End(new(PeerOutcome.NoResponse)));
        Send(answer => End(answer.Kind == AnswerKind.Value ? PeerReply<TAnswer>.Of(answer.Value) : new(PeerOutcome.NoResponse)));
        if (query is not NoQuery && world.Chance.Permille(200))
        {
            world.Observers.Statistics.Count("repeated requests");
            world.Events.After(world.Chance.Between(0, world.Chance.Pick([1, 30]) * VirtualTime.Second), () => Send(_ => { }));
        }

        return done.Task;
    }

    private Task<object?> HandleAsync(SimMember to, PeerRequest request, object query)
    {
        if (query is InitRequest)
        {
            world.JoinFaults!.Reached(JoinPoint.Init, to);
        }
        else if (query is JoinQuery join)
        {
            world.JoinFaults!.OnRequest(world.Members[from - 1], join.Nonce);
        }
        else if (from != Links.Clients && world.Members[from - 1].Engine is not null)
        {
            world.JoinFaults!.Reached(JoinPoint.Verification, to);
        }

        return to.Engine is { } engine
            ? request.HandleAsync(engine, query, CancellationToken.None)
            : to.Joiner?.HandleAsync(request, query, CancellationToken.None) ?? Task.FromResult<object?>(null);
    }
}
