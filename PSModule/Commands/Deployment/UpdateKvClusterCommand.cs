using System;
using System.IO;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Remote;

namespace Kv.PowerShell.Commands;

/// <summary>Upgrades or reconfigures an installed cluster, one member at a time.</summary>
[Cmdlet(VerbsData.Update, "KvCluster", SupportsShouldProcess = true, DefaultParameterSetName = Snapshot)]
[OutputType(typeof(KvCluster))]
public sealed class UpdateKvClusterCommand : RestartCommandBase
{
    private const string Snapshot = "Snapshot";

    /// <summary>A new file on this computer for the snapshot. By default, it is saved next to the cluster's ca.crt.</summary>
    [Parameter(ParameterSetName = Snapshot)]
    [ValidateNotNullOrEmpty]
    public string? SnapshotPath { get; set; }

    /// <summary>Saves no snapshot, for a cluster that has a continuous backup or is down.</summary>
    [Parameter(ParameterSetName = nameof(NoSnapshot), Mandatory = true)]
    public SwitchParameter NoSnapshot { get; set; }

    /// <summary>Also restarts the members that are up to date. They keep their programs unless you specify -NodePath.</summary>
    [Parameter]
    public SwitchParameter Restart { get; set; }

    /// <summary>Programs that the user has not selected never replace newer ones, nor another build of their release for a change of settings.</summary>
    private protected override bool KeepsPrograms(Machine machine) => NodePath is null && machine.Version is { } installed
        && (Restart || (Programs.VersionFor(machine) is { } own && (own < installed || (own == installed && Changes.Count > 0))));

    private protected override object? Run()
    {
        Survey();
        var all = Plan(Restart);
        if (Serving.Count == 0 && !NoSnapshot)
        {
            Refuse([$"{Names(Machines)}: no member is ready, so there can be no snapshot. Start them with Install-KvCluster, or use -NoSnapshot."], KvErrorId.NodeNotReady);
        }

        if (!Restart && Machines.FirstOrDefault(m => KeepsPrograms(m) && Programs.VersionFor(m) < m.Version) is { } newer)
        {
            WriteWarning($"The machines keep Kv {newer.Version}, because this computer has only {Programs.VersionFor(newer)}. To downgrade, specify -NodePath.");
        }

        if (all.Count == 0)
        {
            return ShouldProcess(Names(Machines), $"Keep cluster '{Name}', which is up to date") ? Complete([]) : null;
        }

        Stage(all);
        if (!ShouldProcess(Names(all), $"Update and restart the members of cluster '{Name}' in this order"))
        {
            return null;
        }

        var snapshot = NoSnapshot ? null : SaveSnapshot(Serving[0]);
        var cluster = Complete(Roll(all, snapshot));
        cluster.SnapshotPath = snapshot;
        ConfirmNewBackup(cluster);
        return cluster;
    }

    private string SaveSnapshot(Machine machine)
    {
        var path = SnapshotPath is null
            ? Path.Combine(Directory.CreateDirectory(Record.Folder).FullName, FormattableString.Invariant($"{DateTime.UtcNow:yyyyMMdd-HHmmss-fff}.db"))
            : FullPath(SnapshotPath);
        Refuse(File.Exists(path) ? [$"The file '{path}' already exists. Choose another -SnapshotPath."] : [], KvErrorId.FileFailed);

        // This explains what to do without the JSON API.
        _ = Members(machine);
        Begin($"Saving a snapshot of {machine} to {path}");
        WriteFile(path, false, part => Await(Access.SaveSnapshotAsync(machine, part, Timeout)));
        return path;
    }
}
