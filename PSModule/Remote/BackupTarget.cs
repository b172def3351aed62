// The destination and the key of a cluster's backup, and how machines get access to them.

using System;
using System.Collections;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using System.Text.RegularExpressions;
using System.Threading.Tasks;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Remote;

/// <param name="destination">Null for no backup.</param>
/// <param name="key">Null for no encryption.</param>
internal sealed class BackupTarget(string? destination, byte[]? key)
{
    public string? Destination => destination;

    public byte[]? Key => key;

    public static string? FolderOf(string? address) => address?.Contains("://") == false ? address : null;

    /// <summary>Hides the credentials in a URL.</summary>
    public static string Shown(string text) => Regex.Replace(text, "(?<=://).*@", string.Empty);

    /// <summary>Returns a new destination next to an old one.</summary>
    public static string After(string address, string stamp)
    {
        var query = FolderOf(address) is null && address.IndexOf('?') is >= 0 and var at ? address.Substring(at) : string.Empty;
        var path = address.Substring(0, address.Length - query.Length).TrimEnd('/', '\\');
        return (Regex.IsMatch(path, "^s3://[^/]*$") ? path + "/kv" : Regex.Replace(path, @"-\d{8}-\d{6}$", string.Empty)) + $"-{stamp}{query}";
    }

    /// <summary>Runs "kvnode backup" as the service, and returns its output.</summary>
    public static async Task<string[]> RunAsync(Machine machine, params string[] arguments) =>
        (await machine.RunAsync("Backup", new() { ["Arguments"] = arguments, ["DataDirectory"] = machine.DataDirectory }).ConfigureAwait(false)).Get<string[]>("Lines");

    public SettingsText In(SettingsText settings, Machine machine) =>
        settings.With("backup-to", destination).With("backup-key-file", key is null || destination is null ? null : machine.BackupKeyFile);

    /// <summary>The arguments of the step AllowBackup.</summary>
    public Hashtable For(Machine machine, bool creates = false) =>
        new() { ["BackupFolder"] = FolderOf(destination), ["BackupKey"] = key, ["BackupKeyFile"] = machine.BackupKeyFile, ["Creates"] = creates };

    /// <summary>Lets the first machine create the destination, and checks that all services can use the same one.</summary>
    /// <exception cref="KvNodeException">They cannot, or it has another backup.</exception>
    public async Task<BackupTarget> PrepareAsync(IReadOnlyList<Machine> machines, bool mayExist)
    {
        await Task.WhenAll(machines.Select((machine, i) => machine.RunAsync("AllowBackup", For(machine, creates: i == 0)))).ConfigureAwait(false);
        try
        {
            await RunAsync(machines[0], "init", destination!).ConfigureAwait(false);
        }
        catch (KvNodeException refusal) when (mayExist && refusal.Message.Contains("already contains a backup"))
        {
            // The members check that it is their own.
        }

        string[] paths = FolderOf(destination) is { } folder ? [$"r:{folder}/cluster.json", $"w:{folder}"] : [];
        var denied = await Task.WhenAll(machines.Select(machine => MachineChecks.DeniedAsync(machine, paths))).ConfigureAwait(false);
        return string.Join(", ", machines.Where((_, i) => denied[i].Length > 0)) is { Length: > 0 } names
            ? throw new KvNodeException(
                KvErrorId.MachineUnfit,
                ErrorCategory.InvalidOperation,
                $"{names}: the service cannot use the folder {destination} that {machines[0]} has prepared. Mount the same share on all machines, "
                + "outside of /tmp and /home, and give the user kvnode the same id. Or use a bucket.")
            : this;
    }
}
