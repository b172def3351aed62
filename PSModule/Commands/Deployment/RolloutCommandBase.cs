using System;
using System.Collections;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Management.Automation;
using System.Text;
using System.Text.RegularExpressions;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;
using Kv.PowerShell.Remote;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets that bring programs and settings to a temporary folder on the machines, and check them there.</summary>
public abstract class RolloutCommandBase : RunningClusterCommandBase
{
    /// <summary>Well below the 10 MB that remoting endpoints accept by default.</summary>
    private const int PartBytes = 2 << 20;

    private ProgramSource? _programs;

    /// <summary>The kvnode program on this computer, in a folder with its other files. For machines with different systems, specify
    /// one for each system. By default, the newer of the program that Start-KvNode uses and the one in the module's
    /// package.</summary>
    [Parameter]
    [ValidateNotNullOrEmpty]
    public string[]? NodePath { get; set; }

    /// <summary>Flags of kvnode with their values, such as @{ 'quota-backend-bytes' = 4GB }. The value $null removes a setting.
    /// Addresses, certificates and the data directory cannot be set.</summary>
    [Parameter]
    [ValidateNotNull]
    public IDictionary? Setting { get; set; }

    private protected IReadOnlyDictionary<string, string?> Changes { get; set; } = new Dictionary<string, string?>();

    private protected ProgramSource Programs => _programs ??=
        NodePath is null ? Await(ProgramSource.FindAsync(Stop)) : ProgramSource.Of(NodePath.Select(path => NodeProgram.FindFile(FullPath(path))));

    /// <inheritdoc/>
    protected override void BeginProcessing() => Try(Name, () => Changes = SettingChanges.Read(Setting));

    /// <summary>Returns the files for a machine's folder identity.</summary>
    private protected virtual Hashtable IdentityFilesFor(Machine machine) => machine.IdentityFiles;

    /// <summary>Copies a file to the temporary folder of each machine.</summary>
    private protected void Upload(string what, string name, Dictionary<Machine, Stream> files)
    {
        var status = $"Copying {what} to {Names(files.Keys)}";
        Begin(status);
        var size = files.Values.Max(static file => file.Length);
        for (long offset = 0; offset <= size; offset += PartBytes)
        {
            Show(FormattableString.Invariant($"{status}: {100 * offset / (size + 1)}%"));
            OnAll(files.Where(file => offset <= file.Value.Length), file =>
            {
                using var reader = new BinaryReader(file.Value, Encoding.UTF8, true);
                return file.Key.RunAsync("Receive", new() { ["Name"] = name, ["Part"] = reader.ReadBytes(PartBytes) });
            });
        }
    }

    /// <summary>Copies the programs, checks that they run, and returns their versions.</summary>
    private protected Version?[] CopyPrograms(IReadOnlyList<Machine> machines)
    {
        if (machines.Count > 0)
        {
            Upload("the programs", "programs.zip", machines.ToDictionary(static m => m, Stream (m) => new MemoryStream(Programs.For(m).ArchiveFor(m))));
        }

        return Array.ConvertAll(
            OnAll(machines, machine => machine.RunAsync("Unpack", new() { ["Files"] = Programs.For(machine).Hashes })),
            static result => ProgramPackage.VersionIn(result.Get<string>("Version")));
    }

    /// <summary>Adds settings and key, and checks them with the new program and with the rights of the service.</summary>
    private protected void CopySettings(IReadOnlyList<Machine> machines, Func<Machine, SettingsText> settings, Func<Machine, byte[]> key)
    {
        Begin("Checking the settings");
        var results = OnAll(machines, machine => machine.RunAsync("Configure", new()
        {
            ["IdentityFiles"] = IdentityFilesFor(machine),
            ["Files"] = new Hashtable
            {
                ["settings/kv.key"] = key(machine),
                ["settings/kvnode.yaml"] = settings(machine).ToBytes(),
                ["settings/check.yaml"] = Checked(machine).With("data-dir", null).With("wal-dir", null).With("cluster-key-file", "kv.key").ToBytes(),
            },
        }));
        Refuse(machines.SelectMany((machine, i) => MachineChecks.Settings(machine, results[i].Get<string[]>("Findings"), Changes.Keys)));
        Refuse(OnAll(machines, machine => MachineChecks.PathsAsync(machine, Checked(machine), Changes.Keys)).SelectMany(static problems => problems));
        foreach (var warning in machines.SelectMany((machine, i) => MachineChecks.Issuers(machine, results[i].Get<string[]>("Findings"))))
        {
            WriteWarning(warning);
        }

        // A new member gets the key of the backup with its installation. An old member's identity rules must not block other changes.
        SettingsText Checked(Machine machine)
        {
            var skipped = machine.Package is null ? "backup-key-file" : IdentityFiles.Key;
            return Changes.ContainsKey(skipped) ? settings(machine) : settings(machine).With(skipped, null);
        }
    }

    /// <summary>Only an upload shows that a destination in -Setting works. Members without a session still use another one.</summary>
    private protected void ConfirmNewBackup(KvCluster cluster)
    {
        if (Changes.TryGetValue("backup-to", out var destination) && destination is not null && cluster.Endpoint.Length == Machines.Count)
        {
            WaitForRestorePoint();
        }
    }

    /// <summary>The installer and systemd cannot take every character.</summary>
    private protected static void RequireFullPaths(params string?[] paths) => Refuse(
        paths.Where(static path => path is not null && !Regex.IsMatch(path, """^(/|\\\\|[A-Za-z]:[\\/])[^\p{Cc}"'#]+\z""")).Select(static path =>
            $"'{path}' cannot be used. Specify the full path of a folder on the machines, without quotes or #."),
        KvErrorId.ParameterConflict);

    /// <summary>Reads the keys of a backup in any encoding.</summary>
    private protected static byte[] ReadBackupKey(string path) => SettingsText.FromBytes(File.ReadAllBytes(path)).ToBytes();
}
