using System;
using System.IO;
using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Remote;

namespace Kv.PowerShell.Commands;

/// <summary>Upgrades or reconfigures an installed cluster, one member at a time.</summary>
[Cmdlet(VerbsData.Update, "KvCluster", SupportsShouldProcess = true, DefaultParameterSetName = Snapshot)]
[OutputType(typeof(KvCluster))]
public sealed class UpdateKvClusterCommand : CertificateCommandBase
{
    private const string Snapshot = "Snapshot";

    /// <summary>A new file on this computer for the unencrypted snapshot. By default, the snapshot stays in a
    /// private folder on a member.</summary>
    [Parameter(ParameterSetName = Snapshot)]
    [NotEmpty]
    public string? SnapshotPath { get; set; }

    /// <summary>Saves no snapshot, for a cluster that has a continuous backup or is down.</summary>
    [Parameter(ParameterSetName = nameof(NoSnapshot), Mandatory = true)]
    [UnsetTransformation(false)]
    public SwitchParameter NoSnapshot { get; set; }

    /// <summary>Also restarts the members that are up to date. They keep their programs unless you specify -NodePath.</summary>
    [Parameter]
    public SwitchParameter Restart { get; set; }

    /// <summary>The file on this computer with the rules by which domain accounts, pipelines and pods log
    /// in, followed by any files that it names without a folder, such as a keytab. Only the first use
    /// restarts the members.</summary>
    [Parameter]
    [NotEmpty]
    public string[]? IdentityFile { get; set; }

    /// <summary>The machines that should lead whenever one of them can, by the computer names of their
    /// sessions. The other machines lose their priority. An empty list makes all machines equal.</summary>
    [Parameter]
    [NotUnset]
    [AllowEmptyCollection]
    public string[]? PreferredLeader { get; set; }

    private protected override object? Run(Fleet fleet, Inspection inspection)
    {
        var changes = SettingChanges.Read(Setting);
        if (IdentityFile is not null)
        {
            Require.That(
                !changes.ContainsKey(IdentityFiles.Key),
                $"-IdentityFile and the setting {IdentityFiles.Key} cannot be used together.",
                KvErrorId.ParameterConflict);
            changes[IdentityFiles.Key] = IdentityFiles.Value;
        }

        var snapshot = SnapshotPath is null ? null : FullPath(SnapshotPath);
        var request = new UpdateRequest(OfferFor, changes)
        {
            HasNodePath = NodePath is not null,
            RestartsAll = Restart,
            Leaders = PreferredLeaders.Of(PreferredLeader),
            Identity = IdentityFile is null ? null : new(Array.ConvertAll(IdentityFile, FullPath)),
            Certificates = ReadCertificates(),
            SavesSnapshot = !NoSnapshot,
            Snapshot = snapshot,
            SnapshotExists = File.Exists(snapshot),
        };
        return Execute(fleet, UpdatePlan.For(inspection.OfSettledMembers(), request))?.Cluster;
    }
}
