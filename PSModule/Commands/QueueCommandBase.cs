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
                var keeper = unused = Send((client, call) => LeaseKeeper.GrantAsync(client, TimeToLive, call), limit);
                mayRetry = true;
                var won = Acquire(name, keeper.Lease.Id, request, late, deadline.Left, keeper);
                unused = null;
                return (won, keeper);
            }
            catch (KvException failure) when (mayRetry && !Used.Client.IsClosed && deadline.Left > RetryPause + RetryPause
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
        using var end = CancellationTokenSource.CreateLinkedTokenSource(Stop);
        var call = new KvCall(limit ?? GivenTimeout ?? Patience, end.Token);
        var waiting = request(Used.Client, lease, call);
        try
        {
            KeyValue? previous = null;
            var turns = 0;
            for (var pause = RetryPause; Task.WaitAny([waiting], pause) < 0; pause = CheckInterval)
            {
                var reading = Used.Client.FirstInQueueAsync(name, new KvCall(CheckInterval, end.Token));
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

                previous = first;
            }

            return Wait(waiting);
        }
        catch (KvTimeoutException failure)
        {
            throw new KvTimeoutException(late, failure) { Code = failure.Code, Endpoint = failure.Endpoint };
        }
        finally
        {
            end.Cancel();
            WriteNotes(call);
        }
    }
}
