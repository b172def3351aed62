using System;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Acquires a lock and holds it until Unlock-KvResource.</summary>
[Cmdlet(VerbsCommon.Lock, "KvResource", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Low)]
[OutputType(typeof(KvLock))]
public sealed class LockKvResourceCommand : LockCommandBase
{
    /// <summary>An existing lease for the lock, which this cmdlet does not renew. By default, a new lease that is renewed until
    /// the lock is released.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true)]
    [CheckedByCmdlet(typeof(long))]
    [ArgumentCompleter(typeof(KvLeaseCompleter))]
    public long LeaseId { get; set; }

    /// <summary>Keeps the lock for -TimeToLive, even if this process ends. Any process can extend or release
    /// it with this name, such as that of a pipeline run or a machine.</summary>
    [Parameter]
    public string? Owner { get; set; }

    /// <summary>Keeps the lock of -Owner until it is released, instead of for -TimeToLive.</summary>
    [Parameter]
    public SwitchParameter NoExpiry { get; set; }

    /// <summary>Fails with KvLeaseLost if -Owner no longer holds the lock, instead of acquiring it
    /// again.</summary>
    [Parameter]
    public SwitchParameter Resume { get; set; }

    private protected override void ProcessItem()
    {
        CheckArguments();
        if (!ShouldProcess($"lock '{Name}'", "Take"))
        {
            return;
        }

        Try(Name, () =>
        {
            var held = Owner is null && !Resume && !NoExpiry ? Take(LeaseId) : TakeForOwner();
            ClaimOwner.Monitor(held.Claim);
            WriteObject(held);
        });
    }

    private protected override void CheckArguments()
    {
        base.CheckArguments();
        CheckArgument(nameof(LeaseId), LeaseId != long.MinValue, "a lease, or its id");
        CheckArgument(
            nameof(Owner),
            Owner is { Length: > 0 and <= LockNote.LengthMax },
            $"a name of 1 to {LockNote.LengthMax} characters");
    }

    private KvLock TakeForOwner()
    {
        var expires = MyInvocation.BoundParameters.ContainsKey(nameof(TimeToLive));
        if (Owner is null || LeaseId != 0 || expires == NoExpiry.IsPresent)
        {
            throw KvValueException.Conflict(
                "A lock that outlives its process needs -Owner and either -TimeToLive or -NoExpiry, "
                + "and takes no -LeaseId.");
        }

        var owned = new OwnerLock(Used.Client.Queue(Name), Owner);
        var seconds = expires ? Durations.WholeSeconds(TimeToLive) : OwnerLock.NoExpirySeconds;
        int? limit = MyInvocation.BoundParameters.ContainsKey(nameof(MaxHolders)) ? MaxHolders : null;
        return new(Name, Resume
            ? Send((_, call) => owned.ResumeAsync(seconds, limit, Reason, call))
            : Acquire(Name, (run, call) => owned.AcquireAsync(CreateNote(), seconds, WaitTime, run, call)));
    }
}
