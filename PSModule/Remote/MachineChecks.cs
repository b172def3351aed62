// Finds the problems that would make an installation fail. Each message names the machine and the remedy.

using System;
using System.Collections;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net.Sockets;
using System.Threading;
using System.Threading.Tasks;
using Kv.PowerShell.Client;
using Kv.PowerShell.Local;
using static System.FormattableString;

namespace Kv.PowerShell.Remote;

internal static class MachineChecks
{
    private const long Mebibyte = 1 << 20;

    /// <summary>Enough for the first log segments, snapshots and the node's reserve.</summary>
    private const long DataSpaceMin = 1024 * Mebibyte;

    /// <summary>The archive, its content, the installed copy, and the previous programs.</summary>
    private const int ProgramCopies = 4;

    private static readonly TimeSpan ClockDifferenceMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(15);

    /// <summary>A machine belongs to the cluster that its settings name in a comment. Without it, it must be one of the known members.</summary>
    public static IEnumerable<string> Ownership(Machine machine, string cluster, IEnumerable<string> members)
    {
        if (machine.Settings?.Cluster is { } other)
        {
            if (!other.Equals(cluster, StringComparison.OrdinalIgnoreCase))
            {
                yield return $"{machine}: it belongs to the cluster '{other}', not '{cluster}'. Correct the name, or remove that cluster with Uninstall-KvCluster -RemoveData.";
            }
        }
        else if (machine.Settings is not null && (machine.Package is not null || machine.Members.Length > 0))
        {
            if (!members.Contains(machine.Host.ToString()))
            {
                yield return $"{machine}: its settings do not name their cluster. If it is '{cluster}', add the line '# Cluster: {cluster}' to kvnode.yaml in {machine.SettingsFolder}.";
            }
        }
        else if (machine.Settings is not null || machine.HasService)
        {
            yield return $"{machine}: it has a kvnode that was installed in another way. Run Uninstall-KvService there, and move {machine.SettingsFolder} and the data away.";
        }
        else if (machine.HasData)
        {
            yield return $"{machine}: {machine.DataDirectory} has data of an unknown cluster. Restore {machine.SettingsFolder}, or move the data away.";
        }
    }

    public static IEnumerable<string> UnfinishedRecovery(IEnumerable<Machine> machines) =>
        from machine in machines
        where machine.Settings?["force-new-cluster"] is not (null or "false")
        select $"{machine}: its next start would drop all other members. Delete force-new-cluster from kvnode.yaml in {machine.SettingsFolder}, or run Repair-KvCluster.";

    public static IEnumerable<string> Resources(Machine machine, ProgramPackage package)
    {
        if (package.System is { } system && system != machine.System)
        {
            yield return $"{machine}: the programs in {package.Folder} are for {system}. Add programs for {machine.System} to -NodePath.";
        }
        else if (package.Runtime is { } major && !machine.HasRuntime(major))
        {
            yield return $"{machine}: the ASP.NET Core Runtime {major} is missing, and this computer has none for {machine.System}. Install it for all users with dotnet in the PATH, or select self-contained programs with -NodePath.";
        }

        if (machine.ProgramSpace < ProgramCopies * package.Size)
        {
            yield return Invariant($"{machine}: the disk for programs has {machine.ProgramSpace / Mebibyte} MiB free. Free at least {ProgramCopies * package.Size / Mebibyte} MiB.");
        }

        if (!machine.HasData && machine.DataSpace < DataSpaceMin)
        {
            yield return Invariant($"{machine}: the disk for {machine.DataDirectory} has {machine.DataSpace / Mebibyte} MiB free. Free at least {DataSpaceMin / Mebibyte} MiB.");
        }
    }

    /// <summary>Compares each clock with the median. Slow responses widen the tolerance, so they cause no false report.</summary>
    public static async Task<IEnumerable<string>> ClocksAsync(IReadOnlyList<Machine> machines)
    {
        var clocks = await Task.WhenAll(machines.Select(static async machine =>
        {
            var before = DateTime.UtcNow;
            var time = new DateTime((await machine.RunAsync("Clock").ConfigureAwait(false)).Get<long>("Ticks"), DateTimeKind.Utc);
            return (Machine: machine, Min: time - DateTime.UtcNow, Max: time - before);
        })).ConfigureAwait(false);
        var median = clocks.OrderBy(static clock => clock.Min).ElementAt(clocks.Length / 2);
        return from clock in clocks
               where clock.Min - median.Max > ClockDifferenceMax || median.Min - clock.Max > ClockDifferenceMax
               select Invariant($"{clock.Machine}: its clock differs from that of {median.Machine} by {(clock.Min - median.Min).Duration().TotalSeconds:0} s. Synchronize the clocks with NTP.");
    }

    /// <summary>Checks that the ports are free, that the machines reach each other's peer port, and this computer their client port.</summary>
    public static async Task<IEnumerable<string>> NetworkAsync(IReadOnlyList<Machine> machines, CancellationToken stop)
    {
        var ports = await Task.WhenAll(machines.Select(static async machine =>
        {
            int[] own = [machine.ClientUrl.Port, machine.Host.PeerUrl.Port];
            var result = await machine.RunAsync("Listen", new() { ["Ports"] = own, ["IsRunning"] = machine.IsRunning }).ConfigureAwait(false);
            return (Machine: machine, Used: own.Intersect(result.Get<int[]>("Used")).ToList());
        })).ConfigureAwait(false);

        // A node that is starting or joining has not opened all of its ports yet.
        bool IsOpen(Machine machine, Uri url) => !machine.IsRunning || ports.Single(p => p.Machine == machine).Used.Contains(url.Port);

        var problems = await Task.WhenAll(machines.Select(async machine =>
        {
            var peers = machines.Where(other => IsOpen(other, other.Host.PeerUrl)).Select(static other => other.Host.PeerUrl.ToString()).ToArray();
            var reached = await machine.RunAsync("Reach", new() { ["Urls"] = peers, ["Milliseconds"] = (int)ConnectTimeout.TotalMilliseconds }).ConfigureAwait(false);
            var failures = reached.Get<string[]>("Failures").Select(static failure => $"it cannot reach {failure}").ToList();
            try
            {
                if (IsOpen(machine, machine.ClientUrl))
                {
                    await KvHttp.ConnectAsync(machine.ClientUrl, ConnectTimeout, stop).ConfigureAwait(false);
                }
            }
            catch (SocketException exception)
            {
                failures.Add($"this computer cannot reach {machine.ClientUrl.Authority} ({exception.Message})");
            }

            return failures.Select(failure => $"{machine}: {failure}. Open the port in the firewall, or specify other addresses with -HostName.");
        })).ConfigureAwait(false);
        await Task.WhenAll(machines.Select(static machine => machine.RunAsync("StopListening"))).ConfigureAwait(false);
        return ports.Where(static p => !p.Machine.IsRunning)
            .SelectMany(static p => p.Used.Select(port => Invariant($"{p.Machine}: port {port} is in use. Stop the program that listens there.")))
            .Concat(problems.SelectMany(static found => found));
    }

    /// <summary>Asks a machine whether its member is ready, which does not depend on this computer's network or clock.</summary>
    public static async Task<bool> IsReadyAsync(Machine machine)
    {
        var result = await machine.RunAsync("Probe", ProbeOf(machine)).ConfigureAwait(false);
        return result.Get<string>("Response").StartsWith("HTTP/1.1 200", StringComparison.Ordinal);
    }

    public static Hashtable ProbeOf(Machine machine) => new() { ["Url"] = machine.Endpoint, ["Milliseconds"] = (int)ConnectTimeout.TotalMilliseconds };

    /// <summary>Returns the hosts whose peer port a machine reaches.</summary>
    public static async Task<string[]> ReachedAsync(Machine machine, string[] hosts)
    {
        var urls = Array.ConvertAll(hosts, static host => JoinHost.Parse(host).PeerUrl);
        var result = await machine.RunAsync("Reach", new() { ["Urls"] = urls, ["Milliseconds"] = (int)ConnectTimeout.TotalMilliseconds }).ConfigureAwait(false);
        return [.. hosts.Where((_, i) => !result.Get<string[]>("Failures").Any(failure => failure.StartsWith(urls[i].Authority + " ", StringComparison.Ordinal)))];
    }

    /// <summary>Returns the paths that the service cannot read (r:PATH) or write (w:PATH).</summary>
    public static async Task<string[]> DeniedAsync(Machine machine, params string[] paths) => paths.Length == 0 ? []
        : (await machine.RunAsync("Access", new() { ["Paths"] = paths, ["Unit"] = File.ReadAllText(ServiceFiles.PathOf(ServiceFiles.Unit)) }).ConfigureAwait(false))
            .Get<string[]>("Denied");

    /// <summary>Checks the files in the settings with the rights of the service. An unchanged backup may be failing, which must not block an update.</summary>
    public static async Task<IEnumerable<string>> PathsAsync(Machine machine, SettingsText settings, IEnumerable<string> changed)
    {
        var backup = changed.Contains("backup-to") ? BackupTarget.FolderOf(settings["backup-to"]) : null;
        var written = settings.LogFiles.Append(settings["audit-log"]).Append(backup).OfType<string>()
            .Where(path => !path.StartsWith("/dev/", StringComparison.Ordinal) && (machine.HasService || !IsCreated(path)));
        var read = settings.Keys.Where(static key => key.EndsWith("-file", StringComparison.Ordinal) && key != "cluster-key-file").Select(key => settings[key])
            .Where(static path => path?[0] == '/');
        return from denied in await DeniedAsync(machine, [.. written.Select(static path => "w:" + path), .. read.Select(static path => "r:" + path)]).ConfigureAwait(false)
               let path = denied.Substring(2)
               select denied[0] == 'r' ? $"{machine}: the service cannot read {path}. Let the user kvnode read it, outside of /home and /root."
                   : path == backup ? $"{machine}: the service cannot write to {path}. Omit backup-to, and run Enable-KvBackup afterwards."
                   : $"{machine}: the service cannot write {path}. Choose a path below /var/lib/kvnode, or give the folder to the user kvnode and add it to ReadWritePaths with 'systemctl edit kvnode'.";

        bool IsCreated(string path) => path.StartsWith("/var/lib/kvnode/", StringComparison.Ordinal) || path.StartsWith(machine.DataDirectory + "/", StringComparison.Ordinal);
    }

    /// <summary>Selects the problems in the output of kvnode check. The node only warns about a misspelled setting.</summary>
    public static IEnumerable<string> Settings(Machine machine, IEnumerable<string> findings, IEnumerable<string> changed) =>
        from line in findings
        let text = line.Substring(line.IndexOf(' ') + 1).Trim()
        where line.StartsWith("failed", StringComparison.Ordinal)
            ? !(machine.HasService && text.StartsWith("listen on", StringComparison.Ordinal))
                // The check had an empty data directory, so it took the machine for a new member.
                && !text.StartsWith("initial cluster", StringComparison.Ordinal)
            : changed.Any(key => text.Contains($"unrecognized key \"{key}\""))
        let remedy = text.StartsWith("identities:", StringComparison.Ordinal)
            ? "Pass valid rules, and the files that they name, to Update-KvCluster -IdentityFile"
            : "Correct it with -Setting"
        select $"{machine}: {text.Replace("check.yaml", "kvnode.yaml").Replace(" is ignored", null).TrimEnd('.')}. {remedy}.";

    /// <summary>Selects the warnings about issuers of identity tokens. A running member would notice a wrong file only at its next refresh.</summary>
    public static IEnumerable<string> Issuers(Machine machine, IEnumerable<string> findings) =>
        from line in findings
        where line.StartsWith("warning  identities: ", StringComparison.Ordinal)
        select $"{machine}{line.Substring(line.IndexOf(':'))}";
}
