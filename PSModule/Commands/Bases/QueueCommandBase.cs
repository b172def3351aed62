using System;
using System.Management.Automation;
using System.Threading.Tasks;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets that wait for a lock or an election. They use a lease of their own, which is revoked if the
/// wait is canceled, and wait without a time limit by default.</summary>
public abstract class QueueCommandBase : KvConnectedCommandBase
{
    /// <summary>A waiter that has died does not wake the next one, and a waiter does not watch its own
    /// key.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(500);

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

    private protected override bool IsPrecondition => true;

    /// <summary>The time to live of the lease that this session renews.</summary>
    private protected virtual TimeSpan SessionLife => TimeToLive;

    /// <inheritdoc/>
    protected override void BeginProcessing()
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
            ValidateTimeToLiveAttribute.IsValid(TimeToLive),
            "a time above 0 and up to 9,000,000,000 seconds, such as 60 or 30m");
        base.BeginProcessing();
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

    /// <summary>Waits until this client holds a lock or leads an election. It keeps its place through
    /// failures, and joins the queue again only if an outage or a restore has ended its lease.</summary>
    /// <param name="name">The name of the lock or election.</param>
    /// <param name="value">The value of this client's key.</param>
    /// <param name="limit">The maximum number of holders; null for an election.</param>
    /// <param name="lease">The user's lease, or 0 for a new one that this session renews.</param>
    private protected Claim Acquire(string name, byte[] value, int? limit, long lease = 0)
    {
        var late = limit is null
            ? $"The election '{name}' was not won in time."
            : $"The lock '{name}' could not be acquired in time.";
        var deadline = new KvDeadline(GivenTimeout ?? TimeSpan.MaxValue, Stop);
        using var notice = new WaitNotice(this, name);
        LockTurn? turn = null;
        Claim? won = null;
        try
        {
            // Without a time limit, a cluster that is unavailable from the start is an error.
            for (var mayRetry = GivenTimeout is not null; ; Pause(RetryPause))
            {
                try
                {
                    var keeper = turn is not null || lease > 0 ? null : Send(
                        (client, call) => LeaseKeeper.GrantAsync(client, SessionLife, call),
                        Shorter(Used.OperationTimeout, deadline.Left));
                    turn ??= new LockTurn(Used.Client, name, value, limit, keeper?.Lease.Id ?? lease, keeper);
                    mayRetry |= !NoWait && keeper is not null;
                    return won = Await(turn, deadline, notice, late);
                }
                catch (KvException failure) when (IsTransient(failure, turn) && deadline.Left > RetryPause
                    && (mayRetry || (!NoWait && turn?.Queue is not null)))
                {
                    WriteVerbose($"The wait for '{Printable.Line(name)}' was interrupted; retrying: "
                        + failure.Message);
                    if (failure is KvNotFoundException || turn?.Keeper is { IsLost: true })
                    {
                        turn!.Leave(WriteVerbose, Stop);
                        turn = null;
                    }
                }
            }
        }
        catch (KvTimeoutException failure) when (failure is not KvBusyException)
        {
            throw new KvTimeoutException($"{late} The cluster did not respond.", failure)
            {
                Code = failure.Code,
                Endpoint = failure.Endpoint,
            };
        }
        finally
        {
            (won is null ? turn : null)?.Leave(WriteVerbose, Stop);
        }
    }

    private static TimeSpan Shorter(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private bool IsTransient(KvException failure, LockTurn? turn) => !Used.Client.IsClosed
        && failure.ErrorId != KvErrorId.LeaseLost
        && (failure is KvConnectionException or (KvTimeoutException and not KvBusyException)
            || (failure is KvNotFoundException && turn?.Keeper is not null));

    private Claim Await(LockTurn turn, KvDeadline deadline, WaitNotice notice, string late)
    {
        while (true)
        {
            // When the time is up, one brief read distinguishes a busy lock from an unavailable cluster.
            var brief = TimeSpan.FromTicks(turn.Queue is null ? 0 : Used.OperationTimeout.Ticks / 5);
            var time = Shorter(Used.OperationTimeout, deadline.Left > brief ? deadline.Left : brief);
            if (Send((_, call) => turn.AdvanceAsync(!NoWait, call), time) is { } claim)
            {
                return claim;
            }

            notice.Warn(turn.Queue!);
            if (NoWait || deadline.Left <= TimeSpan.Zero)
            {
                var text = Printable.Line((NoWait ? null : late + " ") + turn.Queue!.DescribeWait());
                throw new KvBusyException(text) { Endpoint = Used.CurrentEndpoint };
            }

            var call = new KvCall(Shorter(CheckInterval, deadline.Left), Stop);
            var watching = turn.WatchAsync(call);
            if (Task.WaitAny([watching], RetryPause) < 0)
            {
                notice.Show(turn.Queue!);
            }

            Wait(watching);
            WriteNotes(call);
        }
    }
}
