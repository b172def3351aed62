using System.Diagnostics;
using Checking;
using Torture.Hosts;

namespace Torture.Runs;

/// <summary>Saves the data of a round that violated a rule.</summary>
internal static class Evidence
{
    /// <summary>Writes history and faults, and copies logs and data directories.</summary>
    /// <returns>The directory.</returns>
    public static string Keep(string directory, Round round, Cluster cluster)
    {
        directory = Keep(directory, round.History, round.Violations);
        File.WriteAllLines(Path.Combine(directory, "faults.txt"), round.Faults.Select(fault => $"{fault}"));
        foreach (var member in cluster.Members)
        {
            member.Kill();
            using var copy = Process.Start("/usr/bin/cp", ["-r", member.Disk.Directory, directory]);
            copy.WaitForExit();
            File.Copy(member.LogFile, Path.Combine(directory, Path.GetFileName(member.LogFile)), overwrite: true);
        }

        return directory;
    }

    /// <summary>Writes the history.</summary>
    /// <returns>The directory.</returns>
    public static string Keep(string directory, History history, IEnumerable<Violation> violations)
    {
        directory = Path.GetFullPath(Path.Combine(directory, $"{DateTime.UtcNow:yyyyMMdd-HHmmss}"));
        Directory.CreateDirectory(directory);
        File.WriteAllLines(Path.Combine(directory, "violations.txt"), violations.Select(violation => $"{violation}"));
        File.WriteAllLines(Path.Combine(directory, "history.txt"), Lines(history));
        return directory;
    }

    /// <summary>All events in the order in which they were recorded.</summary>
    private static IEnumerable<string> Lines(History history) => history.Operations
        .Select(operation => (Order: operation.CallOrder, Text: $"{operation}"))
        .Concat(history.Watches.Select(watch => (Order: watch.CallOrder, Text: $"{watch}, created at {watch.CreatedRevision}")))
        .Concat(history.Watches.SelectMany(watch => watch.Responses.Select(response => (response.Order, Text: Describe(watch, response)))))
        .OrderBy(line => line.Order).Select(line => $"{line.Order,8} {line.Text}")
        .Concat(history.Leases.Select(lease => $"lease {lease.Id:x} of {lease.Ttl / 1_000_000} ms, granted at {lease.GrantCall / 1_000_000}, renewed until {lease.LastRenewal / 1_000_000}"))
        .Concat(history.Locks.Select(held => $"{held}"));

    private static string Describe(WatchRecord watch, WatchResponse response) =>
        $"watch #{watch.Id} [{response.Time / 1_000_000} ms] revision {response.Revision}"
        + $"{(response.Canceled ? $", ended, compacted {response.CompactRevision}" : "")}: {string.Join("; ", response.Events)}";
}
