using System;
using System.IO;
using System.Linq;
using System.Management.Automation;
using System.Security.Cryptography;
using System.Text;
using Kv.PowerShell.Model;
using Kv.PowerShell.Remote;

namespace Kv.PowerShell.Commands;

/// <summary>Turns on the continuous backup of an installed cluster, or moves it to another destination.</summary>
[Cmdlet(VerbsLifecycle.Enable, "KvBackup", SupportsShouldProcess = true, DefaultParameterSetName = Encrypted)]
[OutputType(typeof(KvBackup))]
public sealed class EnableKvBackupCommand : RolloutCommandBase
{
    private const string Encrypted = "Encrypted";

    /// <summary>The full path of a folder on a share that all machines have mounted, or s3://bucket/prefix.</summary>
    [Parameter(Mandatory = true, Position = 2)]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    public string Destination { get; set; } = string.Empty;

    /// <summary>The file on this computer with the encryption key. It is created if it does not exist. By default, backup.key next to the
    /// cluster's ca.crt.</summary>
    [Parameter(ParameterSetName = Encrypted)]
    [NotEmpty]
    public string? BackupKeyFile { get; set; }

    /// <summary>Encrypts with a new key from now on. The key file keeps the earlier keys, which the older
    /// restore points need.</summary>
    [Parameter(ParameterSetName = Encrypted)]
    public SwitchParameter NewKey { get; set; }

    /// <summary>Does not encrypt the backup.</summary>
    [Parameter(ParameterSetName = nameof(NoEncryption), Mandatory = true)]
    [UnsetTransformation(false)]
    public SwitchParameter NoEncryption { get; set; }

    /// <summary>The access key for a bucket: its id as the user name, and its secret as the password. All
    /// machines get it, also those that are added later.</summary>
    [Parameter]
    [CredentialTransformation]
    [NotUnset]
    public PSCredential? BackupCredential { get; set; }

    private protected override object? Run(Fleet fleet, Inspection inspection)
    {
        Require.FullPaths(BackupTarget.FolderOf(Destination));
        var credentials = BackupTarget.CredentialsOf(BackupCredential);
        var facts = inspection.WithBackups(inspection.OfSettledMembers());
        var keyFile = BackupKeyFile is null ? fleet.Record.BackupKeyFile : FullPath(BackupKeyFile);
        var backup = new BackupTarget(
            Destination, NoEncryption ? null : FindKey(facts, keyFile), credentials);
        var request = new UpdateRequest(OfferFor, SettingChanges.Read(Setting))
        {
            HasNodePath = NodePath is not null,
            RestartsAll = facts.Ready.Any(m => m.Backup.Destination == Destination && IsFailing(m)),
        };
        var plan = BackupPlan.For(facts, request, backup, keyFile, File.Exists(keyFile) && !NewKey);
        if (Execute(fleet, plan)?.Backup.Status is not { } status)
        {
            return null;
        }

        var uploader = facts.Members.FirstOrDefault(member => $"{member.Id:x}" == status.Uploader);
        return new KvBackup(status, uploader?.Name ?? status.Uploader);

        bool IsFailing(MachineFacts m) =>
            fleet.Console.Await(fleet.AccessTo(m).BackupAsync(m)).Problem.Length > 0;
    }

    /// <summary>Returns the content of the key file, with the newest key first.</summary>
    private byte[] FindKey(ClusterFacts facts, string path)
    {
        var known = File.Exists(path)
            ? BackupTarget.ReadKey(path)
            : facts.Machines.Select(m => m.Backup.Key).FirstOrDefault(key => key is not null);
        return NewKey || known is null ? [.. CreateKey(), .. known ?? []] : known;
    }

    private static byte[] CreateKey()
    {
        var key = new byte[32];
        using var random = RandomNumberGenerator.Create();
        random.GetBytes(key);
        return Encoding.ASCII.GetBytes(Convert.ToBase64String(key) + "\n");
    }
}
