using System;
using System.IO;
using System.Linq;
using System.Management.Automation;
using System.Security.Cryptography;
using System.Text;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;
using Kv.PowerShell.Remote;

namespace Kv.PowerShell.Commands;

/// <summary>Turns on the continuous backup of an installed cluster, or moves it to another destination.</summary>
[Cmdlet(VerbsLifecycle.Enable, "KvBackup", SupportsShouldProcess = true, DefaultParameterSetName = Encrypted)]
[OutputType(typeof(KvBackup))]
public sealed class EnableKvBackupCommand : RestartCommandBase
{
    private const string Encrypted = "Encrypted";

    private BackupTarget _target = new(null, null);

    /// <summary>The full path of a folder on a share that all machines have mounted, or s3://bucket/prefix.</summary>
    [Parameter(Mandatory = true, Position = 2)]
    [ValidateNotNullOrEmpty]
    public string Destination { get; set; } = string.Empty;

    /// <summary>The file on this computer with the encryption key. It is created if it does not exist. By default, backup.key next to the
    /// cluster's ca.crt.</summary>
    [Parameter(ParameterSetName = Encrypted)]
    [ValidateNotNullOrEmpty]
    public string? BackupKeyFile { get; set; }

    /// <summary>Does not encrypt the backup.</summary>
    [Parameter(ParameterSetName = nameof(NoEncryption), Mandatory = true)]
    public SwitchParameter NoEncryption { get; set; }

    private protected override bool KeepsPrograms(Machine machine) => NodePath is null;

    private protected override SettingsText SettingsFor(Machine machine) => _target.In(base.SettingsFor(machine), machine);

    private protected override object? Run()
    {
        RequireFullPaths(BackupTarget.FolderOf(Destination));
        Survey();
        Refuse(Machines.Except(Serving).Select(static machine => $"{machine}: its member is not ready. Start it with Install-KvCluster."), KvErrorId.NodeNotReady);
        var members = Members(Machines[0]);
        Refuse(Voters(Machines[0]).Keys.Except(OwnHosts).Select(static host => $"{host}: all members need the same backup. Add its session."));
        var current = Machines.Where(m => m.Settings!["backup-to"] == Destination).ToList();
        Refuse(current.Where(m => NoEncryption && m.BackupKey is not null).Take(1).Select(static machine => $"{machine}: that backup is encrypted. Choose another -Destination."));
        var keyFile = BackupKeyFile is null ? Record.BackupKeyFile : FullPath(BackupKeyFile);
        _target = new(Destination, NoEncryption ? null : FindKey(keyFile));

        // A service sees a new folder only after a restart.
        var all = Plan(restartsAll: current.Any(m => !m.IsEdited && Await(Access.BackupAsync(m)).Problem.Length > 0));
        var restarts = all.Count > 0 ? $", after restarting {Names(all)} one at a time" : null;
        if (!ShouldProcess(Names(Machines), $"Back up cluster '{Name}' to {BackupTarget.Shown(Destination)}{restarts}"))
        {
            return null;
        }

        if (_target.Key is { } key && !File.Exists(keyFile))
        {
            Directory.CreateDirectory(Record.Folder);
            WriteBytes(keyFile, false, key);
            WriteWarning($"Keep a copy of {keyFile} in a safe place. Without it, the backup is lost together with the machines.");
        }

        if (all.Count > 0)
        {
            Begin("Preparing the destination");
            Await(_target.PrepareAsync(Machines, mayExist: current.Count > 0 || Machines.All(static m => m.Settings!["backup-to"] is null)));
            Stage(all);
        }

        Complete(Roll(all, null));
        var status = WaitForRestorePoint();
        return new KvBackup(status, members.FirstOrDefault(m => FormattableString.Invariant($"{m.Id:x}") == status.Uploader)?.Name ?? status.Uploader);
    }

    private byte[] FindKey(string path)
    {
        var key = File.Exists(path) ? ReadBackupKey(path) : Machines.Select(static m => m.BackupKey).OfType<byte[]>().FirstOrDefault() ?? NewKey();
        Refuse(Machines.Where(m => m.BackupKey is { } own && SettingsText.FromBytes(own).ToString() != SettingsText.FromBytes(key).ToString()).Select(machine =>
            $"{machine}: {machine.BackupKeyFile} differs from {path}. Specify a copy of the cluster's key, or a new file, with -BackupKeyFile."));
        return key;
    }

    private static byte[] NewKey()
    {
        var key = new byte[32];
        using var random = RandomNumberGenerator.Create();
        random.GetBytes(key);
        return Encoding.ASCII.GetBytes(Convert.ToBase64String(key) + "\n");
    }
}
