using System.Text;
using Kv.Client.Core.Calls;
using Kv.Client.Core.Host;
using Kv.Client.Core.Keys;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Text;

namespace Kv.Client.Core.Locks;

/// <summary>Reads and changes the keys below the name of a lock or election. <see cref="LockState"/> decides
/// what they mean. All these calls are safe to repeat.</summary>
internal sealed class LockQueue(ClusterClient client, byte[] name)
{
    public ClusterClient Client => client;

    public byte[] Name => name;

    public string Text => Encoding.UTF8.GetString(name);

    /// <summary>All keys below the name.</summary>
    public RangeRequest Range { get; } = new()
    {
        Key = KeyBytes.Append(name, "/"),
        RangeEnd = KeyBytes.Append(name, "0"),
    };

    public static LockEntry EntryOf(KeyValue row) =>
        new(row.Key, row.Value, row.Lease, row.CreateRevision, row.ModRevision);

    /// <summary>Whether a key is a claim on any lock or election. Copies and exports leave those
    /// out.</summary>
    public static bool IsClaim(KeyValue row) => row.Lease != 0 && EntryOf(row).IsClaim;

    public LockState StateOf(IEnumerable<KeyValue> rows) => new(name, rows.Select(EntryOf));

    public RangeRequest Oldest(int count) =>
        Range with { SortTarget = SortTarget.Create, SortOrder = SortOrder.Ascend, Limit = count };

    /// <summary>Reads the whole queue at one revision.</summary>
    public async Task<LockState> ReadAsync(Call call) =>
        (await ReadWithHeaderAsync(call).ConfigureAwait(false)).State;

    public Task<(LockState State, ResponseHeader Header)> ReadWithHeaderAsync(Call call) =>
        ClusterClient.RereadAsync(async () =>
        {
            var pager = new RangePager(client, Range);
            return (StateOf(await pager.ReadAllAsync(call, IsQueued).ConfigureAwait(false)), pager.Header!);
        });

    /// <summary>Returns the first key in the queue; null if there is none.</summary>
    public async Task<KeyValue?> ReadFirstAsync(Call call)
    {
        var (rows, _) = await RunAsync(new() { Success = [new() { Range = Oldest(1) }] }, call)
            .ConfigureAwait(false);
        return rows.Where(IsQueued).OrderBy(row => row.CreateRevision).FirstOrDefault();
    }

    /// <summary>Runs a transaction with reads that have a limit, and returns the keys of all reads. Adds the
    /// queued keys that data has pushed out of them.</summary>
    public Task<(List<KeyValue> Rows, ResponseHeader Header)> RunAsync(TxnRequest request, Call call) =>
        ClusterClient.RereadAsync(async () =>
        {
            var response = await client.SendAsync(request, new(IsRepeatable: true), call)
                .ConfigureAwait(false);
            var reads = response.Responses.Select(one => one.Range).OfType<RangeResponse>().ToList();
            var isCut =
                reads.Exists(read => LockState.NeedsAllKeys(read.More, read.Kvs.Select(row => row.Lease)));
            var rows = isCut
                ? await new RangePager(client, Range with { Revision = response.Header.Revision })
                    .ReadAllAsync(call, IsQueued).ConfigureAwait(false)
                : [.. reads.SelectMany(read => read.Kvs)];
            return (rows, response.Header);
        });

    /// <summary>Runs an operation if a key still has its place in the queue. That condition makes a
    /// repetition harmless, so the transaction outlasts a failover.</summary>
    public static async Task<TxnResponse> ChangeAsync(
        ClusterClient client, LockEntry entry, RequestOp operation, Call call)
    {
        var request = new TxnRequest
        {
            Compare = [Compare.CreatedAt(entry.Key, entry.CreateRevision)],
            Success = [operation],
        };
        try
        {
            return await client.SendAsync(request, new(IsRepeatable: true), call).ConfigureAwait(false);
        }
        catch (Exception problem)
            when (problem.AsFailure() is { Kind: FailureKind.Unavailable, WasSent: true } failure)
        {
            throw client.Fail(failure with { Kind = FailureKind.OutcomeUnknown });
        }
    }

    /// <summary>Deletes a claim, and returns false if the claim had already ended.</summary>
    public static async Task<bool> RemoveAsync(ClusterClient client, LockEntry claim, Call call)
    {
        var delete = new RequestOp { DeleteRange = new() { Key = claim.Key } };
        return (await ChangeAsync(client, claim, delete, call).ConfigureAwait(false)).Succeeded;
    }

    /// <summary>Fails if the lock is in use with another limit.</summary>
    public void RequireLimit(LockState state, int? limit)
    {
        if (limit is { } own && state.ConflictWith(own) is { } other)
        {
            var message = $"The lock '{Text}' is in use with a limit of {other.Note!.MaxHolders} holders, "
                + $"not {own}, by {other}. Use the same limit, or wait until the lock is unused.";
            throw client.Fail(FailureKind.LimitConflict, RpcCode.FailedPrecondition, message);
        }
    }

    public Exception Lost(string message) =>
        client.Fail(FailureKind.LockLost, RpcCode.FailedPrecondition, message);

    private static bool IsQueued(KeyValue row) => LockState.IsQueued(row.Lease);
}
