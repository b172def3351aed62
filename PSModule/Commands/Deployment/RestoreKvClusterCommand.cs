using System;
using System.IO;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;
using Kv.PowerShell.Remote;

namespace Kv.PowerShell.Commands;

/// <summary>Replaces the data of an installed cluster with that of a backup or a snapshot.</summary>
[Cmdlet(VerbsData.Restore, "KvCluster", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High, DefaultParameterSetName = ByTime)]
[OutputType(typeof(KvCluster))]
public sealed class RestoreKvClusterCommand : RecoveryCommandBase
{
    private const string ByTime = "Time";

    /// <summary>A snapshot on this computer.</summary>
    [Parameter(ParameterSetName = "Snapshot", Mandatory = true)]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    public string? SnapshotPath { get; set; }

    /// <summary>The folder on the machines, or the URL, of a continuous backup. By default, the cluster's
    /// backup that has the time or revision.</summary>
    [Parameter(ParameterSetName = ByTime)]
    [Parameter(ParameterSetName = nameof(Revision))]
    [NotEmpty]
    public string? From { get; set; }

    /// <summary>Restores everything written before this time, with a precision of one second. By default, the latest state.</summary>
    [Parameter(ParameterSetName = ByTime)]
    [TimeTransformation(AllowsNull = true)]
    public DateTime? At { get; set; }

    /// <summary>Restores this revision instead of a time.</summary>
    [Parameter(ParameterSetName = nameof(Revision), Mandatory = true)]
    [RevisionTransformation]
    [Within(1, long.MaxValue)]
    public long Revision { get; set; }

    /// <summary>If the backup is damaged, restores what is left. Warnings say what is missing or may be outdated.</summary>
    [Parameter(ParameterSetName = ByTime)]
    [UnsetTransformation(false)]
    public SwitchParameter AllowPartial { get; set; }

    /// <summary>The file on this computer with the key of the backup, if the machines lack it. By default, that of Enable-KvBackup.</summary>
    [Parameter]
    [NotEmpty]
    public string? BackupKeyFile { get; set; }

    /// <summary>The destination for the backup of the restored cluster. By default, the old one with the current time appended.</summary>
    [Parameter]
    [NotEmpty]
    public string? BackupTo { get; set; }

    /// <summary>Continues this far above the highest known revision, and compacts the history, so that
    /// watchers and caches read everything again. Only the default also exceeds earlier restores that no
    /// machine remembers. 0 keeps the saved revision and history.</summary>
    [Parameter]
    [Within(0, 1L << 60)]
    public long BumpRevision { get; set; } = RecoveryPlan.BumpDefault;

    /// <summary>The access key for a bucket: its id as the user name, and its secret as the password. All
    /// machines get it, also those that are added later.</summary>
    [Parameter]
    [CredentialTransformation]
    [NotUnset]
    public PSCredential? BackupCredential { get; set; }

    private protected override object? Run(Fleet fleet, Inspection inspection)
    {
        Require.FullPaths(BackupTarget.FolderOf(From), BackupTarget.FolderOf(BackupTo));
        using var snapshot = SnapshotPath is null ? null : File.OpenRead(FullPath(SnapshotPath));
        var request = ReadRequest() with
        {
            Snapshot = snapshot?.Name,
            From = From,
            Point = [.. new BackupPoint(At, Revision, null, AllowPartial).Flags()],
            At = At,
            Revision = Revision,
            NeedsSource = true,
            BackupTo = BackupTo,
            Key = FindKey(fleet),
            Credentials = BackupTarget.CredentialsOf(BackupCredential),
            Bump = BumpRevision,
        };
        var first = PlanFor(inspection.ForSetup(request.Setup, settles: false));
        return Recover(fleet, first, () => PlanFor(inspection.OfMembers()));

        Plan PlanFor(ClusterFacts facts) =>
            RecoveryPlan.Restore(inspection.ForRecovery(facts, request).WithInventories(fleet), request);
    }

    private byte[]? FindKey(Fleet fleet)
    {
        if (BackupKeyFile is not null)
        {
            return BackupTarget.ReadKey(FullPath(BackupKeyFile));
        }

        var isNeeded = From is not null && fleet.Machines.All(m => m.Facts.Backup.Key is null);
        var saved = fleet.Record.BackupKeyFile;
        return isNeeded && File.Exists(saved) ? BackupTarget.ReadKey(saved) : null;
    }
}
