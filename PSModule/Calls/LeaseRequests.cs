// The calls of etcd's lease service.

using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Calls;

internal static class LeaseRequests
{
    /// <summary>Grants a lease. The time to live is rounded up to whole seconds; with id 0, the server
    /// chooses an id.</summary>
    public static Task<LeaseResponse> LeaseGrantAsync(
        this KvClient client, TimeSpan timeToLive, long id, KvCall call) =>
        client.Core.SendAsync(
            new LeaseGrantRequest { Ttl = Durations.WholeSeconds(timeToLive), Id = id }, call);

    public static Task<Response> LeaseRevokeAsync(this KvClient client, long id, KvCall call) =>
        client.Core.SendAsync(new LeaseRevokeRequest { Id = id }, call);

    /// <exception cref="KvNotFoundException">The lease does not exist or has expired.</exception>
    public static async Task<LeaseResponse> LeaseKeepAliveAsync(this KvClient client, long id, KvCall call) =>
        (await client.Core.RenewAsync(id, call).ConfigureAwait(false)).Response is { Ttl: > 0 } renewed
            ? renewed
            : throw Missing(id);

    /// <exception cref="KvNotFoundException">The lease does not exist or has expired.</exception>
    public static async Task<LeaseDetails> LeaseTimeToLiveAsync(
        this KvClient client, long id, bool withKeys, KvCall call)
    {
        var request = new LeaseDetailsRequest(withKeys) { Id = id };
        var answer = await client.SendAsync(request, call).ConfigureAwait(false);
        return answer.Ttl >= 0 && answer.GrantedTtl > 0 ? answer : throw Missing(id);
    }

    public static Task<LeaseListResponse> LeaseListAsync(this KvClient client, KvCall call) =>
        client.SendAsync(new LeaseListRequest(), call);

    private static KvNotFoundException Missing(long id) =>
        new(KvErrorId.LeaseNotFound, $"The lease {id:x16} does not exist.");
}
