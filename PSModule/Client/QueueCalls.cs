using System;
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
    private const int AttemptsMax = 5;

    /// <summary>Returns the request for the oldest keys below a name.</summary>
    public static RangeRequest Oldest(string name, int count)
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

    /// <summary>Reads the whole queue at one revision.</summary>
    public static Task<LockState> ReadQueueAsync(this KvClient client, string name, KvCall call) =>
        RepeatAsync(async () =>
            StateOf(name, await client.ReadQueuedAsync(name, revision: 0, call).ConfigureAwait(false)));

    /// <summary>Sends reads with a limit, and adds the queued keys that data has pushed out of
    /// them.</summary>
    public static Task<(LockState Queue, long Revision)> ReadPartsAsync(
        this KvClient client, string name, Func<Task<TxnResponse>> send, KvCall call) =>
        RepeatAsync(async () =>
        {
            var response = await send().ConfigureAwait(false);
            var revision = response.Header?.Revision ?? 0;
            var reads = response.Responses.Select(static one => one.Range).OfType<RangeResponse>().ToList();
            var rows = reads.SelectMany(static read => read.Kvs);
            if (reads.Any(read => LockState.NeedsAllKeys(read.More, read.Kvs.Select(row => row.Lease))))
            {
                rows = await client.ReadQueuedAsync(name, revision, call).ConfigureAwait(false);
            }

            return (StateOf(name, rows), revision);
        });

    /// <summary>Reads the first key of the queue.</summary>
    public static async Task<LockState> ReadFirstAsync(this KvClient client, string name, KvCall call)
    {
        var (queue, _) = await client.ReadPartsAsync(name, SendAsync, call).ConfigureAwait(false);
        return new(KvText.Encode(name), queue.Entries.Take(1));

        async Task<TxnResponse> SendAsync()
        {
            var read = await client.RangeAsync(Oldest(name, 1), call).ConfigureAwait(false);
            return new() { Header = read.Header, Responses = [new() { Range = read }] };
        }
    }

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

    /// <summary>Keeps only one page of data in memory.</summary>
    private static async Task<List<KeyValue>> ReadQueuedAsync(
        this KvClient client, string name, long revision, KvCall call)
    {
        var all = KeyRange.Prefix(name + "/");
        var request = new RangeRequest { Key = all.Start, RangeEnd = all.End, Revision = revision };
        var pager = new RangePager(client, request, limit: 0);
        List<KeyValue> rows = [];
        while (await pager.NextAsync(call).ConfigureAwait(false) is { } page)
        {
            rows.AddRange(page.Where(static row => LockState.IsQueued(row.Lease)));
        }

        return rows;
    }

    /// <summary>Repeats a read that a compaction or restore has interrupted.</summary>
    private static async Task<T> RepeatAsync<T>(Func<Task<T>> read)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await read().ConfigureAwait(false);
            }
            catch (KvRevisionException) when (attempt < AttemptsMax)
            {
                // The next attempt reads a newer revision.
            }
        }
    }
}
