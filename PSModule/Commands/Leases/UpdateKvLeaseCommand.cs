using System.Management.Automation;
using Kv.PowerShell.Calls;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Renews leases once. Use-KvLease renews a lease as long as a script runs.</summary>
[Cmdlet(VerbsData.Update, "KvLease", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Low)]
[OutputType(typeof(KvLease))]
public sealed class UpdateKvLeaseCommand : LeaseSelectionCommandBase
{
    /// <summary>Returns the renewed leases.</summary>
    [Parameter]
    public SwitchParameter PassThru { get; set; }

    private protected override void Change(long id)
    {
        if (!ShouldProcess(Target(id), "Renew"))
        {
            return;
        }

        var renewed = Send((client, call) => client.LeaseKeepAliveAsync(id, call));
        if (PassThru)
        {
            WriteObject(new KvLease(renewed));
        }
    }
}
