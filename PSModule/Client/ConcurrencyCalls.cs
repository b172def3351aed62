// The calls of etcd's lock and election services. A waiting call must not be retried at another endpoint while the first
// attempt may still run: both use the lease's place in the queue, and canceling the first attempt removes it.

using System.Linq;
using System.Threading.Tasks;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Client;

internal static class ConcurrencyCalls
{
    /// <summary>Waits until the lock is acquired, within the call's time limit.</summary>
    public static Task<LockKey> LockAsync(this KvClient client, string name, long lease, KvCall call) =>
        client.SendAsync<LockKey>("/v3/lock/lock", new LockRequest { Name = KvText.Encode(name), Lease = lease }, false, call);

    public static Task<PlainResponse> UnlockAsync(this KvClient client, byte[] key, KvCall call) =>
        client.SendAsync<PlainResponse>("/v3/lock/unlock", new LockKey { Key = key }, true, call);

    /// <summary>Waits until elected, within the call's time limit.</summary>
    public static Task<CampaignResponse> CampaignAsync(this KvClient client, string name, byte[] value, long lease, KvCall call) =>
        client.SendAsync<CampaignResponse>(
            "/v3/election/campaign", new ElectionRequest { Name = KvText.Encode(name), Value = value, Lease = lease }, false, call);

    public static Task<LeaderResponse> LeaderAsync(this KvClient client, string name, KvCall call) =>
        client.SendAsync<LeaderResponse>("/v3/election/leader", new ElectionRequest { Name = KvText.Encode(name) }, true, call);

    public static Task<PlainResponse> ResignAsync(this KvClient client, LeaderKey leader, KvCall call) =>
        client.SendAsync<PlainResponse>("/v3/election/resign", new ElectionRequest { Leader = leader }, true, call);

    /// <summary>Joins the queue of a lock or election only if it is empty. Returns whether the lease is first
    /// in the queue, so that the waiting call returns at once.</summary>
    public static async Task<bool> TryEnterAsync(
        this KvClient client, string name, byte[] value, long lease, KvCall call)
    {
        var oldest = Oldest(name);
        var own = new PutRequest { Key = KvText.Encode($"{name}/{lease:x}"), Value = value, Lease = lease };
        var request = new TxnRequest
        {
            Compare =
                [new() { Target = "CREATE", Key = oldest.Key, RangeEnd = oldest.RangeEnd, CreateRevision = 0 }],
            Success = [new RequestOp { Put = own }],
            Failure = [new RequestOp { Range = oldest }],
        };
        var response = await client.TxnAsync(request, call).ConfigureAwait(false);
        return response.Succeeded || response.Responses[0].Range!.Kvs[0].Key.SequenceEqual(own.Key);
    }

    /// <summary>Reads the oldest key of a lock or election, if there is one; null if it cannot be read.</summary>
    public static async Task<KeyValue[]?> FirstInQueueAsync(this KvClient client, string name, KvCall call)
    {
        try
        {
            return (await client.RangeAsync(Oldest(name), call).ConfigureAwait(false)).Kvs;
        }
        catch (KvException)
        {
            return null;
        }
    }

    private static RangeRequest Oldest(string name)
    {
        var queue = KeyRange.Prefix(name + "/");
        return new()
        {
            Key = queue.Start,
            RangeEnd = queue.End,
            SortTarget = "CREATE",
            SortOrder = "ASCEND",
            Limit = 1,
        };
    }
}
