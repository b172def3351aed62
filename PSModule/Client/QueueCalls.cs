using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using System.Threading.Tasks;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Client;

/// <summary>Reads and changes the keys of a lock or election. All these calls are safe to repeat.</summary>
internal static class QueueCalls
{
    /// <summary>Returns the request for the first keys of a queue, or with 0 for all.</summary>
    public static RangeRequest Oldest(string name, int count = 0)
    {
        var queue = KeyRange.Prefix(name + "/");
        return new()
        {
            Key = queue.Start,
            RangeEnd = queue.End,
            SortTarget = "CREATE",
            SortOrder = "ASCEND",
            Limit = count,
        };
    }

    public static LockEntry EntryOf(KeyValue row) =>
        new(row.Key, row.Value, row.Lease, row.CreateRevision, row.ModRevision);

    public static LockState StateOf(string name, IEnumerable<KeyValue> rows) =>
        new(KvText.Encode(name), rows.Select(EntryOf));

    public static async Task<LockState> ReadQueueAsync(
        this KvClient client, string name, KvCall call, int count = 0) =>
        StateOf(name, (await client.RangeAsync(Oldest(name, count), call).ConfigureAwait(false)).Kvs);

    /// <summary>Runs an operation if a key still has its place in the queue.</summary>
    public static Task<TxnResponse> IfQueuedAsync(
        this KvClient client, LockEntry entry, RequestOp operation, KvCall call)
    {
        var request = new TxnRequest
        {
            Compare = [new() { Target = "CREATE", Key = entry.Key, CreateRevision = entry.CreateRevision }],
            Success = [operation],
        };
        return client.SendAsync<TxnResponse>("/v3/kv/txn", request, true, call);
    }

    public static Task<TxnResponse> LeaveQueueAsync(this KvClient client, LockEntry entry, KvCall call) =>
        client.IfQueuedAsync(entry, new RequestOp { DeleteRange = new() { Key = entry.Key } }, call);

    public static Task<PlainResponse> UnlockAsync(this KvClient client, byte[] key, KvCall call) =>
        client.SendAsync<PlainResponse>("/v3/lock/unlock", new DeleteRangeRequest { Key = key }, true, call);

    /// <exception cref="KvValueException">The lock is in use with another limit.</exception>
    public static void RequireLimit(this LockState queue, int limit)
    {
        if (queue.ConflictWith(limit) is { } other)
        {
            throw new KvValueException(
                KvErrorId.ParameterConflict,
                ErrorCategory.InvalidArgument,
                $"The lock '{KvText.Decode(other.Name)}' is in use with -MaxHolders "
                + $"{other.Note!.MaxHolders}, not {limit}, by {Printable.Line(other.ToString())}. "
                + "Use the same limit, or wait until the lock is unused.");
        }
    }
}
