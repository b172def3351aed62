using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Management.Automation;
using Kv.Common.Platform;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Creates the data directories for a new cluster from a snapshot or a backup, without a server. When the nodes are
/// started, they continue from there.</summary>
[Cmdlet(VerbsData.Restore, "KvSnapshot", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High,
    DefaultParameterSetName = ByNode)]
[OutputType(typeof(KvNode))]
public sealed class RestoreKvSnapshotCommand : NodeProgramCommandBase
{
    private const string ByNode = "InputObject";
    private const string ByDirectory = "DataDirectory";
    private const string BackupByNode = "BackupToNode";
    private const string BackupByDirectory = "BackupToDirectory";
    private const string BackupFlag = "backup-to";

    /// <summary>The flags that identify a node and its cluster.</summary>
    private static readonly string[] Kept =
        ["--name", "--data-dir", "--initial-cluster-token", "--initial-advertise-peer-urls"];

    private readonly List<KvNode> _nodes = [];
    private readonly DateTime _started = DateTime.UtcNow;

    /// <summary>The snapshot file.</summary>
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = ByNode)]
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = ByDirectory, ValueFromPipelineByPropertyName = true)]
    [Alias("FilePath", "FullName", "PSPath")]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    public string Path { get; set; } = string.Empty;

    /// <summary>The directory or URL of a continuous backup.</summary>
    [Parameter(Mandatory = true, ParameterSetName = BackupByNode)]
    [Parameter(Mandatory = true, ParameterSetName = BackupByDirectory, ValueFromPipelineByPropertyName = true)]
    [Alias("Destination")]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    public string? From { get; set; }

    /// <summary>Restores everything written before this time, with a precision of one second. By default, the latest
    /// state.</summary>
    [Parameter(ParameterSetName = BackupByNode)]
    [Parameter(ParameterSetName = BackupByDirectory)]
    [TimeTransformation(AllowsNull = true)]
    public DateTime? At { get; set; }

    /// <summary>Restores this revision instead of a time.</summary>
    [Parameter(ParameterSetName = BackupByNode)]
    [Parameter(ParameterSetName = BackupByDirectory)]
    [RevisionTransformation]
    [Within(1, long.MaxValue)]
    public long Revision { get; set; }

    /// <summary>The file with the keys of an encrypted backup.</summary>
    [Parameter(ParameterSetName = BackupByNode)]
    [Parameter(ParameterSetName = BackupByDirectory)]
    [NotEmpty]
    public string? BackupKeyFile { get; set; }

    /// <summary>If the backup is damaged, restores what is left. Warnings say what is missing or may be outdated.</summary>
    [Parameter(ParameterSetName = BackupByNode)]
    [Parameter(ParameterSetName = BackupByDirectory)]
    [UnsetTransformation(false)]
    public SwitchParameter AllowPartial { get; set; }

    /// <summary>The new destination for the backups of these nodes. The restored cluster cannot use that of the old one.</summary>
    [Parameter(ParameterSetName = ByNode)]
    [Parameter(ParameterSetName = BackupByNode)]
    [NotEmpty]
    public string? BackupTo { get; set; }

    /// <summary>All nodes of a local cluster, which must be stopped.</summary>
    [Parameter(Mandatory = true, ParameterSetName = ByNode, ValueFromPipeline = true)]
    [Parameter(Mandatory = true, ParameterSetName = BackupByNode, ValueFromPipeline = true)]
    [AllowNull, AllowEmptyCollection]
    [NotEmpty]
    public KvNode[] InputObject { get; set; } = [];

    /// <summary>The data directory to create.</summary>
    [Parameter(Mandatory = true, ParameterSetName = ByDirectory)]
    [Parameter(Mandatory = true, ParameterSetName = BackupByDirectory)]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    public string? DataDirectory { get; set; }

    /// <summary>The name of the node.</summary>
    [Parameter(ParameterSetName = ByDirectory)]
    [Parameter(ParameterSetName = BackupByDirectory)]
    [NotEmpty]
    public string? Name { get; set; }

    /// <summary>The members of the new cluster, as name=peer-url. By default, only this node.</summary>
    [Parameter(ParameterSetName = ByDirectory)]
    [Parameter(ParameterSetName = BackupByDirectory)]
    [NotEmpty]
    public string[]? InitialCluster { get; set; }

    /// <summary>The token of the new cluster.</summary>
    [Parameter(ParameterSetName = ByDirectory)]
    [Parameter(ParameterSetName = BackupByDirectory)]
    [NotEmpty]
    public string? Token { get; set; }

    /// <summary>The URLs at which the other nodes reach this one.</summary>
    [Parameter(ParameterSetName = ByDirectory)]
    [Parameter(ParameterSetName = BackupByDirectory)]
    [NotEmpty]
    public string[]? PeerUrl { get; set; }

    /// <summary>Raises the revision by this number and compacts the history. By default, the revision is
    /// raised so far that none is used twice. 0 gives a copy with the saved revision and history.</summary>
    [Parameter]
    [Within(0, long.MaxValue)]
    public long BumpRevision { get; set; }

    /// <summary>The current time, from which the new revision follows. Members that are restored by separate
    /// commands need the same time.</summary>
    [Parameter]
    [TimeTransformation(AllowsNull = true)]
    public DateTime? BumpTime { get; set; }

    /// <summary>Renames a data directory that is not empty, by appending the time to its name.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter Force { get; set; }

    /// <summary>The file from Save-KvDataKey. Secrets need it unless the source is an
    /// encrypted backup, or the old data directory has the keys.</summary>
    [Parameter]
    [NotEmpty]
    public string? DataKeyFile { get; set; }

    /// <summary>If a data key is missing, continues without the values of its secrets.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter WithoutSecrets { get; set; }

    /// <summary>Returns the nodes.</summary>
    [Parameter(ParameterSetName = ByNode)]
    [Parameter(ParameterSetName = BackupByNode)]
    public SwitchParameter PassThru { get; set; }

    private string Source => From ?? Path;

    private bool HasBump => MyInvocation.BoundParameters.ContainsKey(nameof(BumpRevision));

    private protected override void ProcessItem()
    {
        if (At is not null && Revision > 0)
        {
            End(KvValueException.Conflict("-At and -Revision cannot be used together."), Revision);
        }

        if (BumpTime is not null && HasBump)
        {
            End(KvValueException.Conflict("-BumpTime and -BumpRevision cannot be used together."), BumpTime);
        }

        if (DataDirectory is null)
        {
            _nodes.AddRange(InputObject);
            return;
        }

        var directory = FullPath(DataDirectory);
        TryFiles(directory, KvErrorId.RestoreFailed, () =>
        {
            if (ShouldProcess(directory, $"Restore {Source}"))
            {
                Restore(directory, DirectoryArguments(directory));
            }
        });
    }

    private protected override void EndCommand()
    {
        foreach (var node in _nodes.Distinct())
        {
            TryFiles(node, KvErrorId.RestoreFailed, () => RestoreNode(node));
        }
    }

    private void RestoreNode(KvNode node)
    {
        if (ClusterStore.Refresh(node).State == KvNodeState.Running)
        {
            throw new KvNodeException(KvErrorId.NodeRunning, ErrorCategory.ResourceBusy, $"The node {node.Name} is running.")
            {
                RecommendedAction = "Stop it with Stop-KvNode.",
            };
        }

        if (!node.Arguments.Contains("--initial-cluster"))
        {
            throw new KvNodeException(
                KvErrorId.RestoreFailed,
                ErrorCategory.InvalidArgument,
                $"The node {node.Name} uses discovery, which does not work for a restored cluster.");
        }

        var kept = NodeArguments.Read(node);
        if (BackupTo is null && (kept.ValueOf(BackupFlag) ?? Argument(node, "--" + BackupFlag)) is { } used
            && (HasData(node.DataDirectory) || (From is not null && used == BackupAddress(From))))
        {
            throw new KvNodeException(
                KvErrorId.RestoreFailed,
                ErrorCategory.ResourceExists,
                $"{used} has the backup of the old cluster, so the restored cluster needs another destination.")
            {
                RecommendedAction = "Specify it with -BackupTo.",
            };
        }

        if (ShouldProcess(node.Name, $"Restore {Source} into {node.DataDirectory}"))
        {
            var cluster = LocalCluster.Open(node.ClusterPath);
            var previous = NodeLog.LastClusterId(node.LogPath);
            var members = cluster.MembersAfterRestore(_nodes);
            var report = Restore(
                node.DataDirectory,
                [.. IdentityFlags(node), "--initial-cluster", members, .. SharedTime(node, members)]);
            LocalCluster.ClearState(node);
            if (previous is not null && NodeLog.ClusterIdIn(report) is { } next && next != previous)
            {
                // Profiles of the cluster that ran on these nodes keep working.
                cluster.ChangeId(previous, next);
            }

            if (BackupTo is not null)
            {
                cluster.ChangeBackup(BackupAddress(BackupTo));
                kept.Without(BackupFlag).Save(node);
            }

            if (PassThru)
            {
                WriteObject(ClusterStore.Refresh(node));
            }
        }
    }

    /// <summary>All members must reach the same revision, so they get a time only if this command restores
    /// them all.</summary>
    private string[] SharedTime(KvNode node, string members)
    {
        var restored = _nodes.Distinct().Count(other => other.ClusterPath == node.ClusterPath);
        var hasAll = restored > 1 && restored == members.Split(',').Length;
        return hasAll && BumpFlags().Length == 0 ? [TimeFlag(_started)] : [];
    }

    private string[] BumpFlags()
    {
        if (BumpTime is { } time)
        {
            return [TimeFlag(time)];
        }

        return HasBump ? ["--bump-revision=" + BumpRevision.ToString(CultureInfo.InvariantCulture)] : [];
    }

    private static string TimeFlag(DateTime time) =>
        "--bump-time=" + time.ToUniversalTime().ToString("s", CultureInfo.InvariantCulture) + "Z";

    private static IEnumerable<string> IdentityFlags(KvNode node) =>
        Kept.SelectMany(flag => Argument(node, flag) is { } value ? new[] { flag, value } : []);

    /// <summary>Returns the value of a node's flag, or null if it is not set.</summary>
    private static string? Argument(KvNode node, string flag) =>
        Array.IndexOf(node.Arguments, flag) is var i and >= 0 ? node.Arguments[i + 1] : null;

    private static bool HasData(string directory) => Directory.Exists(directory) && Directory.EnumerateFileSystemEntries(directory).Any();

    private string[] DirectoryArguments(string directory) => new FlagList(
        ("data-dir", directory),
        ("name", Name),
        ("initial-cluster", InitialCluster),
        ("initial-cluster-token", Token),
        ("initial-advertise-peer-urls", PeerUrl)).ToArguments();

    private IEnumerable<string> DataKeyFlags()
    {
        if (DataKeyFile is not null)
        {
            yield return "--data-key-file=" + FullPath(DataKeyFile);
        }

        if (WithoutSecrets)
        {
            yield return "--without-secrets";
        }
    }

    /// <summary>Returns the report of kvnode.</summary>
    private string Restore(string directory, IEnumerable<string> identity)
    {
        var source = From is null ? FullPath(Path) : BackupAddress(From);
        string[] selection = From is null
            ? [source]
            : ["--from=" + source, .. new BackupPoint(At, Revision, BackupKeyFile is null ? null : FullPath(BackupKeyFile), AllowPartial).Flags()];
        selection = [.. selection, .. DataKeyFlags()];
        string? aside = null;
        if (Force && HasData(directory))
        {
            aside = directory.TrimEnd(System.IO.Path.DirectorySeparatorChar)
                + DateTime.UtcNow.ToString("'.'yyyyMMddHHmmssfff", CultureInfo.InvariantCulture);
            Directory.Move(directory, aside);
            WriteVerbose($"{directory} is now {aside}.");
        }

        try
        {
            string[] arguments = ["snapshot", "restore", .. selection, .. identity, .. BumpFlags()];
            WriteVerbose(string.Join(" ", arguments));
            var report = RunProgram($"Restoring {source} to {directory}", KvErrorId.RestoreFailed, arguments).Trim();
            aside = null;
            Say(report);
            return report;
        }
        finally
        {
            if (aside is not null && !Directory.Exists(directory))
            {
                Directory.Move(aside, directory);
                DiskSync.Name(directory);
            }
        }
    }
}
