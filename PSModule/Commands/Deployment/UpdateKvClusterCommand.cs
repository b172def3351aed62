using System;
using System.Collections;
using System.Collections.Generic;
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

    private IdentityFiles? _identity;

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

    /// <summary>The file on this computer with the rules by which pipelines and pods log in, followed by any files that it names without a
    /// folder. Only the first use restarts the members.</summary>
    [Parameter]
    [ValidateNotNullOrEmpty]
    public string[]? IdentityFile { get; set; }

    private protected override Hashtable IdentityFilesFor(Machine machine) => _identity?.For(machine) ?? machine.IdentityFiles;

    /// <summary>Programs that the user has not selected never replace newer ones, nor another build of their release for a change of settings.
    /// A change of identity rules may be urgent, so it does not upgrade.</summary>
    private protected override bool KeepsPrograms(Machine machine) => NodePath is null && machine.Version is { } installed
        && (Restart || (IdentityFile is not null && machine.Settings![IdentityFiles.Key] is not null)
            || (Programs.VersionFor(machine) is { } own && (own < installed || (own == installed && Changes.Count > 0))));

    private protected override object? Run()
    {
        ReadIdentityFiles();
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

        if (all.Count == 0 && _identity is null)
        {
            return ShouldProcess(Names(Machines), $"Keep cluster '{Name}', which is up to date") ? Complete([]) : null;
        }

        if (all.Count > 0)
        {
            Stage(all);
        }

        List<Machine> reloading = [.. Machines.Where(machine => _identity?.IsOn(machine) == false)];
        if (reloading.Count > 0)
        {
            CopySettings([.. reloading.Except(all)], SettingsFor, static machine => machine.Key!);
            Tell($"{Names(reloading)}: new identity rules, which a rollback keeps");
        }

        if (!(all.Count > 0
            ? ShouldProcess(Names(all), $"Update and restart the members of cluster '{Name}' in this order")
            : ShouldProcess(Names(Machines), $"Set the identity rules of cluster '{Name}' without a restart")))
        {
            return null;
        }

        OnAll(reloading, static machine => machine.RunAsync("InstallIdentity"));
        var snapshot = NoSnapshot || all.Count == 0 ? null : SaveSnapshot(Serving[0]);
        var cluster = Complete(Roll(all, snapshot).Union(reloading));
        cluster.SnapshotPath = snapshot;
        if (_identity is not null)
        {
            ConfirmIdentity(_identity, cluster);
        }

        ConfirmNewBackup(cluster);
        return cluster;
    }

    private void ReadIdentityFiles()
    {
        if (IdentityFile is not null)
        {
            Refuse(Changes.ContainsKey(IdentityFiles.Key) ? [$"-IdentityFile and the setting {IdentityFiles.Key} cannot be used together."] : [], KvErrorId.ParameterConflict);
            _identity = new IdentityFiles(Array.ConvertAll(IdentityFile, path => FullPath(path)));
            Changes = Changes.Append(new(IdentityFiles.Key, IdentityFiles.Value)).ToDictionary(static change => change.Key, static change => change.Value);
        }
    }

    /// <summary>Only a service shows whether it has the rules, and reaches their issuers.</summary>
    private void ConfirmIdentity(IdentityFiles files, KvCluster cluster)
    {
        if (cluster.Endpoint.Length > Machines.Count)
        {
            WriteWarning("Members that were left out keep their identity rules, including any that you have revoked.");
        }

        Begin("Waiting for the identity rules");
        var metrics = Settle(() => OnAll(Machines, machine => Access.MetricsAsync(machine)), found => found.All(files.IsInUse) && !found.Any(IdentityFiles.HasProblem));
        Refuse(Machines.Where((_, i) => !files.IsInUse(metrics[i])).Select(static machine => $"{machine}: its member has not loaded the identity rules. See Get-KvLog."));
        if (Machines.Where((_, i) => IdentityFiles.HasProblem(metrics[i])).ToList() is { Count: > 0 } failing)
        {
            WriteWarning($"{Names(failing)}: the rules are in use, but the keys of an issuer cannot be read. Get-KvLog shows the reason.");
        }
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
