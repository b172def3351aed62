using Kv.Client.Core.Calls;
using Kv.Client.Core.Host;
using Kv.Client.Core.Leases;
using Kv.Client.Core.Messages;

namespace Kv.Client.Core.Locks;

/// <summary>A lock that outlives its process. The note in its key names an owner, and nobody renews its
/// lease. Each extension moves the key to a new lease, so the key keeps its place in the queue.</summary>
internal sealed class OwnerLock(LockQueue queue, string owner)
{
    /// <summary>The time to live of a lock that lasts until it is released: 100 years, because a claim needs
    /// a lease.</summary>
    public const long NoExpirySeconds = 100L * 365 * 24 * 3600;

    /// <summary>Each failed attempt means that another process of the owner has succeeded.</summary>
    private const int ExtensionsMax = 100;

    /// <summary>A process that dies while it waits must not block others for the lock's whole time.</summary>
    private const long WaitingSecondsMax = 60;

    private readonly Receipt _receipt = new(queue.Client, queue.Text, owner);

    private ClusterClient Client => queue.Client;

    /// <summary>Deletes a claim on behalf of its client, so that its owner's release reports no
    /// loss.</summary>
    public static async Task<bool> ReleaseAsync(ClusterClient client, LockEntry claim, Call call)
    {
        if (claim.Note?.Owner is { } owner)
        {
            var queue = new LockQueue(client, claim.Name);
            var state = await queue.ReadAsync(call).ConfigureAwait(false);
            // A later acquisition by the same owner needs its receipt.
            if (state.OwnedBy(owner).All(other => other.CreateRevision == claim.CreateRevision))
            {
                await new Receipt(client, queue.Text, owner).RevokeAsync(call).ConfigureAwait(false);
            }
        }

        return await LockQueue.RemoveAsync(client, claim, call).ConfigureAwait(false);
    }

    /// <summary>Extends the lock if the owner holds it, and otherwise waits for it.</summary>
    /// <param name="wait">Runs the wait, and returns null if its time ran out.</param>
    public async Task<Claim> AcquireAsync(
        LockNote note, long seconds, TimeSpan timeout, Func<LockWait, Task<Claim?>> wait, Call call)
    {
        (note.Owner, note.MaxHolders) = (owner, note.MaxHolders ?? 1);
        if (await ExtendAsync(seconds, note.MaxHolders, note.Reason, call).ConfigureAwait(false)
            is { } resumed)
        {
            return resumed;
        }

        var life = Math.Min(seconds, WaitingSecondsMax);
        var waiting = new LockWait(queue, note.ToBytes(), life, timeout) { Rejoins = Rejoin.UnlessReleased };
        var waited = await wait(waiting).ConfigureAwait(false) ?? throw waiting.Busy();
        try
        {
            while (true)
            {
                try
                {
                    return await ResumeAsync(seconds, note.MaxHolders, note.Reason, call)
                        .ConfigureAwait(false);
                }
                catch (Exception problem) when (!waited.HasEnded
                    && problem.AsFailure()?.Kind is FailureKind.Unavailable or FailureKind.OutcomeUnknown)
                {
                    await Client.PauseAsync(call.Stop).ConfigureAwait(false);
                }
            }
        }
        finally
        {
            // Unless the key has moved to the owner's lease, the key ends with the lease of the wait.
            await waited.ReleaseAsync(Client.Options.FailoverTimeout).ConfigureAwait(false);
        }
    }

    /// <summary>Starts the lock's time again, and fails if the owner does not hold the lock.</summary>
    public async Task<Claim> ResumeAsync(long seconds, int? limit, string? reason, Call call) =>
        await ExtendAsync(seconds, limit, reason, call).ConfigureAwait(false)
        ?? throw queue.Lost(
            $"'{owner}' does not hold the lock '{queue.Text}'. It may have expired or been released.");

    /// <summary>Deletes the owner's claims, also waiting ones, and returns whether there were any. Fails if
    /// the owner had acquired the lock, but has lost it.</summary>
    public async Task<bool> ReleaseAsync(Call call)
    {
        var state = await queue.ReadAsync(call).ConfigureAwait(false);
        // The newest goes first, or a waiting claim would hold the lock for a moment.
        var claims = state.OwnedBy(owner).Reverse().ToList();
        var isHolder = claims.Intersect(state.Holders).Any();
        if (isHolder)
        {
            // In the other order, a release that is interrupted and repeated would report a loss.
            await _receipt.RevokeAsync(call).ConfigureAwait(false);
        }

        foreach (var claim in claims)
        {
            await LockQueue.RemoveAsync(Client, claim, call).ConfigureAwait(false);
        }

        if (isHolder || !await _receipt.ExistsAsync(call).ConfigureAwait(false))
        {
            return claims.Count > 0;
        }

        await _receipt.RevokeAsync(call).ConfigureAwait(false);
        throw queue.Lost($"'{owner}' lost the lock '{queue.Text}' before this release. "
            + "The lock expired or was taken away, so another client may have held it.");
    }

    /// <summary>Returns null if the owner is not a holder.</summary>
    private async Task<Claim?> ExtendAsync(
        long seconds, int? limit, string? reason, Call call, int attempt = 1)
    {
        var (state, read) = await queue.ReadWithHeaderAsync(call).ConfigureAwait(false);
        if (state.OwnedBy(owner).Intersect(state.Holders).FirstOrDefault() is not { Note: { } note } own)
        {
            return null;
        }

        queue.RequireLimit(state, limit);
        note.Reason = reason is { Length: > 0 } ? reason : note.Reason;
        var lease = (await Client.GrantAsync(seconds, call).ConfigureAwait(false)).Response.Id;
        var put = new PutRequest { Key = own.Key, Value = note.ToBytes(), Lease = lease };
        var moved = await MoveAsync(own, put, call).ConfigureAwait(false);
        // In a restored cluster, the key may still be waiting.
        if (moved is null || moved.Header.ClusterId != read.ClusterId)
        {
            var message = $"the claim of '{owner}' on the lock '{queue.Text}' kept changing";
            return attempt < ExtensionsMax
                ? await ExtendAsync(seconds, limit, reason, call, attempt + 1).ConfigureAwait(false)
                : throw Client.Fail(FailureKind.Refused, RpcCode.FailedPrecondition, message);
        }

        await _receipt.IssueAsync(seconds, call).ConfigureAwait(false);
        var row = new KeyValue { Key = own.Key, Value = put.Value, Lease = lease };
        (row.CreateRevision, row.ModRevision) = (own.CreateRevision, moved.Header.Revision);
        return new Claim(Client, row, moved.Header, keeper: null);
    }

    /// <summary>Returns null if the key has changed since it was read, or if the new lease is gone. Without
    /// that condition, a delayed request could move the key back to a lease that ends earlier.</summary>
    private async Task<TxnResponse?> MoveAsync(LockEntry own, PutRequest put, Call call)
    {
        var unchanged = Compare.ModifiedAt(own.Key, own.ModRevision);
        var move = new RequestOp { Txn = new() { Compare = [unchanged], Success = [new() { Put = put }] } };
        try
        {
            var response = await LockQueue.ChangeAsync(Client, own, move, call).ConfigureAwait(false);
            return response.Succeeded && response.Responses[0].Txn!.Succeeded ? response : null;
        }
        catch (Exception problem) when (problem.IsRefusal(RpcCode.NotFound))
        {
            return null;
        }
    }
}
