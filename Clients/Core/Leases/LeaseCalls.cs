using Kv.Client.Core.Calls;
using Kv.Client.Core.Host;
using Kv.Client.Core.Members;
using Kv.Client.Core.Messages;

namespace Kv.Client.Core.Leases;

/// <summary>A grant or renewal, and when its successful attempt was sent. The time to live began no
/// earlier.</summary>
internal readonly record struct Renewal(LeaseResponse Response, TimeSpan Sent);

internal static class LeaseCalls
{
    /// <summary>Grants a lease. A repeated grant leaves at most a lease without keys, which
    /// expires.</summary>
    /// <param name="newId">Called for each attempt, since a failed one may have taken its id. By default,
    /// the server chooses.</param>
    public static Task<Renewal> GrantAsync(
        this ClusterClient client, long seconds, Call call, Func<long>? newId = null,
        bool isRepeatable = true) =>
        client.SendTimedAsync(
            () => new LeaseGrantRequest { Ttl = seconds, Id = newId?.Invoke() ?? 0 }, new(isRepeatable),
            call);

    /// <param name="life">The time to live, if known. A member gets a sixth of it before the next one is
    /// tried.</param>
    /// <returns>A response whose time to live is 0 if the lease does not exist.</returns>
    public static Task<Renewal> RenewAsync(
        this ClusterClient client, long lease, Call call, TimeSpan? life = null) =>
        client.SendTimedAsync(
            () => new LeaseKeepAliveRequest { Id = lease },
            new(IsRepeatable: true) { AttemptLimit = life?.Times(1.0 / 6) }, call);

    /// <summary>Renews a lease when that is due, and retries for the rest of its time to live.</summary>
    public static async Task<Renewal> RenewLaterAsync(this ClusterClient client, Renewal last, Call call)
    {
        var (state, id, runtime) = (LeaseState.Of(last), last.Response.Id, client.Runtime);
        await runtime.SleepAsync(state.RenewalTime - runtime.Now, call.Stop).ConfigureAwait(false);
        return await client.PersistAsync(
            () => client.RenewAsync(id, call, state.Life), call.Stop,
            _ => runtime.Now < state.Renewed + state.Life)
            .ConfigureAwait(false);
    }

    /// <summary>Revokes a lease unless it has already ended.</summary>
    public static async Task RevokeAsync(this ClusterClient client, long lease, Call call)
    {
        try
        {
            await client.SendAsync(new LeaseRevokeRequest { Id = lease }, new(IsRepeatable: true), call)
                .ConfigureAwait(false);
        }
        catch (Exception problem) when (problem.IsRefusal(RpcCode.NotFound))
        {
            // An earlier attempt may have succeeded unnoticed.
        }
    }

    private static Task<Renewal> SendTimedAsync(
        this ClusterClient client, Func<ApiRequest<LeaseResponse>> create, CallPolicy policy, Call call)
    {
        var sample = create();
        return client.TraceAsync(
            sample.Route.Name, SendAsync, policy with { NeedsLeader = true, Request = sample }, call);

        async Task<Renewal> SendAsync(Member member, Attempt attempt)
        {
            var sent = client.Runtime.Now;
            var response = await member.Link.CallAsync(create(), attempt).ConfigureAwait(false);
            return new(response, sent);
        }
    }
}
