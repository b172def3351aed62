using System.Management.Automation;
using Kv.PowerShell.Calls;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Commands;

/// <summary>Revokes leases and deletes the keys attached to them.</summary>
[Cmdlet(VerbsCommon.Remove, "KvLease", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium)]
[OutputType(typeof(void))]
public sealed class RemoveKvLeaseCommand : LeaseSelectionCommandBase
{
    private protected override void Change(long id)
    {
        if (ShouldProcess(Target(id), "Remove with the keys attached to it"))
        {
            Send((client, call) => client.LeaseRevokeAsync(id, call));
        }
    }
}
