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

    /// <summary>Joins the queue of a lock or election only if it is empty. Returns the rival, or null
    /// if the lease is first in the queue, so that the waiting call returns at once.</summary>
    public static async Task<LockQueue?> TryEnterAsync(
        this KvClient client, string name, byte[] value, long lease, KvCall call)
    {
        var oldest = LockQueue.Oldest(name, 1);
        var own = new PutRequest { Key = KvText.Encode($"{name}/{lease:x}"), Value = value, Lease = lease };
        var request = new TxnRequest
        {
            Compare =
                [new() { Target = "CREATE", Key = oldest.Key, RangeEnd = oldest.RangeEnd, CreateRevision = 0 }],
            Success = [new RequestOp { Put = own }],
            Failure = [new RequestOp { Range = oldest }],
        };
        var response = await client.TxnAsync(request, call).ConfigureAwait(false);
        var first = response.Succeeded ? null : response.Responses[0].Range!.Kvs[0];
        return first is null || first.Key.SequenceEqual(own.Key) ? null : new LockQueue(name, [first]);
    }

    public static async Task<LockQueue> ReadQueueAsync(this KvClient client, string name, KvCall call) =>
        new(name, (await client.RangeAsync(LockQueue.Oldest(name), call).ConfigureAwait(false)).Kvs);

    /// <summary>Reads the oldest keys of a lock or election; null if they cannot be read.</summary>
    public static async Task<KeyValue[]?> FirstInQueueAsync(
        this KvClient client, string name, int count, KvCall call)
    {
        try
        {
            return (await client.RangeAsync(LockQueue.Oldest(name, count), call).ConfigureAwait(false)).Kvs;
        }
        catch (KvException)
        {
            return null;
        }
    }

    /// <summary>Runs an operation if a key still has its place in the queue. This is safe to
    /// repeat.</summary>
    public static Task<TxnResponse> IfQueuedAsync(
        this KvClient client, KeyValue row, RequestOp operation, KvCall call)
    {
        var request = new TxnRequest
        {
            Compare = [new() { Target = "CREATE", Key = row.Key, CreateRevision = row.CreateRevision }],
            Success = [operation],
        };
        return client.SendAsync<TxnResponse>("/v3/kv/txn", request, true, call);
    }

    public static Task<TxnResponse> LeaveQueueAsync(this KvClient client, KeyValue row, KvCall call) =>
        client.IfQueuedAsync(row, new RequestOp { DeleteRange = new() { Key = row.Key } }, call);
}
