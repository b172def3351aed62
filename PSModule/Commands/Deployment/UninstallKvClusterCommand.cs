using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Commands;

/// <summary>Removes the services and programs of a cluster from its machines.</summary>
[Cmdlet(VerbsLifecycle.Uninstall, "KvCluster", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(void))]
public sealed class UninstallKvClusterCommand : MachineCommandBase
{
    /// <summary>Also deletes the data, the settings and the cluster key. Snapshots and backups are kept.</summary>
    [Parameter]
    public SwitchParameter RemoveData { get; set; }

    private protected override object? Run()
    {
        var others = Machines.SelectMany(static m => m.Members).Except(OwnHosts).ToList();
        if (others.Count > 0)
        {
            WriteWarning($"The cluster stays installed on {Names(others)}. Uninstalled members count toward its quorum until Remove-KvMachine removes them.");
        }

        if (ShouldProcess(Names(Machines), RemoveData ? $"Uninstall cluster '{Name}' and permanently delete its data" : $"Uninstall cluster '{Name}', but keep its data"))
        {
            Begin($"Uninstalling the service from {Names(Machines)}");
            OnAll(Machines, static machine => machine.RunAsync("Uninstall", new() { ["Installer"] = ServiceFiles.Installer() }));
            if (RemoveData)
            {
                Begin("Deleting the data");
                OnAll(Machines, static machine => machine.RunAsync("RemoveData", new() { ["DataDirectory"] = machine.DataDirectory }));
                Machines.ToList().ForEach(machine => Record.Remove(machine.Host.ToString()));
            }
        }

        return null;
    }
}
