using System;
using System.Linq;
using System.Management.Automation;
using System.Threading;
using System.Threading.Tasks;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets that wait for a lock or an election. They use a lease of their own, which is revoked if the
/// wait is canceled, and wait without a time limit by default.</summary>
public abstract class QueueCommandBase : KvConnectedCommandBase
{
    private static readonly TimeSpan Patience = TimeSpan.FromDays(1);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(500);

    /// <summary>How long the lock or leadership remains if the session ends unexpectedly, as a time span, text like 5m, or
    /// seconds.</summary>
    [Parameter]
    [SecondsTransformation]
    [ValidateTimeToLive]
    public TimeSpan TimeToLive { get; set; } = TimeSpan.FromSeconds(60);

    /// <summary>Fails with KvBusyException instead of waiting for another client.</summary>
    [Parameter]
    public SwitchParameter NoWait { get; set; }

    private protected override bool IsPrecondition => true;

    /// <summary>The value of this client's key in the queue.</summary>
    private protected virtual byte[] QueuedValue => [];

    /// <summary>The time to live of the lease that this session renews.</summary>
    private protected virtual TimeSpan SessionLife => TimeToLive;

    private protected virtual int HoldersMax => 1;

    /// <summary>Runs an acquisition. Its failure ends the command, unless -ErrorAction says
    /// otherwise.</summary>
    private protected void Require(string name, Action acquire)
    {
        try
        {
            acquire();
        }
        catch (KvException failure) when (ToleratesErrors || (!IsPrecondition && MyInvocation.ExpectingInput))
        {
            Report(failure, name);
        }
        catch (KvException failure)
        {
            End(failure, name);
        }
    }

    /// <summary>Waits with a new lease, which the caller must keep alive. After a failure, it joins the queue again with another lease,
    /// because the abandoned request may still delete its key.</summary>
    private protected (T Won, LeaseKeeper Keeper) Acquire<T>(string name, Func<KvClient, long, KvCall, Task<T>> request, string late)
    {
        var deadline = new KvDeadline(GivenTimeout ?? Patience, Stop);
        // Without a time limit, a cluster that is unavailable from the start is an error.
        for (var mayRetry = GivenTimeout is not null; ; Pause(RetryPause))
        {
            LeaseKeeper? unused = null;
            try
            {
                var limit = deadline.Left < Used.OperationTimeout ? deadline.Left : Used.OperationTimeout;
                var keeper = unused = Send(
                    (client, call) => LeaseKeeper.GrantAsync(client, SessionLife, call), limit);
                mayRetry |= !NoWait;
                var won = Acquire(name, keeper.Lease.Id, request, late, deadline.Left, keeper);
                unused = null;
                return (won, keeper);
            }
            catch (KvException failure) when (mayRetry && failure is not KvBusyException
                && !Used.Client.IsClosed && deadline.Left > RetryPause + RetryPause
                && (failure is KvConnectionException or KvTimeoutException || unused is { IsLost: true }))
            {
                WriteVerbose($"The wait for '{Printable.Line(name)}' was interrupted; retrying: {(failure.InnerException as KvException ?? failure).Message}");
            }
            finally
            {
                unused?.End(WriteVerbose, Stop, isLate: true);
            }
        }
    }

    /// <summary>Waits with an existing lease.</summary>
    private protected T Acquire<T>(
        string name, long lease, Func<KvClient, long, KvCall, Task<T>> request, string late, TimeSpan? limit = null, LeaseKeeper? keeper = null)
    {
        Session.FlushWrites();
        // With a single holder, a refused attempt need not write anything.
        if (NoWait
            && HoldersMax == 1
            && Send((client, call) => client.TryEnterAsync(name, QueuedValue, lease, call)) is { } rivals)
        {
            rivals.RequireLimit(HoldersMax);
            throw new KvBusyException($"'{name}' is held by {rivals.DescribeHolders()}.")
            {
                Endpoint = Used.CurrentEndpoint,
            };
        }

        var time = NoWait ? GivenTimeout ?? Used.OperationTimeout : limit ?? GivenTimeout ?? Patience;
        var deadline = new KvDeadline(time, Stop);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(Stop);
        var call = new KvCall(time, end.Token);
        var waiting = request(Used.Client, lease, call);
        using var progress = new ProgressBar(this, $"Waiting for '{Printable.Line(name)}'", 0);
        KeyValue? previous = null;
        string? shown = null;
        try
        {
            var turns = 0;
            for (var pause = RetryPause; Task.WaitAny([waiting], pause) < 0; pause = CheckInterval)
            {
                var reading = Used.Client.FirstInQueueAsync(name, HoldersMax, new(CheckInterval, end.Token));
                var queue = Task.WaitAny(waiting, reading) == 1 ? Wait(reading) : null;
                var first = queue?.FirstOrDefault();
                if (first is { Lease: 0 } && first.CreateRevision != previous?.CreateRevision)
                {
                    WriteWarning($"'{name}' is waiting behind the key '{KvText.Decode(first.Key)}', which has no lease and never expires. Move that key, or use another name.");
                }

                // A frozen member would never add the key, or never report that it is this session's turn.
                turns = queue is not null && (first is null || first.Lease == lease) ? turns + 1 : 0;
                if (keeper is { IsLost: true } || turns > 1)
                {
                    throw new KvTimeoutException("The member stopped responding.");
                }

                if (RivalsIn(name, queue, lease) is { } holders && holders != shown)
                {
                    shown = holders;
                    progress.Show($"held by {holders}");
                    WriteInformation($"Waiting for '{Printable.Line(name)}', held by {holders}", []);
                }

                previous = first;
                WriteNotes(call);
            }

            return Wait(waiting);
        }
        catch (KvTimeoutException failure) when (failure is not KvBusyException)
        {
            if (deadline.Left < RetryPause && FindRivals(name, lease, shown) is { } holders)
            {
                throw new KvBusyException($"{late} It is held by {holders}.") { Endpoint = failure.Endpoint };
            }

            throw new KvTimeoutException($"{late} The cluster did not respond.", failure)
            {
                Code = failure.Code,
                Endpoint = failure.Endpoint,
            };
        }
        finally
        {
            end.Cancel();
            WriteNotes(call);
        }
    }

    private static string? RivalsIn(string name, KeyValue[]? oldest, long lease) =>
        oldest is { Length: > 0 } && oldest[0].Lease != lease
            ? new LockQueue(name, oldest).DescribeHolders()
            : null;

    /// <summary>Names the other clients that are first in the queue, or were at the last check. Returns null
    /// if there are none, or the cluster does not respond. The caller's time is up, so this gets only a part
    /// of a request's limit.</summary>
    private string? FindRivals(string name, long lease, string? previous)
    {
        var limit = TimeSpan.FromTicks(Used.OperationTimeout.Ticks / 5);
        return Send((client, call) => client.FirstInQueueAsync(name, HoldersMax, call), limit) is { } queue
            ? RivalsIn(name, queue, lease) ?? previous
            : null;
    }
}
