using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Remote;

/// <summary>Shows the data and secrets that a command leaves on machines, and how to delete them.</summary>
internal sealed class Leftovers(Fleet fleet)
{
    /// <summary>For machines that stay in the cluster.</summary>
    public void ShowOldData(MachineFacts[] machines) => Show(machines, async machine =>
    {
        var paths = await fleet[machine].ListOldDataAsync().ConfigureAwait(false);
        var text = "unencrypted old data remains. When you no longer need it, " + Deletion(machine, paths);
        return paths.Length > 0 ? [text] : [];
    });

    /// <summary>For machines that no longer have a service.</summary>
    public void ShowAll(MachineFacts[] machines, bool keepsCluster) => Show(machines, async machine =>
    {
        var (paths, backupKeys, auditLogs) = await fleet[machine].ListLeftoversAsync().ConfigureAwait(false);
        List<string> lines = [];
        if (paths.Length > 0)
        {
            // Without settings, no cmdlet can find the data directory again.
            lines.Add(keepsCluster
                ? $"data, settings and keys remain in {paths.Names()}. To delete them, repeat this command "
                    + "with -RemoveData."
                : "unencrypted data or secrets remain. When you no longer need them, "
                    + Deletion(machine, paths));
        }

        if (backupKeys.Length > 0)
        {
            lines.Add("backup keys remain. A backup cannot be restored without its key, so keep a copy. Then "
                + Deletion(machine, backupKeys));
        }

        if (auditLogs.Length > 0)
        {
            lines.Add("the audit log is kept. When you no longer need it, " + Deletion(machine, auditLogs));
        }

        if (machine.Backup.Folder is { } folder)
        {
            lines.Add($"the backup in {folder} and earlier backups are kept. Check whether they are on a "
                + "disk of this machine before you give the machine away.");
        }

        return [.. lines];
    });

    /// <summary>Names each path, because a user's shell cannot expand a wildcard in a private folder before
    /// sudo runs.</summary>
    private static string Deletion(MachineFacts machine, string[] paths) =>
        machine.IsWindows
            ? "run this command in PowerShell on that machine, as an administrator:\n"
                + $"  Remove-Item -Recurse -Force -LiteralPath {Quote(paths, "''").Names()}"
            : "run this command on that machine, as root:\n"
                + $"  rm -rf {string.Join(" ", Quote(paths, @"'\''"))}";

    private static IEnumerable<string> Quote(string[] paths, string apostrophe) =>
        paths.Select(path => $"'{path.Replace("'", apostrophe)}'");

    /// <summary>The changes are complete, so a failure to list the files is only a warning.</summary>
    private void Show(MachineFacts[] machines, Func<MachineFacts, Task<string[]>> describe)
    {
        foreach (var (machine, task) in machines.Select(m => (m, describe(m))).ToList())
        {
            try
            {
                Array.ForEach(fleet.Console.Await(task), line => fleet.Console.Tell($"{machine}: {line}"));
            }
            catch (KvException failure)
            {
                fleet.Console.Warn($"{failure.Message} The remaining data could not be listed. Look in "
                    + $"{machine.DataDirectory}, {machine.LogDirectory} and {machine.SettingsFolder}.");
            }
        }
    }
}
