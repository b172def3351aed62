using System;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Acquires a lock and holds it until Unlock-KvResource.</summary>
[Cmdlet(VerbsCommon.Lock, "KvResource", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Low)]
[OutputType(typeof(KvLock))]
public sealed class LockKvResourceCommand : LockCommandBase
{
    /// <summary>A pipeline that is canceled while it waits must not block others for its whole
    /// time.</summary>
    private static readonly TimeSpan WaitingLife = TimeSpan.FromSeconds(60);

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

    /// <summary>Fails with KvLeaseLost if -Owner no longer holds the lock, instead of acquiring it
    /// again.</summary>
    [Parameter]
    public SwitchParameter Resume { get; set; }

    private protected override TimeSpan SessionLife =>
        Owner is not null && TimeToLive > WaitingLife ? WaitingLife : TimeToLive;

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        CheckArguments();
        if (!ShouldProcess($"lock '{Name}'", "Take"))
        {
            return;
        }

        Require(Name, () =>
        {
            var held = Owner is null && !Resume ? Take(LeaseId) : TakeForOwner();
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
        if (Owner is null || LeaseId != 0 || !MyInvocation.BoundParameters.ContainsKey(nameof(TimeToLive)))
        {
            throw new KvValueException(
                KvErrorId.ParameterConflict,
                ErrorCategory.InvalidArgument,
                "A lock that outlives its process needs -Owner and -TimeToLive, and takes no -LeaseId.");
        }

        if (Extend() is { } resumed)
        {
            return resumed;
        }

        // Unless its key has moved to the owner's lease, it ends with this one.
        var waited = Resume ? null : Take(0, Owner);
        try
        {
            if (waited is not null && Extend() is { } held)
            {
                return held;
            }
        }
        finally
        {
            waited?.Claim.Release(WriteVerbose, Stop);
        }

        throw new KvValueException(
            KvErrorId.LeaseLost,
            ErrorCategory.ResourceUnavailable,
            $"'{Owner}' does not hold the lock '{Name}'. It may have expired or been released.");
    }

    /// <summary>Moves the owner's key to a new lease. Returns null if the owner is no holder.</summary>
    private KvLock? Extend()
    {
        var queue = Send((client, call) => client.ReadQueueAsync(Name, call));
        if (queue.OwnedBy(Owner!).Intersect(queue.Holders).FirstOrDefault() is not { } own)
        {
            return null;
        }

        if (!Resume || MyInvocation.BoundParameters.ContainsKey(nameof(MaxHolders)))
        {
            queue.RequireLimit(MaxHolders);
        }

        var note = own.Note!;
        note.Reason = Reason ?? note.Reason;
        var lease = Send((client, call) => client.LeaseGrantAsync(TimeToLive, 0, call)).Id;
        var put = new RequestOp { Put = new() { Key = own.Key, Value = note.ToBytes(), Lease = lease } };
        var moved = Send((client, call) => client.IfQueuedAsync(own, put, call));
        var revision = moved.Header?.Revision ?? 0;
        var entry = new LockEntry(own.Key, put.Put.Value, lease, own.CreateRevision, revision);
        if (!moved.Succeeded)
        {
            return null;
        }

        Send((client, call) => client.RenewReceiptAsync(Name, Owner!, TimeToLive, call));
        return new KvLock(Name, new Claim(Used.Client, entry, revision, null));
    }
}
