// The calls of etcd's lease service.

using System;
using System.Threading.Tasks;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Client;

internal static class LeaseCalls
{
    /// <summary>Grants a lease. The time to live is rounded up to whole seconds; with id 0, the server
    /// chooses an id. If the grant is repeatable, a failure may leave a second, unused lease until that one
    /// expires.</summary>
    public static Task<LeaseResponse> LeaseGrantAsync(
        this KvClient client, TimeSpan timeToLive, long id, KvCall call, bool isRepeatable = false)
    {
        var request = new LeaseGrantRequest { Ttl = (long)Math.Ceiling(timeToLive.TotalSeconds), Id = id };
        return client.SendAsync<LeaseResponse>("/v3/lease/grant", request, isRepeatable, call);
    }

    public static Task<PlainResponse> LeaseRevokeAsync(this KvClient client, long id, KvCall call) =>
        client.SendAsync<PlainResponse>("/v3/lease/revoke", new LeaseRequest { Id = id }, false, call);

    /// <exception cref="KvNotFoundException">The lease does not exist or has expired.</exception>
    public static async Task<LeaseResponse> LeaseKeepAliveAsync(this KvClient client, long id, KvCall call)
    {
        // A repeated renewal is harmless, so this may move to the next endpoint like a read.
        var line = await client.SendAsync<LeaseKeepAliveLine>("/v3/lease/keepalive", new LeaseRequest { Id = id }, true, call)
            .ConfigureAwait(false);
        if (line.Error is { } error)
        {
            client.Http.Connections.Replace();
            throw client.Complete(
                ServerError.ToException(error.Status, error.Message ?? "unknown error", client.Endpoints.Preferred.Text), new LeaseRequest { Id = id });
        }

        return line.Result is { Ttl: > 0 } renewed ? renewed : throw Missing(id);
    }

    /// <exception cref="KvNotFoundException">The lease does not exist or has expired.</exception>
    public static async Task<LeaseResponse> LeaseTimeToLiveAsync(this KvClient client, long id, bool withKeys, KvCall call)
    {
        var answer = await client.SendAsync<LeaseResponse>(
            "/v3/lease/timetolive", new LeaseRequest { Id = id, Keys = withKeys }, true, call).ConfigureAwait(false);
        return answer.Ttl >= 0 && answer.GrantedTtl > 0 ? answer : throw Missing(id);
    }

    public static async Task<bool> LeaseExistsAsync(this KvClient client, long id, KvCall call)
    {
        try
        {
            await client.LeaseTimeToLiveAsync(id, false, call).ConfigureAwait(false);
            return true;
        }
        catch (KvNotFoundException)
        {
            return false;
        }
    }

    public static Task<LeaseListResponse> LeaseListAsync(this KvClient client, KvCall call) =>
        client.SendAsync<LeaseListResponse>("/v3/lease/leases", EmptyRequest.Instance, true, call);

    private static KvNotFoundException Missing(long id) =>
        new(KvErrorId.LeaseNotFound, $"The lease {id:x16} does not exist.");
}
