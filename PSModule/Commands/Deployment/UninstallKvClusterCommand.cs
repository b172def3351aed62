using System.Management.Automation;
using Kv.PowerShell.Remote;

namespace Kv.PowerShell.Commands;

/// <summary>Removes the services and programs of a cluster from its machines.</summary>
[Cmdlet(VerbsLifecycle.Uninstall, "KvCluster", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(void))]
public sealed class UninstallKvClusterCommand : MachineCommandBase
{
    /// <summary>Also deletes the data, the settings and the cluster key. Snapshots and backups are kept.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter RemoveData { get; set; }

    private protected override object? Run(Fleet fleet, Inspection inspection) =>
        Execute(fleet, RemovalPlan.Uninstall(inspection.OfFiles(), RemoveData))?.Cluster;
}
