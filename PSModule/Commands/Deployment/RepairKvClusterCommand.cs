using System.Management.Automation;
using Kv.PowerShell.Model;
using Kv.PowerShell.Remote;

namespace Kv.PowerShell.Commands;

/// <summary>Recovers a cluster that has lost its majority, from the newest survivor or backup.</summary>
[Cmdlet(VerbsDiagnostic.Repair, "KvCluster", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(KvCluster))]
public sealed class RepairKvClusterCommand : RecoveryCommandBase
{
    /// <summary>Continues even if a majority of the members has data, for example because some of it is damaged.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter Force { get; set; }

    /// <summary>The destination for the backup of the recovered cluster. By default, the old one with the
    /// current time appended.</summary>
    [Parameter]
    [NotEmpty]
    public string? BackupTo { get; set; }

    private protected override object? Run(Fleet fleet, Inspection inspection)
    {
        Require.FullPaths(BackupTarget.FolderOf(BackupTo));
        var request = ReadRequest() with { Force = Force, BackupTo = BackupTo };
        var facts = inspection.ForSetup(request.Setup, settles: true);
        if (facts.Ready.Length > 0)
        {
            return Execute(fleet, RecoveryPlan.Repair(facts, request))?.Cluster;
        }

        new Staging(fleet, Programs).AddTools();
        return Recover(fleet, PlanNow(), PlanNow);

        Plan PlanNow()
        {
            var now = inspection.OfMembers() with { Obstacles = facts.Obstacles, Time = facts.Time };
            return RecoveryPlan.Repair(inspection.ForRecovery(now, request).WithInventories(fleet), request);
        }
    }
}
