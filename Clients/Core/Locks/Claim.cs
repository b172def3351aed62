using Kv.Client.Core.Calls;
using Kv.Client.Core.Host;
using Kv.Client.Core.Leases;
using Kv.Client.Core.Messages;

namespace Kv.Client.Core.Locks;

/// <summary>The key by which a client holds a lock or leads an election. Any client can delete it.</summary>
/// <param name="header">The header of a response at whose revision the key was a holder.</param>
/// <param name="keeper">Renews the key's lease; null if the caller does, or nobody.</param>
internal sealed class Claim(ClusterClient client, KeyValue row, ResponseHeader header, LeaseKeeper? keeper)
    : IHeldKey
{
    private volatile bool _hasEnded;

    public KeyValue Row => row;

    public LockEntry Entry { get; } = LockQueue.EntryOf(row);

    public ResponseHeader Header => header;

    public LeaseKeeper? Keeper => keeper;

    public bool IsReleased { get; private set; }

    /// <summary>True if the claim was released, is known to be lost, or can no longer be checked. Sends no
    /// request.</summary>
    public bool HasEnded => _hasEnded || client.IsClosed || keeper is { HasEnded: true };

    /// <summary>The conditions under which the claim has its place. A key that was created again has another
    /// place in the queue, and a key that was written without its lease has none.</summary>
    public Compare[] Conditions =>
    [
        Compare.CreatedAt(row.Key, row.CreateRevision),
        new() { Target = CompareTarget.Lease, Key = row.Key, Result = CompareResult.NotEqual, Lease = 0 },
    ];

    public RangeRequest Read => new() { Key = row.Key };

    /// <summary>Runs a transaction if all locks are still held, and returns the response that it would have
    /// had without them. The cluster checks the locks together with the write, so a holder that was paused
    /// cannot write after its successor.</summary>
    /// <param name="onLoss">Returns the error for a lost lock. Nothing was written then.</param>
    public static async Task<TxnResponse> GuardAsync(
        Claim[] claims, TxnRequest request, Func<TxnRequest, Task<TxnResponse>> send,
        Func<Claim, Exception> onLoss)
    {
        if (RequestOp.AnyWrites(request.Failure))
        {
            // A lost lock selects the failure branch, so that branch must not write. Other transactions are
            // not nested, because nesting lowers the server's limit for their operations.
            var outer = await GuardAsync(claims, new() { Success = [new() { Txn = request }] }, send, onLoss)
                .ConfigureAwait(false);
            var inner = outer.Responses[0].Txn!;
            inner.Header = outer.Header;
            return inner;
        }

        var response = await send(new()
        {
            Compare = [.. request.Compare, .. claims.SelectMany(claim => claim.Conditions)],
            Success = request.Success,
            Failure = [.. claims.Select(claim => new RequestOp { Range = claim.Read }), .. request.Failure],
        }).ConfigureAwait(false);
        if (response.Succeeded)
        {
            return response;
        }

        var lost = claims.Where((claim, at) => !claim.Observe(response.Responses[at].Range!))
            .FirstOrDefault();
        response.Responses = [.. response.Responses.Skip(claims.Length)];
        return lost is null ? response : throw onLoss(lost);
    }

    /// <summary>Records the result of a read of the key, and returns whether the key still has its
    /// place.</summary>
    public bool Observe(RangeResponse read)
    {
        var exists = read.Kvs.Any(
            found => found.CreateRevision == row.CreateRevision && LockState.IsQueued(found.Lease));
        if (!exists)
        {
            End("the key of its lock was deleted");
        }

        return exists;
    }

    /// <summary>Reads the key once. The claim outlasts an outage for as long as its last renewal is
    /// valid.</summary>
    public async Task<bool> IsHeldAsync(Call call)
    {
        try
        {
            return !HasEnded && Observe(await client.SendAsync(Read, call).ConfigureAwait(false))
                && !HasEnded;
        }
        catch (Exception problem) when (problem.AsFailure() is { } failure)
        {
            return failure.Kind == FailureKind.Unavailable && keeper is not null && !HasEnded;
        }
    }

    /// <summary>Returns whether the cluster confirms the claim before its lease runs out.</summary>
    public async Task<bool> ConfirmAsync()
    {
        try
        {
            return !HasEnded && Observe(await ReadAsync(keeper!.Ended).ConfigureAwait(false));
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    /// <summary>Waits until the key is deleted or the lease may have expired. If the server denies access to
    /// the key, the claim ends with that error, because a loss would go unnoticed.</summary>
    public async Task WhenLostAsync(CancellationToken stop)
    {
        using var scope = new Scope(stop, keeper!.Ended);
        var call = new Call(scope.Token) { IsBackground = true };
        try
        {
            while (await ReadAsync(call).ConfigureAwait(false) is var read && Observe(read))
            {
                using var watch = new QueueWatch(client, [new(Read, OnPut: true)], read.Header, call);
                await watch.Changed.ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            // The lease is lost.
        }
        catch (Exception problem) when (problem is not OperationCanceledException)
        {
            End($"the key of its lock cannot be watched: {problem.Message}");
            throw;
        }
    }

    /// <summary>Revokes the lease if it belongs to the claim, which also deletes the key.</summary>
    public Task ReleaseAsync(TimeSpan timeLimit)
    {
        (IsReleased, _hasEnded) = (true, true);
        return keeper?.ReleaseAsync(timeLimit) ?? Task.CompletedTask;
    }

    private void End(string loss)
    {
        _hasEnded = true;
        keeper?.End(loss);
    }

    private Task<RangeResponse> ReadAsync(Call call) =>
        client.PersistAsync(() => client.SendAsync(Read, call), call.Stop);
}
