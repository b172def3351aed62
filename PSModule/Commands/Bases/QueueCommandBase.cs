using System;
using System.Management.Automation;
using System.Threading.Tasks;
using Kv.PowerShell.Calls;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets that wait for a lock or an election. They use a lease of their own, which is revoked if the
/// wait is canceled, and wait without a time limit by default.</summary>
public abstract class QueueCommandBase : KvConnectedCommandBase
{
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>How long the lock or leadership remains if the session ends unexpectedly, as a time span, text like 5m, or
    /// seconds.</summary>
    [Parameter]
    [CheckedByCmdlet(typeof(TimeSpan))]
    public TimeSpan TimeToLive { get; set; } = TimeSpan.FromSeconds(60);

    /// <summary>Fails with KvBusyException instead of waiting for another client.</summary>
    [Parameter]
    public SwitchParameter NoWait { get; set; }

    /// <summary>The connection to use, or the name of its cluster. By default, that of the
    /// runspace.</summary>
    [Parameter]
    [CheckedByCmdlet(typeof(KvConnection))]
    public override KvConnection? Connection { get; set; }

    /// <summary>How long to wait for other clients and for the cluster, in seconds. By default, there is no
    /// limit.</summary>
    [Parameter]
    [CheckedByCmdlet(typeof(int), IsDuration = true)]
    public override int TimeoutSec { get; set; }

    /// <summary>How long to wait behind other clients.</summary>
    private protected TimeSpan WaitTime => NoWait ? TimeSpan.Zero : GivenTimeout ?? Durations.Forever;

    private protected override void BeginCommand()
    {
        CheckArgument(
            nameof(Connection),
            Connection is not null,
            "an open connection, or the name of exactly one connected cluster");
        CheckArgument(
            nameof(TimeoutSec),
            TimeoutSec is > 0 and <= Duration.WaitSecondsMax,
            "a time from one second to 24 days, such as 30 or 5m");
        CheckArgument(
            nameof(TimeToLive),
            TimeToLiveAttribute.IsValid(TimeToLive),
            "a time above 0 and up to 9,000,000,000 seconds, such as 60 or 30m");
        base.BeginCommand();
    }

    /// <summary>Ends the command and the script if an argument was given and is invalid.</summary>
    private protected void CheckArgument(string parameter, bool isValid, string expected)
    {
        if (!isValid && MyInvocation.BoundParameters.ContainsKey(parameter))
        {
            var message = $"The argument of -{parameter} is empty or invalid. It must be {expected}.";
            End(KvValueException.InvalidArgument(message), null);
        }
    }

    /// <summary>Waits until this client holds a lock or leads an election.</summary>
    /// <param name="value">The value of this client's key.</param>
    /// <param name="lease">The user's lease, or 0 for a new one that this session renews.</param>
    private protected Claim Acquire(string name, byte[] value, bool isElection, long lease = 0)
    {
        KvValue.RequirePlain(KvText.Encode(name), value);
        var wait = new LockWait(Used.Client.Queue(name), value, Durations.WholeSeconds(TimeToLive), WaitTime)
        {
            IsElection = isElection,
            Rejoins = Rejoin.UnlessReleased,
            Lease = lease,
        };
        return Acquire(name, async (run, _) => await run(wait).ConfigureAwait(false) ?? throw wait.Busy());
    }

    /// <summary>Runs an acquisition, and shows what it waits for.</summary>
    /// <param name="acquire">Gets the function that runs its wait.</param>
    private protected Claim Acquire(
        string name, Func<Func<LockWait, Task<Claim?>>, Call, Task<Claim>> acquire)
    {
        Session.FlushWrites();
        using var end = new Scope(Stop);
        using var notice = new WaitNotice(this, name);
        var call = new KvCall(Used.OperationTimeout, end.Token);
        LockWait? running = null;
        var acquiring = acquire(wait => (running = wait).RunAsync(call), call);
        Claim? won = null;
        try
        {
            while (Task.WaitAny([acquiring], ProgressInterval) < 0)
            {
                WriteNotes(call);
                if (running?.Ahead is { } queue)
                {
                    notice.Show(queue);
                }
            }

            WriteNotes(call);
            return won = Wait(acquiring);
        }
        catch (KvTimeoutException failure) when (failure is not KvBusyException && running is not null)
        {
            throw new KvTimeoutException($"{running.Late} The cluster did not respond.", failure)
            {
                Code = failure.Code,
                Endpoint = failure.Endpoint,
            };
        }
        finally
        {
            // Writing a message may have stopped the command, just as the lock became free.
            end.Cancel();
            if (won is null && Task.WaitAny(acquiring) == 0 && acquiring.HasSucceeded())
            {
                acquiring.Result.Release(static _ => { }, Stop);
            }
        }
    }
}
