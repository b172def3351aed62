using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Management.Automation;
using System.Text;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;
using Kv.PowerShell.Remote;

namespace Kv.PowerShell.Commands;

/// <summary>Replaces the data of an installed cluster with that of a backup or a snapshot.</summary>
[Cmdlet(VerbsData.Restore, "KvCluster", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High, DefaultParameterSetName = ByTime)]
[OutputType(typeof(KvCluster))]
public sealed class RestoreKvClusterCommand : SetupCommandBase
{
    private const string ByTime = "Time";

    /// <summary>A snapshot on this computer.</summary>
    [Parameter(ParameterSetName = "Snapshot", Mandatory = true)]
    [ValidateNotNullOrEmpty]
    public string? SnapshotPath { get; set; }

    /// <summary>The folder on the machines, or the URL, of a continuous backup. By default, the cluster's current one.</summary>
    [Parameter(ParameterSetName = ByTime)]
    [Parameter(ParameterSetName = nameof(Revision))]
    [ValidateNotNullOrEmpty]
    public string? From { get; set; }

    /// <summary>Restores everything written before this time, with a precision of one second. By default, the latest state.</summary>
    [Parameter(ParameterSetName = ByTime)]
    [TimeTransformation]
    public DateTime? At { get; set; }

    /// <summary>Restores this revision instead of a time.</summary>
    [Parameter(ParameterSetName = nameof(Revision), Mandatory = true)]
    [RevisionTransformation]
    [ValidateRange(1, long.MaxValue)]
    public long Revision { get; set; }

    /// <summary>If the backup is damaged, restores what is left. Warnings say what is missing or may be outdated.</summary>
    [Parameter(ParameterSetName = ByTime)]
    public SwitchParameter AllowPartial { get; set; }

    /// <summary>The file on this computer with the key of the backup, if the machines lack it. By default, that of Enable-KvBackup.</summary>
    [Parameter]
    [ValidateNotNullOrEmpty]
    public string? BackupKeyFile { get; set; }

    /// <summary>The destination for the backup of the restored cluster. By default, the old one with the current time appended.</summary>
    [Parameter]
    [ValidateNotNullOrEmpty]
    public string? BackupTo { get; set; }

    /// <summary>Raises the revision by this number and compacts the history, so that watchers and caches read everything again. The default
    /// is 1,000,000,000.</summary>
    [Parameter]
    [ValidateRange(0, 1L << 60)]
    public long BumpRevision { get; set; } = 1_000_000_000;

    /// <summary>The node that kvnode init selects to read the data.</summary>
    private Machine Founder => Machines.OrderBy(static m => m.Settings?["name"] ?? m.Host.Name, StringComparer.Ordinal).First();

    private protected override object? Run()
    {
        RequireFullPaths(BackupTarget.FolderOf(From), BackupTarget.FolderOf(BackupTo));
        using var snapshot = SnapshotPath is null ? null : File.OpenRead(FullPath(SnapshotPath));
        var current = Machines.Select(static m => m.Settings?["backup-to"]).OfType<string>().FirstOrDefault();
        var source = snapshot?.Name ?? From ?? current ?? throw Invalid($"{Names(Machines)}: no backup is configured. Specify -From or -SnapshotPath.");
        var next = new BackupTarget(BackupTo ?? ((current ?? From) is { } old ? BackupTarget.After(old, Stamp) : null), FindKey());
        string[] point = [.. new BackupPoint(At, Revision, next.Key is null ? null : Founder.BackupKeyFile, AllowPartial).Flags()];
        Refuse(Survey());
        if (BackupTo is null && BackupTarget.FolderOf(current ?? From) is { } folder && Await(Founder.RunAsync("Mount", new() { ["Path"] = folder })).Get<bool>("IsRoot"))
        {
            Refuse([$"{Founder}: the restored cluster needs its own backup, and a folder next to {folder} would be on another disk. Specify one with -BackupTo."]);
        }

        WarnOfUnusedSettings();
        RequireOthersDown();

        // Check before the confirmation if that needs no change to the machine.
        var checksFirst = !Missing.Contains(Founder) && (snapshot is not null || next.Key is null || Founder.BackupKey?.SequenceEqual(next.Key) == true);
        if (checksFirst)
        {
            Check(snapshot, source, point);
        }

        if (next.Destination is { } destination)
        {
            Tell($"The restored cluster will back up to {BackupTarget.Shown(destination)}. -BackupTo selects another destination.");
        }

        if (!InstallMissing(Names(Machines), $"Stop cluster '{Name}', set its data aside, and restore {BackupTarget.Shown(source)}"))
        {
            return null;
        }

        if (!checksFirst)
        {
            Await(Founder.RunAsync("AllowBackup", new BackupTarget(null, next.Key).For(Founder)));
            Check(snapshot, source, point);
        }

        if (next.Destination is not null)
        {
            Begin("Preparing the new backup");
            Await(next.PrepareAsync(Machines, mayExist: false));
        }

        Replace(next, From ?? current, snapshot is null ? ["--from=" + source, .. point] : []);
        var cluster = Complete(Machines);
        if (next.Destination is not null)
        {
            WaitForRestorePoint();
        }

        return cluster;
    }

    /// <summary>Returns the machines' keys, followed by those that they lack; null if there is none.</summary>
    private byte[]? FindKey()
    {
        var installed = Machines.Select(static m => m.BackupKey).OfType<byte[]>().FirstOrDefault();
        var given = BackupKeyFile is not null ? ReadBackupKey(FullPath(BackupKeyFile))
            : installed is null && From is not null && File.Exists(Record.BackupKeyFile) ? ReadBackupKey(Record.BackupKeyFile)
            : null;
        return installed is null || given is null ? installed ?? given : Encoding.UTF8.GetBytes(string.Concat(Lines(installed).Union(Lines(given))));

        static IEnumerable<string> Lines(byte[] keys) => SettingsText.FromBytes(keys).ToString().TrimEnd().Split('\n').Select(static line => line + "\n");
    }

    /// <summary>Reads the whole source, so that an unusable one does not stop the cluster.</summary>
    private void Check(FileStream? snapshot, string source, string[] point)
    {
        try
        {
            if (snapshot is not null)
            {
                Upload("the snapshot", "snapshot.db", new() { [Founder] = snapshot });
                Await(Founder.RunAsync("CheckSnapshot"));
                return;
            }

            Begin("Reading the backup");
            Relay(Await(BackupTarget.RunAsync(Founder, ["keys", source, $"--prefix={Guid.NewGuid()}", .. point])), NodeTool.PointStart, "the backup has ");
        }
        catch (KvNodeException failure)
        {
            var advice = snapshot is null && From is null && Founder.Settings?.PreviousBackup is { } previous
                ? $" This backup began with the last restore. To repeat that restore, or to go back further, add -From '{BackupTarget.Shown(previous)}'."
                : null;
            throw new KvNodeException(KvErrorId.RestoreFailed, ErrorCategory.InvalidData, $"{failure.Message}{advice}\nThis run has stopped no member.", failure);
        }
    }

    private void Replace(BackupTarget next, string? previous, string[] flags)
    {
        Begin("Stopping the members");
        OnAll(Machines, static machine => machine.RunAsync("Stop"));
        SetAside(Machines);
        OnAll(Machines, machine => machine.EditAsync(settings =>
            next.In(settings.WithPreviousBackup(previous), machine).With("join", JoinHost.List(OwnHosts)).With("force-new-cluster", null)));
        OnAll(Machines, static machine => machine.RunAsync("Start"));
        Begin($"Restoring on {Founder}");
        Init(Founder, string.Empty, [.. flags, FormattableString.Invariant($"--bump-revision={BumpRevision}")]);
        WaitUntilReady(Machines);
        Relay(Await(Founder.RunAsync("EndInit")).Get<string[]>("Lines"), "restored ", "restored ");
    }

    /// <summary>Shows the warnings of kvnode, and the line with its result.</summary>
    private void Relay(string[] lines, string start, string label)
    {
        foreach (var line in lines)
        {
            if (line.StartsWith(NodeTool.WarningStart, StringComparison.Ordinal))
            {
                WriteWarning($"{Founder}: {line.Substring(NodeTool.WarningStart.Length).Replace("\"kvctl auth enable\"", "Enable-KvAuthentication")}");
            }
            else if (line.StartsWith(start, StringComparison.Ordinal))
            {
                Tell($"{Founder}: {label}{line.Substring(start.Length).Replace(Founder.DataDirectory + "/restore.db", SnapshotPath)}.");
            }
        }
    }
}
