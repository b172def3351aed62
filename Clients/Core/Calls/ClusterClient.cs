using Kv.Client.Core.Host;
using Kv.Client.Core.Members;
using Kv.Client.Core.Messages;

namespace Kv.Client.Core.Calls;

/// <summary>The core of one client: its members, its cluster and its calls. Watches, leases and locks build
/// on it.</summary>
internal sealed class ClusterClient(CoreOptions options) : ClientContext(options)
{
    private const int ReadsMax = 5;

    /// <summary>Makes attempts until one succeeds.</summary>
    /// <param name="send">Calls the member, and throws an <see cref="AttemptException"/> if that
    /// fails.</param>
    public Task<T> RunAsync<T>(Func<Member, Attempt, Task<T>> send, CallPolicy policy, Call call) =>
        new CallRun(this, policy, call).RunAsync(send);

    /// <summary>Like <see cref="RunAsync"/>, but the call appears in traces and metrics.</summary>
    public Task<T> TraceAsync<T>(
        string operation, Func<Member, Attempt, Task<T>> send, CallPolicy policy, Call call) =>
        Options.Observer.TraceAsync(operation, call.IsBackground, () => RunAsync(send, policy, call));

    /// <summary>Sends a request. A write is applied at most once.</summary>
    public Task<T> SendAsync<T>(ApiRequest<T> request, Call call)
        where T : Response => SendAsync(request, CallPolicy.Of(request), call);

    public Task<T> SendAsync<T>(ApiRequest<T> request, CallPolicy policy, Call call)
        where T : Response
    {
        var sending = TraceAsync(
            request.Route.Name,
            (member, attempt) => member.Link.CallAsync(request, attempt),
            policy with { Request = request },
            call);
        return call.Command?.ObserveAsync(request, sending) ?? sending;
    }

    /// <summary>Repeats a call while the cluster is unavailable.</summary>
    /// <param name="mayRetry">Called with each such error. By default, the call is always repeated.</param>
    public async Task<T> PersistAsync<T>(
        Func<Task<T>> call, CancellationToken stop, Func<Exception, bool>? mayRetry = null)
    {
        while (true)
        {
            try
            {
                return await call().ConfigureAwait(false);
            }
            catch (Exception problem) when (problem.Is(FailureKind.Unavailable))
            {
                if (mayRetry?.Invoke(problem) == false)
                {
                    throw;
                }
            }

            await PauseAsync(stop).ConfigureAwait(false);
        }
    }

    /// <summary>Repeats a read that a compaction or restore has interrupted.</summary>
    public static async Task<T> RereadAsync<T>(Func<Task<T>> read)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await read().ConfigureAwait(false);
            }
            catch (Exception problem)
                when (attempt < ReadsMax && problem.AsFailure() is { IsHistoryLost: true })
            {
                // The next attempt reads a newer revision.
            }
        }
    }

    /// <summary>Learns from the response of the chosen member which cluster the client uses.</summary>
    public Task ObserveAsync(Member member, Response response, Call call)
    {
        if (!Cluster.Observe(response.Header.ClusterId))
        {
            member.Login.Forget();
        }

        if (!Options.FollowsMembers)
        {
            return Task.CompletedTask;
        }

        if (response is MemberListResponse list)
        {
            NoteMembers(list);
        }

        return Cluster.TakeChange() ? RefreshMembersAsync(member, call) : Task.CompletedTask;
    }

    /// <summary>Lists the members at an endpoint that has just responded. Returns null if that fails, because
    /// the client also works with outdated endpoints.</summary>
    public async Task<MemberListResponse?> FindMembersAsync(Member member, Call call)
    {
        var brief = call with { Timeout = Options.FailoverTimeout.Times(3) };
        try
        {
            var policy = new CallPolicy(IsRepeatable: true) { Member = member };
            return await SendAsync(new MemberListRequest(), policy, brief).ConfigureAwait(false);
        }
        catch (Exception problem) when (problem is IFailed)
        {
            return null;
        }
    }

    /// <summary>Brings the endpoints up to date. Those of a client without a profile are the user's choice,
    /// and change only after a restore.</summary>
    public void NoteMembers(MemberListResponse? list)
    {
        if (list?.Header.ClusterId == Cluster.Id)
        {
            Members.Endpoints.Update(list.Members, mayChange: Cluster.HasProfile || Cluster.HasMoved);
        }
    }

    public ClientObserver ObserverOf(Call call) => call.Observer ?? Options.Observer;

    public Exception Fail(Failure failure) => Options.CreateException(failure);

    public Exception Fail(FailureKind kind, RpcCode code, string message) => Fail(new(kind, code, message));

    /// <param name="current">The first key that has changed, if it exists.</param>
    public Exception Conflict(string message, KeyValue? current) =>
        Fail(new(FailureKind.Conflict, RpcCode.FailedPrecondition, message) { Request = current });

    /// <summary>Returns the error for a caller whose time ran out before any attempt had failed.</summary>
    public Exception Unavailable()
    {
        var errors = Members.ExplainDelay();
        return Fail(new(FailureKind.Unavailable, RpcCode.Unavailable, SearchResult.Describe(errors))
        {
            Errors = errors,
        });
    }

    public void ThrowIfStopped(CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        if (IsClosed)
        {
            throw Fail(FailureKind.Closed, RpcCode.Unavailable, "the connection was closed");
        }
    }

    private async Task RefreshMembersAsync(Member member, Call call) =>
        NoteMembers(await FindMembersAsync(member, call).ConfigureAwait(false));
}
