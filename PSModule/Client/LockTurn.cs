using System;
using System.Linq;
using System.Management.Automation;
using System.Threading;
using System.Threading.Tasks;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Client;

/// <summary>Acquires a lock. The server's lock service waits for a single holder. With several,
/// the first waiter watches the holders, and every other one only the key before its own.</summary>
internal sealed class LockTurn(KvClient client, string name, byte[] note, int limit)
{
    /// <summary>A client that has died does not wake the next one.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(500);

    /// <summary>The key, if the last attempt has created it.</summary>
    public KeyValue? Created { get; private set; }

    public async Task<LockKey> AcquireAsync(long lease, bool waits, KvCall call)
    {
        var deadline = new KvDeadline(call.Timeout, call.Stop);
        var key = KvText.Encode($"{name}/{lease:x}");
        RequestOp[] reads =
        [
            new() { Range = new() { Key = key } },
            // More than the holders, because the keys of other clients may come first, and state no limit.
            new() { Range = LockQueue.Oldest(name, LockNote.HoldersMax) },
        ];
        var join = new TxnRequest
        {
            Compare = [new() { Target = "CREATE", Key = key, CreateRevision = 0 }],
            Success = [new() { Put = new() { Key = key, Value = note, Lease = lease } }, .. reads],
            Failure = reads,
        };
        var joined = await client.TxnAsync(join, Request(call, deadline)).ConfigureAwait(false);
        var own = joined.Responses[joined.Succeeded ? 1 : 0].Range!.Kvs[0];
        Created = joined.Succeeded ? own : null;
        var queue = new LockQueue(name, joined.Responses.Last().Range!.Kvs);
        queue.RequireLimit(limit);
        if (queue.Holders.Any(row => row.Key.SequenceEqual(key)))
        {
            return new LockKey { Key = key, Header = joined.Header };
        }

        if (!waits)
        {
            throw new KvBusyException($"'{name}' is held by {queue.DescribeHolders()}.");
        }

        return limit == 1
            ? await client.LockAsync(name, lease, call.Within(deadline.Left)).ConfigureAwait(false)
            : await WaitAsync(own, deadline, call).ConfigureAwait(false);
    }

    private static TimeSpan Shorter(TimeSpan time, KvDeadline deadline) =>
        TimeSpan.FromTicks(Math.Max(0, Math.Min(time.Ticks, deadline.Left.Ticks)));

    private KvCall Request(KvCall call, KvDeadline deadline) =>
        call.Within(Shorter(client.Options.OperationTimeout, deadline));

    private async Task<LockKey> WaitAsync(KeyValue own, KvDeadline deadline, KvCall call)
    {
        // One more key than the holders and this one shows whether the previous key waits.
        var ahead = LockQueue.Oldest(name, limit + 2);
        (ahead.SortOrder, ahead.MaxCreateRevision) = ("DESCEND", own.CreateRevision);
        while (deadline.Left > TimeSpan.Zero)
        {
            try
            {
                var read = await client.RangeAsync(ahead, Request(call, deadline)).ConfigureAwait(false);
                var queue = new LockQueue(name, read.Kvs);
                var waiters = queue.Rows.Length - queue.Holders.Length;
                if (waiters == 0 || read.Kvs[0].CreateRevision != own.CreateRevision)
                {
                    return await AnnounceAsync(own, Request(call, deadline)).ConfigureAwait(false);
                }

                WatchCreateRequest watch = waiters == 1
                    ? new() { Key = ahead.Key, RangeEnd = ahead.RangeEnd, Filters = ["NOPUT"] }
                    : new() { Key = read.Kvs[1].Key };
                watch.StartRevision = read.Header!.Revision + 1;
                await WatchAsync(watch, Shorter(CheckInterval, deadline), call).ConfigureAwait(false);
            }
            catch (KvException failure) when (!client.IsClosed
                && failure is KvConnectionException or KvTimeoutException or KvRevisionException)
            {
                await Task.Delay(Shorter(RetryPause, deadline), call.Stop).ConfigureAwait(false);
            }
        }

        throw new KvTimeoutException("The time limit was reached.");
    }

    /// <summary>Writes the key again, which wakes the next client. Fails if the key is gone.</summary>
    private async Task<LockKey> AnnounceAsync(KeyValue own, KvCall call)
    {
        var put = new RequestOp { Put = new() { Key = own.Key, Value = own.Value, IgnoreLease = true } };
        var written = await client.IfQueuedAsync(own, put, call).ConfigureAwait(false);
        if (!written.Succeeded)
        {
            throw new KvValueException(
                KvErrorId.LeaseLost,
                ErrorCategory.ResourceUnavailable,
                $"The place in the queue of '{name}' was released, or its lease has ended.");
        }

        return new LockKey { Key = own.Key, Header = written.Header };
    }

    private async Task WatchAsync(WatchCreateRequest request, TimeSpan time, KvCall call)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(call.Stop);
        end.CancelAfter(time);
        try
        {
            var source = new WatchSource(client, request, reconnectLimit: null);
            await source.RunAsync(new Waker(end, call), end.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!call.Stop.IsCancellationRequested)
        {
            // The caller reads the queue again.
        }
    }

    private sealed class Waker(CancellationTokenSource end, KvCall call) : IWatchSink
    {
        public void Change(WatchEvent change)
        {
            call.Verbose("The queue of the lock has moved.");
            end.Cancel();
        }

        public void Verbose(string text) => call.Verbose(text);

        public void Warn(string text) => call.Verbose(text);
    }
}
