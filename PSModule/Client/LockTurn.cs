using System;
using System.Linq;
using System.Management.Automation;
using System.Threading;
using System.Threading.Tasks;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Client;

/// <summary>A place in the queue of a lock or election. Each step can be repeated at any member, so the place
/// survives a failover. The server's Lock and Campaign calls delete the key if the connection ends.</summary>
/// <param name="client">The connection.</param>
/// <param name="name">The name of the lock or election.</param>
/// <param name="value">The note of a lock, or the value of a candidate.</param>
/// <param name="limit">The maximum number of holders; null for an election.</param>
/// <param name="lease">The lease of the key.</param>
/// <param name="keeper">Renews the lease; null if the user does.</param>
internal sealed class LockTurn(
    KvClient client, string name, byte[] value, int? limit, long lease, LeaseKeeper? keeper)
{
    private static readonly TimeSpan LeaveLimit = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private readonly byte[] _key = KvText.Encode($"{name}/{lease:x}");
    private LockEntry? _own;
    private (LockStep Step, LockEntry? Previous) _next;
    private long _revision;
    private bool _hasWaited;

    public LeaseKeeper? Keeper => keeper;

    /// <summary>The result of the last read; null before the first one.</summary>
    public LockState? Queue { get; private set; }

    /// <summary>Joins the queue or reads it again. Returns null while other keys are ahead.</summary>
    /// <exception cref="KvException">The place is lost, or a request has failed.</exception>
    public async Task<Claim?> AdvanceAsync(bool waits, KvCall call)
    {
        var (joins, before) = (_own is null, _revision);
        (Queue, _revision) = await (joins ? JoinAsync(waits, call) : ReadAsync(call)).ConfigureAwait(false);
        _own ??= Queue.Entries.FirstOrDefault(entry => entry.Key.SequenceEqual(_key));
        _next = Queue.StepOf(_key, _own?.CreateRevision ?? 0);
        _hasWaited |= _next.Previous is not null;
        if (joins && limit is { } stated)
        {
            Queue.RequireLimit(stated);
        }

        var isHeld = _next.Step == LockStep.Hold && await AnnounceAsync(call).ConfigureAwait(false);
        var isRefused = _own is null && !waits;
        if ((isHeld || isRefused || _next.Previous is not null) && keeper is not { IsLost: true })
        {
            return isHeld ? new Claim(client, _own!, _revision, keeper) : null;
        }

        if (keeper is { IsLost: false })
        {
            // The renewal shows whether the lease has ended together with the key.
            await keeper.ExistsAsync(call).ConfigureAwait(false);
        }

        // A client that revokes the lease means to end the wait. After other causes, the caller joins again.
        if (keeper is { IsLost: true }
            && !(keeper.WasRevoked && await WasQueuedAsync(before, call).ConfigureAwait(false)))
        {
            throw new KvTimeoutException("The lease has expired, or the cluster was restored without it.");
        }

        throw new KvValueException(
            KvErrorId.LeaseLost,
            ErrorCategory.ResourceUnavailable,
            $"The place in the queue of '{name}' was released, or its lease has ended.");
    }

    /// <summary>Waits until the queue may have moved, for at most the call's time limit.</summary>
    public async Task WatchAsync(KvCall call)
    {
        var all = KeyRange.Prefix(name + "/");
        WatchCreateRequest request = _next.Step == LockStep.WatchDeletions
            ? new() { Key = all.Start, RangeEnd = all.End, Filters = ["NOPUT"] }
            : new() { Key = _next.Previous!.Key };
        request.StartRevision = _revision + 1;
        using var end = new KvDeadline(call.Timeout, call.Stop).Slice(1);
        var source = new WatchSource(client, request, reconnectLimit: null);
        var watching = source.RunAsync(new Waker(end, call), end.Token);
        try
        {
            while (await Task.WhenAny(watching, Task.Delay(PollInterval)).ConfigureAwait(false) != watching)
            {
                // Behind a proxy that buffers responses, a watch never opens.
                if (client.IsClosed || keeper is { IsLost: true }
                    || (!source.WasOpen && !await IsWaitingAsync(end.Token).ConfigureAwait(false)))
                {
                    end.Cancel();
                }
            }

            await watching.ConfigureAwait(false);
        }
        catch (Exception problem) when (!call.Stop.IsCancellationRequested
            && problem is OperationCanceledException or KvRevisionException)
        {
            // The next read shows what has changed, also after a compaction or a restore.
        }
        finally
        {
            end.Cancel();
        }
    }

    /// <summary>Gives up the place. In an outage, the key stays for as long as the user's lease.</summary>
    public void Leave(Action<string> note, CancellationToken stop)
    {
        keeper?.End(note, stop, isLate: true);
        if (keeper is null && _hasWaited)
        {
            var call = new KvCall(LeaveLimit, CancellationToken.None);
            Task.WaitAny([client.LeaveQueueAsync(_own!, call)], call.Stop);
        }
    }

    private Task<(LockState Queue, long Revision)> JoinAsync(bool waits, KvCall call)
    {
        // More than the holders, because the keys of other clients may come first, and state no limit.
        var oldest = QueueCalls.Oldest(name, LockNote.HoldersMax);
        RequestOp[] reads = [new() { Range = new() { Key = _key } }, new() { Range = oldest }];

        // A refused attempt at a single holder writes nothing, so that it cannot make another one fail.
        Compare condition = waits || limit > 1
            ? new() { Target = "CREATE", Key = _key, CreateRevision = 0 }
            : new() { Target = "LEASE", Key = oldest.Key, RangeEnd = oldest.RangeEnd, Lease = 0 };
        var join = new TxnRequest
        {
            Compare = [condition],
            Success = [new() { Put = new() { Key = _key, Value = value, Lease = lease } }, .. reads],
            Failure = reads,
        };
        return client.ReadPartsAsync(name, () => client.TxnAsync(join, call), call);
    }

    private async Task<(LockState Queue, long Revision)> ReadAsync(KvCall call)
    {
        var (oldest, newest) = (QueueCalls.Oldest(name, (limit ?? 1) + 1), QueueCalls.Oldest(name, 2));
        newest.SortOrder = "DESCEND";
        oldest.MaxCreateRevision = newest.MaxCreateRevision = _own!.CreateRevision;
        RequestOp[] reads = [new() { Range = oldest }, new() { Range = newest }];
        var (queue, revision) =
            await client.ReadPartsAsync(name, () => client.ReadTxnAsync(reads, call), call)
                .ConfigureAwait(false);

        // Newer keys do not block this one.
        var ahead = queue.Entries.Where(entry => entry.CreateRevision <= _own.CreateRevision);
        return (new(KvText.Encode(name), ahead), revision);
    }

    private async Task<bool> IsWaitingAsync(CancellationToken stop)
    {
        var read = await ReadAsync(new KvCall(client.Options.OperationTimeout, stop)).ConfigureAwait(false);
        return read.Queue.StepOf(_key, _own!.CreateRevision).Previous is not null;
    }

    /// <summary>Returns false if the cluster's history lacks the key, as after a restore.</summary>
    private async Task<bool> WasQueuedAsync(long revision, KvCall call)
    {
        try
        {
            var past = new RangeRequest { Key = _key, Revision = revision, CountOnly = true };
            return (await client.RangeAsync(past, call).ConfigureAwait(false)).Count > 0;
        }
        catch (KvRevisionException)
        {
            return false;
        }
    }

    /// <summary>With several holders, writing the key again wakes the next waiter. Returns false if the key
    /// is gone.</summary>
    private async Task<bool> AnnounceAsync(KvCall call)
    {
        var put = new RequestOp { Put = new() { Key = _key, Value = _own!.Value, IgnoreLease = true } };
        return !(_hasWaited && limit > 1)
            || (await client.IfQueuedAsync(_own, put, call).ConfigureAwait(false)).Succeeded;
    }

    private sealed class Waker(CancellationTokenSource end, KvCall call) : IWatchSink
    {
        public void Change(WatchEvent change)
        {
            call.Verbose("The queue has moved.");
            end.Cancel();
        }

        public void Verbose(string text) => call.Verbose(text);

        public void Warn(string text) => call.Verbose(text);
    }
}
