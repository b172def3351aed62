using Google.Protobuf;
using Grpc.Core;
using Kv.Client.Transport;
using Kv.Node.Protos;

namespace Kv.Client;

/// <summary>Reads and changes the keys below the name of a lock or election. <see cref="LockState"/> decides
/// what they mean.</summary>
internal static class LockQueue
{
    private const int AttemptsMax = 5;

    /// <summary>Returns a request for the oldest keys.</summary>
    public static RangeRequest Oldest(ByteString name, int count = 1) => new()
    {
        Key = Ranges.Append(name, "/"),
        RangeEnd = Ranges.Append(name, "0"),
        SortTarget = RangeRequest.Types.SortTarget.Create,
        SortOrder = RangeRequest.Types.SortOrder.Ascend,
        Limit = count,
    };

    public static LockState StateOf(ByteString name, IEnumerable<KeyValue> rows) => new(
        name.ToByteArray(),
        rows.Select(row => new LockEntry(
            row.Key.ToByteArray(), row.Value.ToByteArray(), row.Lease, row.CreateRevision, row.ModRevision)));

    /// <summary>Reads the whole queue at one revision.</summary>
    public static async Task<LockState> ReadAsync(
        Connection connection, ByteString name, CancellationToken stop) =>
        StateOf(name, await ReadQueuedAsync(connection, name, revision: 0, stop).ConfigureAwait(false));

    /// <summary>Adds the queued keys that data has pushed out of a read with a limit.</summary>
    /// <param name="revision">The revision of the read.</param>
    /// <exception cref="KvHistoryLostException">That revision was compacted.</exception>
    public static async Task CompleteAsync(
        Connection connection, ByteString name, IEnumerable<RangeResponse> reads, long revision,
        CancellationToken stop)
    {
        var cut = reads.FirstOrDefault(
            read => LockState.NeedsAllKeys(read.More, read.Kvs.Select(row => row.Lease)));
        cut?.Kvs.Add(await ReadQueuedAsync(connection, name, revision, stop).ConfigureAwait(false));
    }

    /// <summary>Repeats a read that a compaction or restore has interrupted.</summary>
    public static async Task<T> RepeatAsync<T>(Func<Task<T>> read)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await read().ConfigureAwait(false);
            }
            catch (KvHistoryLostException) when (attempt < AttemptsMax)
            {
                // The next attempt reads a newer revision.
            }
        }
    }

    /// <summary>Returns a transaction that runs only while a key has its place in the queue.</summary>
    public static TxnRequest IfQueued(ByteString key, long created, params RequestOp[] operations) =>
        new() { Compare = { KvCondition.CreatedAt(key, created).Wire }, Success = { operations } };

    /// <summary>Deletes a claim, and returns false if the claim had already ended.</summary>
    public static async Task<bool> RemoveAsync(Connection connection, LockEntry claim, CancellationToken stop)
    {
        var key = ByteString.CopyFrom(claim.Key);
        var delete = new RequestOp { RequestDeleteRange = new() { Key = key } };
        var request = IfQueued(key, claim.CreateRevision, delete);
        return (await ChangeAsync(connection, request, stop).ConfigureAwait(false)).Succeeded;
    }

    /// <summary>Runs a transaction from <see cref="IfQueued"/>. Its condition makes a repetition harmless,
    /// so the transaction outlasts a failover.</summary>
    public static async Task<TxnResponse> ChangeAsync(
        Connection connection, TxnRequest request, CancellationToken stop)
    {
        try
        {
            return await connection.ReadAsync(Rpc.Txn, request, stop: stop).ConfigureAwait(false);
        }
        catch (KvUnavailableException problem)
        {
            throw new KvOutcomeUnknownException(
                problem.Message + KvOutcomeUnknownException.Hint, problem.StatusCode, problem);
        }
    }

    /// <exception cref="KvException">The lock is in use with another limit.</exception>
    public static void RequireLimit(ByteString name, LockState state, int? limit)
    {
        if (limit is { } own && state.ConflictWith(own) is { } other)
        {
            throw new KvException(
                KeyText.Printable(
                    $"The lock '{name.ToStringUtf8()}' is in use with a limit of {other.Note!.MaxHolders} "
                    + $"holders, not {own}, by {other}. "
                    + "Use the same limit, or wait until the lock is unused."),
                StatusCode.FailedPrecondition);
        }
    }

    /// <summary>Keeps only one page of data in memory.</summary>
    private static ValueTask<List<KeyValue>> ReadQueuedAsync(
        Connection connection, ByteString name, long revision, CancellationToken stop) =>
        Ranges.ReadPagesAsync(connection, Ranges.OfPrefix(Ranges.Append(name, "/")), revision, stop)
            .SelectMany(page => page.Kvs.Where(row => LockState.IsQueued(row.Lease)))
            .ToListAsync(stop);
}
