using Google.Protobuf;
using Kv.Client.Transport;
using Kv.Node.Protos;

namespace Kv.Client;

/// <summary>A lock that outlives its process. The note in its key names an owner, and nobody renews its
/// lease. Each extension moves the key to a new lease, so the key keeps its place in the queue.</summary>
internal sealed class OwnerLock
{
    /// <summary>A process that dies while it waits must not block others for the lock's whole time.</summary>
    private const long WaitingSecondsMax = 60;

    private readonly Connection _connection;
    private readonly ByteString _name;
    private readonly string _owner;
    private readonly Receipt _receipt;

    /// <exception cref="ArgumentException">The owner's name is empty or too long.</exception>
    public OwnerLock(Connection connection, ByteString name, string owner)
    {
        ArgumentException.ThrowIfNullOrEmpty(owner);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(owner.Length, LockNote.LengthMax, nameof(owner));
        (_connection, _name, _owner) = (connection, name, owner);
        _receipt = new(connection, name.ToStringUtf8(), owner);
    }

    /// <summary>Extends the lock if the owner holds it, and otherwise waits for it.</summary>
    public async Task<KvOwnedLock> AcquireAsync(long seconds, KvLockOptions options, CancellationToken stop)
    {
        // The module of release 0.5.0 finds an owner's claim only if the claim states a limit.
        var (limit, reason) = (options.MaxHolders ?? 1, options.Holder?.Reason);
        if (await ExtendAsync(seconds, limit, reason, stop).ConfigureAwait(false) is { } resumed)
        {
            return resumed;
        }

        var note = (options.Holder ?? new()).ToValue(limit, _owner);
        var life = Math.Min(seconds, WaitingSecondsMax);
        var wait = new LockWait(_connection, _name, note, life, options.Timeout) { IfReleased = NotHeld };
        var waited = await wait.RequireAsync(stop).ConfigureAwait(false);
        // Unless the key has moved to the owner's lease, the key ends with the lease of the wait.
        await using var closing = waited.ConfigureAwait(false);
        while (true)
        {
            try
            {
                return await ExtendAsync(seconds, limit, reason, stop).ConfigureAwait(false)
                    ?? throw NotHeld();
            }
            catch (KvException problem) when (problem is KvUnavailableException or KvOutcomeUnknownException
                && !waited.Lost.IsCancellationRequested)
            {
                await _connection.PauseAsync(stop).ConfigureAwait(false);
            }
        }
    }

    /// <exception cref="KvLockLostException">The owner does not hold the lock.</exception>
    public async Task<KvOwnedLock> ResumeAsync(long seconds, KvLockOptions options, CancellationToken stop) =>
        await ExtendAsync(seconds, options.MaxHolders, options.Holder?.Reason, stop).ConfigureAwait(false)
        ?? throw NotHeld();

    /// <summary>Deletes the owner's claims, also waiting ones, and returns whether there were any.</summary>
    /// <exception cref="KvLockLostException">The owner had acquired the lock, but has lost it.</exception>
    public async Task<bool> ReleaseAsync(CancellationToken stop)
    {
        var state = await LockQueue.ReadAsync(_connection, _name, stop).ConfigureAwait(false);
        // The newest goes first, or a waiting claim would hold the lock for a moment.
        var claims = state.OwnedBy(_owner).Reverse().ToList();
        var isHolder = claims.Intersect(state.Holders).Any();
        if (isHolder)
        {
            // In the other order, a release that is interrupted and repeated would report a loss.
            await _receipt.RevokeAsync(stop).ConfigureAwait(false);
        }

        foreach (var claim in claims)
        {
            await LockQueue.RemoveAsync(_connection, claim, stop).ConfigureAwait(false);
        }

        if (isHolder || !await _receipt.ExistsAsync(stop).ConfigureAwait(false))
        {
            return claims.Count > 0;
        }

        await _receipt.RevokeAsync(stop).ConfigureAwait(false);
        throw new KvLockLostException(KeyText.Printable(
            $"'{_owner}' lost the lock '{_name.ToStringUtf8()}' before this release. "
            + "The lock expired or was taken away, so another client may have held it."));
    }

    private KvLockLostException NotHeld() => new(KeyText.Printable(
        $"'{_owner}' does not hold the lock '{_name.ToStringUtf8()}'. "
        + "It may have expired or been released."));

    /// <summary>Returns null if the owner is not a holder.</summary>
    private async Task<KvOwnedLock?> ExtendAsync(
        long seconds, int? limit, string? reason, CancellationToken stop)
    {
        var state = await LockQueue.ReadAsync(_connection, _name, stop).ConfigureAwait(false);
        if (state.OwnedBy(_owner).Intersect(state.Holders).FirstOrDefault() is not { Note: { } note } own)
        {
            return null;
        }

        LockQueue.RequireLimit(_name, state, limit);
        note.Reason = reason is { Length: > 0 } ? reason : note.Reason;
        var (lease, _) = await LeaseCalls.GrantAsync(_connection, seconds, stop).ConfigureAwait(false);
        var (key, value) = (ByteString.CopyFrom(own.Key), ByteString.CopyFrom(note.ToBytes()));
        var put = new RequestOp { RequestPut = new() { Key = key, Value = value, Lease = lease.ID } };
        var move = LockQueue.IfQueued(key, own.CreateRevision, put);
        var moved = await LockQueue.ChangeAsync(_connection, move, stop).ConfigureAwait(false);
        if (!moved.Succeeded)
        {
            return null;
        }

        await _receipt.IssueAsync(seconds, stop).ConfigureAwait(false);
        return new KvOwnedLock(key, own.CreateRevision, lease.ID);
    }
}
