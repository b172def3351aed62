using Google.Protobuf;
using Grpc.Core;
using Kv.Client.Transport;
using Kv.Node.Protos;

namespace Kv.Client;

/// <summary>A key in the queue of a lock or election. The oldest key is the holder.</summary>
/// <remarks>The server's Lock and Campaign calls use the same keys, but cannot be resumed after a lost connection: the abandoned call
/// may still delete the key.</remarks>
internal sealed class Claim(Connection connection, LeaseKeeper lease, ByteString name)
{
    public const string Deleted = "the key of its lock was deleted";

    public ByteString Key { get; } = Ranges.Append(name, $"/{lease.Id:x}");

    public long Created { get; private set; }

    /// <summary>Whether another key was ahead in the queue.</summary>
    public bool HasWaited { get; private set; }

    /// <summary>Returns whether a read of the key shows this claim. A key that was created again has another place in the
    /// queue.</summary>
    public bool IsIn(RangeResponse read) => read.Kvs is [var row] && row.CreateRevision == Created;

    /// <summary>Joins the queue, and waits until the claim is the oldest.</summary>
    /// <param name="patience">Cancels only the wait for other claims, so a free lock is acquired in any case.</param>
    /// <returns>The key, read at a revision at which it is the holder; null if the claim was lost.</returns>
    public async Task<RangeResponse?> AcquireAsync(ByteString value, CancellationToken stop, CancellationToken patience = default)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop, lease.Ended);
        using var wait = CancellationTokenSource.CreateLinkedTokenSource(end.Token, patience);
        try
        {
            await JoinAsync(value, end.Token).ConfigureAwait(false);
            var previous = Leaders.Oldest(name);
            (previous.MaxCreateRevision, previous.SortOrder) = (Created - 1, RangeRequest.Types.SortOrder.Descend);
            ByteString? reported = null;
            while (true)
            {
                var before = await ReadAsync(previous, end.Token).ConfigureAwait(false);
                var own = await ReadOwnAsync(end.Token).ConfigureAwait(false);
                if (own is not null && own.Header.ClusterId != before.Header.ClusterId)
                {
                    // An empty queue in one cluster says nothing about the key's place in another.
                    continue;
                }

                if (own is null || before.Kvs.Count == 0)
                {
                    return lease.Lost.IsCancellationRequested ? null : own;
                }

                if (before.Kvs[0] is { Lease: 0 } blocker && blocker.Key != reported)
                {
                    reported = blocker.Key;
                    connection.Settings.Logger?.LockBlocked(KeyText.Printable(name), KeyText.Printable(reported));
                }

                HasWaited = true;
                await WatchAsync([before.Kvs[0].Key, Key], before.Header, wait.Token).ConfigureAwait(false);
            }
        }
        catch (Exception problem) when (problem is OperationCanceledException or KvException { StatusCode: StatusCode.NotFound })
        {
            stop.ThrowIfCancellationRequested();
            return null;
        }
    }

    /// <summary>Waits until the key is deleted or the lease may have expired.</summary>
    /// <exception cref="KvException">The server denies access to the key, so a loss would go unnoticed.</exception>
    public async Task WhenLostAsync(CancellationToken stop)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop, lease.Ended);
        try
        {
            while (await ReadOwnAsync(end.Token).ConfigureAwait(false) is { } own)
            {
                await WatchAsync([Key], own.Header, end.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            // The lease is lost.
        }
    }

    /// <summary>Returns whether the cluster confirms the claim before the lease runs out.</summary>
    public async Task<bool> ExistsAsync()
    {
        try
        {
            return await ReadOwnAsync(lease.Ended).ConfigureAwait(false) is not null;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    /// <summary>The condition makes the write safe to repeat.</summary>
    private async Task JoinAsync(ByteString value, CancellationToken stop)
    {
        var request = new TxnRequest
        {
            Compare = { KvCondition.CreatedAt(Key, 0).Wire },
            Success = { new RequestOp { RequestPut = new PutRequest { Key = Key, Value = value, Lease = lease.Id } } },
            Failure = { new RequestOp { RequestRange = new RangeRequest { Key = Key } } },
        };
        var response = await connection.PersistAsync(() => connection.ReadAsync(Rpc.Txn, request, stop: stop), stop).ConfigureAwait(false);
        Created = response.Succeeded ? response.Header.Revision : response.Responses[0].ResponseRange.Kvs[0].CreateRevision;
    }

    /// <summary>Returns null if the key was deleted.</summary>
    private async Task<RangeResponse?> ReadOwnAsync(CancellationToken stop) =>
        await ReadAsync(new RangeRequest { Key = Key }, stop).ConfigureAwait(false) is var own && IsIn(own) ? own : null;

    private Task<RangeResponse> ReadAsync(RangeRequest request, CancellationToken stop) =>
        connection.PersistAsync(() => connection.ReadAsync(Rpc.Range, request, stop: stop), stop);

    /// <summary>Waits until one of the keys may have changed after a read.</summary>
    private async Task WatchAsync(ByteString[] keys, ResponseHeader read, CancellationToken stop)
    {
        using var done = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var first = await Task.WhenAny(keys.Select(key =>
            Leaders.ChangesAsync(connection, new WatchCreateRequest { Key = key }, read, new(), done.Token)
                .AnyAsync(done.Token).AsTask().Observed())).ConfigureAwait(false);
        await done.CancelAsync().ConfigureAwait(false);
        await first.ConfigureAwait(false);
    }
}
