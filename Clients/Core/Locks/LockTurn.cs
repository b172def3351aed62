using Kv.Client.Core.Calls;
using Kv.Client.Core.Host;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Text;

namespace Kv.Client.Core.Locks;

/// <summary>One place in the queue of a lock or election. Each step can be repeated at any member, so the
/// place survives a failover. The server's Lock and Campaign calls use the same keys, but cannot be resumed:
/// an abandoned call may still delete the key.</summary>
/// <param name="value">The note of a lock, or the value of a candidate.</param>
internal sealed class LockTurn(LockQueue queue, byte[] value, long lease)
{
    /// <summary>With several holders, a waiter that has died does not wake the next one.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(5);

    /// <summary>Behind a proxy that buffers responses, a watch never opens.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private readonly byte[] _key = KeyBytes.Append(queue.Name, $"/{lease:x}");
    private readonly int? _statedLimit = LockNote.Parse(value)?.MaxHolders;
    private LockEntry? _previous;
    private long _lastQueued;

    /// <summary>The key; null until it is in the queue.</summary>
    public KeyValue? Own { get; private set; }

    /// <summary>The header of the last read.</summary>
    public ResponseHeader Header { get; private set; } = ResponseHeader.Empty;

    /// <summary>The keys that were ahead when the client last had to wait; null if it has not
    /// waited.</summary>
    public LockState? Ahead { get; private set; }

    public LockStep Step { get; private set; }

    private ClusterClient Client => queue.Client;

    private int Limit => _statedLimit ?? 1;

    /// <summary>Creates the key. The condition makes that safe to repeat.</summary>
    /// <param name="waits">If false, a client that cannot hold the lock alone writes nothing, so that it
    /// cannot make another attempt fail.</param>
    public async Task JoinAsync(bool waits, Call call)
    {
        // More keys than may hold the lock, because the first keys may state no limit.
        RequestOp[] reads =
            [new() { Range = new() { Key = _key } }, new() { Range = queue.Oldest(LockNote.HoldersMax) }];
        var condition = waits || Limit > 1
            ? Compare.CreatedAt(_key, 0)
            : new()
            {
                Target = CompareTarget.Lease,
                Key = queue.Range.Key,
                RangeEnd = queue.Range.RangeEnd,
                Lease = 0,
            };
        var put = new RequestOp { Put = new() { Key = _key, Value = value, Lease = lease } };
        var join = new TxnRequest { Compare = [condition], Success = [put, .. reads], Failure = reads };
        var (rows, header) = await queue.RunAsync(join, call).ConfigureAwait(false);
        Own = rows.Find(row => row.Key.SequenceEqual(_key));
        Take(rows, header);
        queue.RequireLimit(queue.StateOf(rows), _statedLimit);
    }

    /// <summary>Reads the oldest keys, this key and the one before it, all at one revision.</summary>
    public async Task ReadAsync(Call call)
    {
        // A blocking key stays in view until it is gone, even if it is far from the front.
        var oldest = Ahead?.Blockers.Count > 0 ? LockNote.HoldersMax : Limit;
        var front = queue.Oldest(oldest + 1) with { MaxCreateRevision = Own!.CreateRevision };
        var back = front with { SortOrder = SortOrder.Descend, Limit = 2 };
        var request = new TxnRequest { Success = [new() { Range = front }, new() { Range = back }] };
        var (rows, header) = await Client.PersistAsync(() => queue.RunAsync(request, call), call.Stop)
            .ConfigureAwait(false);
        Take(rows, header);
    }

    /// <summary>Waits until the queue may have moved.</summary>
    public async Task WatchAsync(Call call)
    {
        var (isMultiplexed, runtime, previous) = (Client.Options.IsMultiplexed, Client.Runtime, _previous!);
        var wakes = Step == LockStep.WatchDeletions
            ? [new(queue.Range)]
            : new List<Wake> { new(new() { Key = previous.Key }, OnPut: Limit > 1) };
        if (isMultiplexed)
        {
            // Otherwise each watch would need its own connection, so the periodic check covers these keys.
            var others = Ahead!.Blockers.Take(1).Except([previous]).Select(blocker => blocker.Key);
            wakes.AddRange(others.Append(_key).Select(key => new Wake(new() { Key = key })));
        }

        var limit = new Deadline(runtime, Limit > 1 || !isMultiplexed ? CheckInterval : Durations.Forever);
        using var watch = new QueueWatch(Client, wakes, Header, call);
        while (!await runtime.EndsWithinAsync(watch.Changed, watch.WasOpen
            ? limit.Left : PollInterval, call.Stop)
            .ConfigureAwait(false))
        {
            if (!watch.WasOpen)
            {
                await ReadAsync(call with { IsBackground = true }).ConfigureAwait(false);
            }

            if (limit.IsOver || _previous?.CreateRevision != previous.CreateRevision)
            {
                return;
            }
        }

        await watch.Changed.ConfigureAwait(false);
        Client.ObserverOf(call).QueueMoved();
    }

    /// <summary>With several holders, writing the key again wakes the next waiter.</summary>
    public async Task AnnounceAsync(Call call)
    {
        if (Limit == 1 || Step != LockStep.Hold)
        {
            return;
        }

        var put = new RequestOp { Put = new() { Key = _key, Value = Own!.Value, IgnoreLease = true } };
        var request =
            new TxnRequest { Compare = [Compare.CreatedAt(_key, Own.CreateRevision)], Success = [put] };
        var response = await Client.PersistAsync(
            () => Client.SendAsync(request, new(IsRepeatable: true), call), call.Stop).ConfigureAwait(false);
        if (response.Header.ClusterId != Header.ClusterId)
        {
            // In a restored cluster, the key may still be waiting.
            await ReadAsync(call).ConfigureAwait(false);
            await AnnounceAsync(call).ConfigureAwait(false);
            return;
        }

        (Step, Header) = (response.Succeeded ? Step : LockStep.Lost, response.Header);
    }

    /// <summary>Returns false if the cluster's history lacks the key, as after a restore.</summary>
    public async Task<bool> WasQueuedAsync(Call call)
    {
        try
        {
            var past = new RangeRequest { Key = _key, Revision = _lastQueued, CountOnly = true };
            var read = await Client.PersistAsync(() => Client.SendAsync(past, call), call.Stop)
                .ConfigureAwait(false);
            return read.Count > 0;
        }
        catch (Exception problem) when (problem.AsFailure()?.Code == RpcCode.OutOfRange)
        {
            return false;
        }
    }

    private void Take(List<KeyValue> rows, ResponseHeader header)
    {
        // Newer keys do not block this one.
        var state = queue.StateOf(rows.Where(row => Own is null || row.CreateRevision <= Own.CreateRevision));
        (Step, _previous) = state.StepOf(_key, Own?.CreateRevision ?? 0);
        Header = header;
        _lastQueued = Step == LockStep.Lost ? _lastQueued : header.Revision;
        Ahead = _previous is not null || Own is null ? state : Ahead;
    }
}
