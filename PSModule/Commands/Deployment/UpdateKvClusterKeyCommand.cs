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
    [UnsetTransformation((KvKeyRotationStep)(-1))]
    [NotEmpty]
    public KvKeyRotationStep Until { get; set; } = KvKeyRotationStep.Drop;

    private protected override object? Run(Fleet fleet, Inspection inspection) =>
        Execute(fleet, KeyPlan.For(inspection.OfSettledMembers(), Until.ToString()))?.Cluster;
}
