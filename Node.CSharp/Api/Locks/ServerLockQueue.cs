using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Node.Api.Watch;
using Kv.Node.Engine.Replication;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Locks;

/// <summary>A place in the queue of a lock or election. Places are ordered by the revisions at which their keys were
/// created.</summary>
/// <param name="Created">The revision at which the key was created. If the key is deleted and created again, it is a new
/// place.</param>
/// <param name="Revision">The revision of the store when the entry was created or found.</param>
/// <param name="IsFirst">True if the entry was first in the queue at <paramref name="Revision"/>.</param>
/// <param name="Found">The key's row if the lease already had it; otherwise null.</param>
internal sealed record QueueEntry(QueueKeys Keys, ReadOnlyMemory<byte> Key, long Created, long Revision, bool IsFirst, Row? Found)
{
    /// <summary>True if this call created the key.</summary>
    public bool IsNew => Found is null;
}

/// <summary>The queues of locks and elections. A client joins by creating a key with its lease, and is first when no key with the
/// same prefix is older.</summary>
internal sealed class ServerLockQueue(ReplicatedStore store, WatchHub hub, IHostApplicationLifetime lifetime)
{
    /// <summary>Creates the client's key, or finds it if the lease is already in the queue.</summary>
    /// <param name="value">The value for a new key.</param>
    /// <exception cref="EtcdException">The lease does not exist, or the proposal failed.</exception>
    public async Task<QueueEntry> EnterAsync(
        QueueKeys keys, long lease, ReadOnlyMemory<byte> value, Caller caller, CallToken token)
    {
        var key = keys.KeyOf(lease);
        var first = Operation.NewRange(keys.First);
        var reply = await TxnAsync(
            IsCreatedAt(key, 0),
            [Operation.NewPut(new PutRequest(key, value, lease)), first],
            [Operation.NewRange(new(key, default)), first],
            caller,
            token);
        var own = reply.Succeeded ? null : ((RangeReply)reply.Replies[0]).Rows[0];
        var created = own?.CreateRevision ?? reply.Revision;
        var head = ((RangeReply)reply.Replies[1]).Rows[0];
        return new QueueEntry(keys, key, created, reply.Revision, head.CreateRevision == created, own);
    }

    /// <summary>Waits until an entry is first. If the caller cancels, its entry is removed from the queue.</summary>
    /// <returns>The revision of a state in which the entry is first, which includes every write acknowledged before. Null if the
    /// entry no longer exists, because its lease ended or its key was deleted.</returns>
    /// <exception cref="EtcdException">The node is shutting down, or there is no leader.</exception>
    public async Task<long?> WaitUntilFirstAsync(QueueEntry entry, CancellationToken token)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(token, lifetime.ApplicationStopping);
        try
        {
            // The transaction that created the entry has already read the queue.
            var revision = entry.IsFirst ? entry.Revision : await WaitAsync(entry, ended.Token);
            token.ThrowIfCancellationRequested();
            return revision;
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            // Only this node is shutting down. Keep the entry, so that the client can continue on another member.
            throw EtcdErrors.Stopped;
        }
        catch (Exception e) when (e is OperationCanceledException or EtcdException)
        {
            // If an earlier call of the same lease already holds the lock, this call must not release it.
            if (entry.IsNew || !entry.IsFirst)
            {
                await TryLeaveAsync(entry);
            }

            throw;
        }
    }

    /// <summary>Replaces the value of an entry.</summary>
    /// <param name="created">The revision at which the key was created.</param>
    /// <param name="lease">The lease to attach the key to.</param>
    /// <returns>The revision of the change; null if the entry no longer exists.</returns>
    /// <exception cref="EtcdException">The lease does not exist, or the proposal failed.</exception>
    public async Task<long?> ReplaceAsync(
        ReadOnlyMemory<byte> key,
        long created,
        ReadOnlyMemory<byte> value,
        long lease,
        Caller caller,
        CallToken token)
    {
        var put = Operation.NewPut(new PutRequest(key, value, lease));
        var reply = await TxnAsync(IsCreatedAt(key, created), [put], [], caller, token);
        return reply.Succeeded ? reply.Revision : null;
    }

    /// <summary>Deletes an entry, unless its key has been created again since.</summary>
    /// <returns>The revision of the store afterwards.</returns>
    /// <exception cref="EtcdException">The proposal failed.</exception>
    public async Task<long> LeaveAsync(ReadOnlyMemory<byte> key, long created, Caller caller, CallToken token)
    {
        var delete = Operation.NewDelete(new DeleteRequest(key, default));
        return (await TxnAsync(IsCreatedAt(key, created), [delete], [], caller, token)).Revision;
    }

    private static Compare IsCreatedAt(ReadOnlyMemory<byte> key, long revision) =>
        new(CompareResult.Equal, CompareTarget.Create, key, default, revision, default);

    /// <summary>Returns the entry's own row and the last row before it. Each is null if it does not exist.</summary>
    private static (Row? Own, Row? Before) Find(StoreState state, QueueEntry entry)
    {
        var request = entry.Keys.All;
        request.MaxCreateRevision = entry.Created;
        var (error, reply) = state.Range(request);
        StoreErrors.ThrowIfAny(error);
        Row? own = null;
        Row? before = null;
        foreach (var row in reply.Rows)
        {
            if (row.CreateRevision == entry.Created)
            {
                own = row.Key.Span.SequenceEqual(entry.Key.Span) ? row : own;
            }
            else if (before is null || row.CreateRevision > before.CreateRevision)
            {
                before = row;
            }
        }

        return (own, before);
    }

    private static bool IsThere(StoreState state, Row row)
    {
        var (error, reply) = state.Range(new RangeRequest(row.Key, default));
        StoreErrors.ThrowIfAny(error);
        return reply.Rows is [var present] && present.CreateRevision == row.CreateRevision;
    }

    private async Task<long?> WaitAsync(QueueEntry entry, CancellationToken token)
    {
        if (DeferredWork.IsOpen)
        {
            // Leave the thread that reads the sockets: the hub holds its lock for long while it routes a
            // large revision.
            await Task.Yield();
        }

        while (true)
        {
            // This member has applied the transaction that created the entry, and no entry can join the queue before it. So an
            // outdated state can only miss that an entry has been removed.
            var (own, before) = Find(store.State, entry);
            if (own is null)
            {
                return null;
            }

            if (before is null)
            {
                // The entry is first, but it may have been deleted in the meantime. Only a linearizable read can confirm that it
                // still exists.
                var newest = await store.ReadAsync(token, resumesInline: true).AsTask().WaitAsync(token);
                return IsThere(newest, own) ? newest.Revision : null;
            }

            // The entry's own key is deleted when its lease ends. Watching only the previous key means that a deletion wakes a
            // single waiter.
            using var ownGone = Deletion(own);
            using var beforeGone = Deletion(before);
            var state = store.State;
            if (IsThere(state, own) && IsThere(state, before))
            {
                await Task.WhenAny(ownGone.Revision, beforeGone.Revision).WaitAsync(token);
            }
        }
    }

    private ChangeWait Deletion(Row row) => hub.Expect(WatchRange.Of(row.Key, default), WatcherFlags.NoPut);

    /// <summary>Removes the entry of a caller that has disconnected.</summary>
    private async Task TryLeaveAsync(QueueEntry entry)
    {
        try
        {
            await LeaveAsync(entry.Key, entry.Created, Caller.Node, CancellationToken.None);
        }
        catch (EtcdException)
        {
            // There is no quorum, or the node is shutting down. The entry disappears when its lease ends.
        }
    }

    private async Task<TxnReply> TxnAsync(
        Compare guard, Operation[] success, Operation[] failure, Caller caller, CallToken token)
    {
        var cost = success.OfType<Operation.Put>()
            .Sum(put => StoreQuota.PutOverhead + put.Put.Key.Length + put.Put.Value.Length);
        var txn = Command.NewTxn(new TxnRequest([guard], success, failure));
        var outcome = await store.ProposeAsync(txn, caller, cost, token);
        return outcome.ReplyOrThrow<TxnReply>();
    }
}
