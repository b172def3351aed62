using System.Management.Automation;
using Kv.PowerShell.Model;
using Kv.PowerShell.Remote;

namespace Kv.PowerShell.Commands;

/// <summary>Takes a machine, alive or dead, out of an installed cluster.</summary>
[Cmdlet(VerbsCommon.Remove, "KvMachine", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(KvCluster))]
public sealed class RemoveKvMachineCommand : MachineCommandBase
{
    /// <summary>The machine to remove: the computer name of its session, or the name or host of its member.</summary>
    [Parameter(Mandatory = true, Position = 2)]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    public string ComputerName { get; set; } = string.Empty;

    private protected override bool SkipsDeadSessions => true;

    private protected override object? Run(Fleet fleet, Inspection inspection)
    {
        var facts = inspection.WithBackups(inspection.OfSettledMembers());
        return Execute(fleet, RemovalPlan.Remove(facts, ComputerName))?.Cluster;
    }
}
