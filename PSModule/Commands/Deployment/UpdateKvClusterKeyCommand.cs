using System.Management.Automation;
using Kv.PowerShell.Model;
using Kv.PowerShell.Remote;

namespace Kv.PowerShell.Commands;

/// <summary>Rotates the cluster key without a restart.</summary>
[Cmdlet(VerbsData.Update, "KvClusterKey", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(KvCluster))]
public sealed class UpdateKvClusterKeyCommand : MachineCommandBase
{
    /// <summary>The last step to run. After Add, give the clients the new authority. After Swap, issue new client certificates. Drop, the
    /// default, ends the trust in the old key.</summary>
    [Parameter]
    [ValidateSet("Add", "Swap", "Drop")]
    public string Until { get; set; } = "Drop";

    private protected override object? Run(Fleet fleet, Inspection inspection) =>
        Execute(fleet, KeyPlan.For(inspection.OfSettledMembers(), Until))?.Cluster;
}
