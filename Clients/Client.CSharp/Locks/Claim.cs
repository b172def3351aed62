using Google.Protobuf;
using Grpc.Core;
using Kv.Client.Transport;
using Kv.Node.Protos;

namespace Kv.Client;

/// <summary>A key in the queue of a lock or election. <see cref="LockState"/> decides when it
/// holds the lock.</summary>
/// <remarks>The server's Lock and Campaign calls use the same keys, but cannot be resumed after a lost
/// connection: the abandoned call may still delete the key.</remarks>
internal sealed class Claim(Connection connection, LeaseKeeper lease, ByteString name)
{
    public const string Deleted = "the key of its lock was deleted";

    /// <summary>With several holders, a waiter that has died does not wake the next one.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(5);

    private int _limit = 1;

    public ByteString Name => name;

    public ByteString Key { get; } = Ranges.Append(name, $"/{lease.Id:x}");

    public long Created { get; private set; }

    /// <summary>The queue when the claim last had to wait; null if it has not waited.</summary>
    public LockState? LastWait { get; private set; }

    /// <summary>Whether the key was deleted while the claim waited and its lease was alive.</summary>
    public bool WasReleased { get; private set; }

    /// <summary>Returns whether a read of the key shows this claim. A key that was created again has another
    /// place in the queue, and a key that was written without its lease has none.</summary>
    public bool IsIn(RangeResponse read) =>
        read.Kvs is [var row] && row.CreateRevision == Created && LockState.IsQueued(row.Lease);

    /// <summary>Joins the queue, and waits until the claim holds the lock.</summary>
    /// <param name="patience">Cancels only the wait for other claims, so a free lock is acquired in any
    /// case.</param>
    /// <returns>The key, read at a revision at which it is the holder; null if the claim was lost.</returns>
    public async Task<RangeResponse?> AcquireAsync(
        ByteString value, CancellationToken stop, CancellationToken patience = default)
    {
        if (connection.Settings.Identity?.Account is { } account)
        {
            value = ByteString.CopyFrom(LockNote.WithPrincipal(value.ToByteArray(), account.Principal));
        }

        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop, lease.Ended);
        using var wait = CancellationTokenSource.CreateLinkedTokenSource(end.Token, patience);
        try
        {
            var held = await QueueAsync(value, end.Token, wait.Token).ConfigureAwait(false);
            var isAlive = !lease.Lost.IsCancellationRequested;
            WasReleased = held is null && isAlive;
            return isAlive ? held : null;
        }
        catch (Exception problem)
            when (problem is OperationCanceledException or KvException { StatusCode: StatusCode.NotFound })
        {
            stop.ThrowIfCancellationRequested();
            return null;
        }
        finally
        {
            connection.Blockers.EndWait(this);
        }
    }

    /// <summary>Updates <see cref="LastWait"/> after a wait has ended, because a waiter does not notice when
    /// the holder changes farther ahead. Keeps the old state if the cluster does not respond in
    /// time.</summary>
    public async Task RefreshWaitAsync(TimeSpan time)
    {
        if (LastWait is not { } old)
        {
            return;
        }

        using var limit = new CancellationTokenSource(time);
        try
        {
            var oldest = old.Blockers.Count > 0 ? LockNote.HoldersMax : _limit;
            var read = await ReadAheadAsync(oldest + 1, limit.Token).ConfigureAwait(false);
            var state = StateOf(read);
            LastWait = state.StepOf(Key.ToByteArray(), Created).Previous is null ? old : state;
        }
        catch (Exception problem) when (problem is OperationCanceledException or KvException
            or ObjectDisposedException)
        {
            // The state is needed only for a message.
        }
    }

    /// <summary>Waits until the key is deleted or the lease may have expired.</summary>
    /// <exception cref="KvException">The server denies access to the key, so a loss would go
    /// unnoticed.</exception>
    public async Task WhenLostAsync(CancellationToken stop)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop, lease.Ended);
        try
        {
            while (await ReadOwnAsync(end.Token).ConfigureAwait(false) is { } own)
            {
                await WatchAsync([new(Key, OnPut: true)], own.Header, end.Token).ConfigureAwait(false);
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

    private static IEnumerable<KeyValue> RowsOf(TxnResponse response) =>
        response.Responses.SelectMany(one => one.ResponseRange?.Kvs ?? []);

    /// <summary>Newer keys do not block this claim.</summary>
    private LockState StateOf(TxnResponse read) =>
        LockQueue.StateOf(name, RowsOf(read).Where(row => row.CreateRevision <= Created));

    /// <summary>Returns the key once it holds the lock, or null if the key was deleted.</summary>
    private async Task<RangeResponse?> QueueAsync(
        ByteString value, CancellationToken stop, CancellationToken patience)
    {
        var stated = LockNote.Parse(value.ToByteArray())?.MaxHolders;
        var limit = _limit = stated ?? 1;
        var read = await JoinAsync(value, stop).ConfigureAwait(false);
        var state = LockQueue.StateOf(name, RowsOf(read));
        LockQueue.RequireLimit(name, state, stated);
        if (state.StepOf(Key.ToByteArray(), Created).Step == LockStep.Hold)
        {
            return Own(read);
        }

        while (true)
        {
            // A blocking key stays in view until it is gone, even if it is far from the front.
            var oldest = state.Blockers.Count > 0 ? LockNote.HoldersMax : limit;
            read = await ReadAheadAsync(oldest + 1, stop).ConfigureAwait(false);
            state = StateOf(read);
            var (step, previous) = state.StepOf(Key.ToByteArray(), Created);
            if (previous is null)
            {
                return step == LockStep.Lost ? null
                    : limit > 1 ? await AnnounceAsync(Own(read).Kvs[0], stop).ConfigureAwait(false)
                    : Own(read);
            }

            LastWait = state;
            List<Wake> wakes = step == LockStep.WatchDeletions
                ? [new(Ranges.Append(name, "/"), Ranges.Append(name, "0"))]
                : [new(ByteString.CopyFrom(previous.Key), OnPut: limit > 1), new(Key)];
            if (state.Blockers is [var blocker, ..])
            {
                connection.Blockers.NoteWait(this, state, blocker);
                wakes.Add(new(ByteString.CopyFrom(blocker.Key)));
            }
            else
            {
                connection.Blockers.EndWait(this);
            }

            await WatchAsync(wakes.Distinct(), read.Header, patience, limit > 1 ? CheckInterval : null)
                .ConfigureAwait(false);
        }
    }

    /// <summary>The condition makes the write safe to repeat.</summary>
    private async Task<TxnResponse> JoinAsync(ByteString value, CancellationToken stop)
    {
        // More keys than may hold the lock, because the first keys may state no limit.
        RequestOp[] reads =
        [
            new() { RequestRange = new() { Key = Key } },
            new() { RequestRange = LockQueue.Oldest(name, LockNote.HoldersMax) },
        ];
        var put = new RequestOp { RequestPut = new() { Key = Key, Value = value, Lease = lease.Id } };
        var request = LockQueue.IfQueued(Key, 0, [put, .. reads]);
        request.Failure.Add(reads);
        var response = await RunAsync(request, stop).ConfigureAwait(false);
        Created = Own(response).Kvs[0].CreateRevision;
        return response;
    }

    /// <summary>Reads the oldest keys, this key and the one before it, all at one revision.</summary>
    private Task<TxnResponse> ReadAheadAsync(int oldest, CancellationToken stop)
    {
        var (front, back) = (LockQueue.Oldest(name, oldest), LockQueue.Oldest(name, 2));
        (front.MaxCreateRevision, back.MaxCreateRevision) = (Created, Created);
        back.SortOrder = RangeRequest.Types.SortOrder.Descend;
        RequestOp[] reads = [new() { RequestRange = front }, new() { RequestRange = back }];
        return RunAsync(new TxnRequest { Success = { reads } }, stop);
    }

    /// <summary>Writes the key again, which wakes the next waiter. Returns null if the key is gone.</summary>
    private async Task<RangeResponse?> AnnounceAsync(KeyValue own, CancellationToken stop)
    {
        var request = LockQueue.IfQueued(
            Key,
            Created,
            new() { RequestPut = new() { Key = Key, Value = own.Value, IgnoreLease = true } },
            new() { RequestRange = new() { Key = Key } });
        var response = await RunAsync(request, stop).ConfigureAwait(false);
        return response.Succeeded ? Own(response) : null;
    }

    private RangeResponse Own(TxnResponse response) => new()
    {
        Header = response.Header,
        Kvs = { RowsOf(response).First(row => row.Key == Key) },
        Count = 1,
    };

    private Task<TxnResponse> RunAsync(TxnRequest request, CancellationToken stop)
    {
        return connection.PersistAsync(() => LockQueue.RepeatAsync(AttemptAsync), stop);

        async Task<TxnResponse> AttemptAsync()
        {
            var response = await connection.ReadAsync(Rpc.Txn, request, stop: stop).ConfigureAwait(false);
            var reads = response.Responses.Select(one => one.ResponseRange).OfType<RangeResponse>();
            await LockQueue.CompleteAsync(connection, name, reads, response.Header.Revision, stop)
                .ConfigureAwait(false);
            return response;
        }
    }

    /// <summary>Returns null if the key was deleted.</summary>
    private async Task<RangeResponse?> ReadOwnAsync(CancellationToken stop)
    {
        var own = await ReadAsync(new RangeRequest { Key = Key }, stop).ConfigureAwait(false);
        return IsIn(own) ? own : null;
    }

    private Task<RangeResponse> ReadAsync(RangeRequest request, CancellationToken stop) =>
        connection.PersistAsync(() => connection.ReadAsync(Rpc.Range, request, stop: stop), stop);

    /// <summary>Waits until one of the changes may have happened after a read, or the time is over.</summary>
    private async Task WatchAsync(
        IEnumerable<Wake> wakes, ResponseHeader read, CancellationToken stop, TimeSpan? time = null)
    {
        using var done = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var timer = Task.Delay(time ?? Timeout.InfiniteTimeSpan, connection.Time, done.Token);
        var first = await Task.WhenAny(wakes.Select(WhenAsync).Append(timer)).ConfigureAwait(false);
        await done.CancelAsync().ConfigureAwait(false);
        await first.ConfigureAwait(false);

        Task WhenAsync(Wake wake)
        {
            var request = new WatchCreateRequest { Key = wake.Key, RangeEnd = wake.End ?? ByteString.Empty };
            return Leaders.ChangesAsync(connection, request, read, new(), done.Token)
                .AnyAsync(one => wake.IsCausedBy(one.Change), done.Token)
                .AsTask().Observed();
        }
    }

    /// <summary>A key or range whose deletions end a wait.</summary>
    private sealed record Wake(ByteString Key, ByteString? End = null, bool OnPut = false)
    {
        /// <summary>A key also leaves the queue when it loses its lease. In a range, such a write is
        /// usually data, so the periodic check finds it instead.</summary>
        public bool IsCausedBy(Event change) => OnPut
            || change.Type == Event.Types.EventType.Delete
            || (End is null && !LockState.IsQueued(change.Kv.Lease));
    }
}
