using Google.Protobuf;
using Kv.Common.Protos;
using Kv.Core.Auth;
using Kv.Node.Platform;
using Kv.Node.Protocol;
using Kv.Simulation.Cluster;
using Kv.Simulation.Network;
using Kv.Simulation.Time;

namespace Kv.Simulation.Workload;

/// <summary>A client that calls members, waits a limited time for responses, and pauses between calls.</summary>
internal abstract class Client(World world, History history, int number)
{
    /// <summary>Maximum wait for a response.</summary>
    private const long TimeLimit = 3 * VirtualTime.Second;

    /// <summary>Pause after a refused connection.</summary>
    private const long RefusedPause = VirtualTime.Second / 5;

    protected World World => world;

    protected History History => history;

    protected Chance Chance { get; } = world.Chance.Fork();

    /// <summary>Unique to each client.</summary>
    public int Number => number;

    /// <summary>Set this to let the client finish its current work and start nothing new.</summary>
    public bool IsStopping { get; set; }

    /// <summary>Completes when the client has no more work in progress.</summary>
    public Task Done { get; private set; } = Task.CompletedTask;

    public void Begin() => world.Clients.Run(() => Done = WorkAsync());

    protected abstract Task WorkAsync();

    /// <summary>How long to wait for the next response. Clients allow for the distance between members.</summary>
    protected virtual long NextTimeout() =>
        Chance.Pick([VirtualTime.Second / 4, VirtualTime.Second, TimeLimit]) + (12 * world.Swarm.PeerDelay);

    protected async Task<Answer<PutResponse>> PutAsync(SimMember member, PutRequest request) =>
        await DoAsync(member, request, (services, token) => services.Kv.PutAsync(request, Caller.Nobody, token).AsTask());

    protected async Task<Answer<RangeResponse>> RangeAsync(SimMember member, RangeRequest request) =>
        await DoAsync(member, request, (services, token) => services.Kv.RangeAsync(request, Caller.Nobody, token).AsTask());

    protected async Task<Answer<DeleteRangeResponse>> DeleteAsync(SimMember member, DeleteRangeRequest request) =>
        await DoAsync(member, request, (services, token) => services.Kv.DeleteRangeAsync(request, Caller.Nobody, token).AsTask());

    protected async Task<Answer<TxnResponse>> TxnAsync(SimMember member, TxnRequest request) =>
        await DoAsync(member, request, (services, token) => services.Kv.TxnAsync(request, Caller.Nobody, token).AsTask());

    protected async Task<Answer<CompactionResponse>> CompactAsync(SimMember member, CompactionRequest request) =>
        await DoAsync(member, request, (services, token) => services.Kv.CompactAsync(request, Caller.Nobody, token).AsTask());

    /// <summary>Makes a call that the checkers verify. Some clients send a timeout, like gRPC clients; the others
    /// cancel when they give up. A request that has not been appended by then must never be.</summary>
    private async Task<Answer<T>> DoAsync<T>(
        SimMember member, IMessage request, Func<NodeServices, CallToken, Task<T>> query)
        where T : class, IMessage
    {
        var timeLimit = NextTimeout();
        var sendsTimeout = Chance.Permille(700);
        var operation = history.Call(number, request, member, sendsTimeout ? timeLimit : null);
        var gone = new CancellationTokenSource();
        var answer = await AskAsync(
            member,
            services => query(
                services, sendsTimeout
                    ? services.Engine.Store.TokenWithin(TimeSpan.FromTicks(timeLimit), default)
                    : new CallToken(gone.Token)),
            timeLimit);
        if (answer.Kind == AnswerKind.Silence && !sendsTimeout)
        {
            world.Call(Links.Clients, member, isClient: true, _ => CancelAsync(operation, gone), _ => { });
        }

        history.Return(operation, answer);
        var statistics = world.Observers.Statistics;
        statistics.Operations++;
        statistics.Count($"{answer.Kind}");
        return answer;
    }

    protected async Task<Answer<T>> AskAsync<T>(
        SimMember member, Func<NodeServices, Task<T>> query, long timeLimit = TimeLimit)
    {
        var done = new TaskCompletionSource<Answer<T>>();
        void End(Answer<T> answer) => world.Clients.Run(() => done.TrySetResult(answer));
        world.Events.After(timeLimit, () => End(new Answer<T>(AnswerKind.Silence)));
        world.Call(Links.Clients, member, isClient: true, services => AskServing(services!, query), End);
        var answer = await done.Task;
        if (answer.Kind == AnswerKind.Refused)
        {
            await PauseAsync(RefusedPause);
        }

        return answer;
    }

    private Task<long> CancelAsync(Operation operation, CancellationTokenSource gone)
    {
        gone.Cancel();
        return Task.FromResult(operation.Cancelled = world.Events.Now);
    }

    protected Task PauseAsync(long time)
    {
        var done = new TaskCompletionSource();
        world.Events.After(time, () => world.Clients.Run(done.SetResult));
        return done.Task;
    }

    /// <summary>A random member, up or down.</summary>
    protected SimMember AnyMember() => Chance.Pick([.. world.Members.Where(member => !member.IsGone)]);

    private static Task<T> AskServing<T>(NodeServices services, Func<NodeServices, Task<T>> query) =>
        services.Engine.Leadership.IsLearner ? throw EtcdErrors.NotSupportedForLearner : query(services);
}
