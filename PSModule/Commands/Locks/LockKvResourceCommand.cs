using System.Management.Automation;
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
    [IdTransformation(IdTransformationAttribute.OfLease)]
    [ArgumentCompleter(typeof(KvLeaseCompleter))]
    public long LeaseId { get; set; }

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        if (!ShouldProcess($"lock '{Name}'", "Take"))
        {
            return;
        }

        Require(Name, () =>
        {
            var held = Take(LeaseId);
            ClaimOwner.Monitor(held.Claim);
            WriteObject(held);
        });
    }
}
