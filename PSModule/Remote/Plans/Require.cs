using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.RegularExpressions;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Remote;

/// <summary>The conditions that plans share. They throw a <see cref="RefusalException"/>.</summary>
internal static class Require
{
    public const long Mebibyte = 1 << 20;

    /// <summary>Enough for the first log segments, snapshots and the node's reserve.</summary>
    private const long DataSpaceMin = 1024 * Mebibyte;

    /// <summary>The archive, its content, the installed copy, and the previous programs.</summary>
    private const int ProgramCopies = 4;

    /// <summary>The previous release. A cluster upgrades only from there.</summary>
    public static readonly Version OldestRelease = new(0, 8, 0);

    public static string Names<T>(this IEnumerable<T> items) => string.Join(", ", items);

    public static void That(bool holds, string problem, string errorId = KvErrorId.MachineUnfit)
    {
        if (!holds)
        {
            throw new RefusalException(problem, errorId);
        }
    }

    public static void None(IEnumerable<string?> problems, string errorId = KvErrorId.MachineUnfit)
    {
        var message = string.Join("\n", problems.OfType<string>());
        That(message.Length == 0, message, errorId);
    }

    /// <summary>The installer and systemd cannot take every character.</summary>
    public static void FullPaths(params string?[] paths) => None(
        from path in paths
        where path is not null && !Regex.IsMatch(path, """^(/|\\\\|[A-Za-z]:[\\/])[^\p{Cc}"'#]+\z""")
        select $"'{path}' cannot be used. Specify the full path of a folder on the machines, without "
            + "quotes or #.",
        KvErrorId.ParameterConflict);

    /// <summary>Each name that a parameter lists must be that of a machine with a session.</summary>
    public static void Sessions(ClusterFacts facts, string parameter, IEnumerable<string> names) => None(
        from name in names
        where !facts.Machines.Any(machine => machine.IsNamed(name))
        select $"{parameter} names '{name}', but the sessions are {facts.Machines.Names()}.",
        KvErrorId.ParameterConflict);

    /// <summary>Programs that are missing or damaged have no release, and pass this check.</summary>
    public static void SupportedRelease(ClusterFacts facts) => None(
        from machine in facts.Machines
        where machine.Version is not null && machine.Version < OldestRelease
        select $"{machine}: it has Kv {machine.Version}, but this module needs {OldestRelease} or later. "
            + $"Upgrade to {OldestRelease} first, with Update-KvCluster of the module {OldestRelease}.");

    /// <summary>A machine belongs to the cluster that its settings name in a comment. Without that, it must
    /// be a known member.</summary>
    public static void Ownership(ClusterFacts facts)
    {
        var members = facts.Machines.Where(IsNamed).SelectMany(m => m.RecordedMembers)
            .Concat(facts.Local.Members).ToList();
        None(facts.Machines.Where(m => !IsNamed(m)).Select(machine => machine switch
        {
            { Settings.Cluster: { } other } =>
                $"{machine}: it belongs to the cluster '{other}', not '{facts.Name}'. Correct the name, or "
                + "remove that cluster with Uninstall-KvCluster -RemoveData.",
            { Settings: not null } and ({ Package: not null } or { RecordedMembers.Length: > 0 }) =>
                members.Contains(machine.Address)
                    ? null
                    : $"{machine}: its settings do not name their cluster. If it is '{facts.Name}', add the "
                        + $"line '# Cluster: {facts.Name}' to kvnode.yaml in {machine.SettingsFolder}.",
            { Settings: not null } or { HasService: true } =>
                $"{machine}: it has a kvnode that was installed in another way. Run Uninstall-KvService "
                + $"there, and move {machine.SettingsFolder} and the data away.",
            { HasData: true } =>
                $"{machine}: {machine.DataDirectory} has data of an unknown cluster. Restore "
                + $"{machine.SettingsFolder}, or move the data away.",
            _ => null,
        }));

        bool IsNamed(MachineFacts m) =>
            facts.Name.Equals(m.Settings?.Cluster, StringComparison.OrdinalIgnoreCase);
    }

    public static void Installed(ClusterFacts facts) => None(
        from machine in facts.Machines
        where !machine.HasService || machine.Key is null
        select $"{machine}: cluster '{facts.Name}' is not installed there. Run Install-KvCluster first.");

    /// <summary>For commands that change a running cluster.</summary>
    public static void Manageable(ClusterFacts facts)
    {
        Ownership(facts);
        Installed(facts);
        NoForcedStart(facts);
        That(
            facts.Returned.Length == 0,
            $"{facts.Returned.Names()}: a restore or repair has replaced this cluster, and the current one "
            + $"is on {facts.Current.Names()}. Run Install-KvCluster with the same sessions.");
        OneCluster(facts, facts.Machines);
    }

    /// <summary>Requires that the state of these machines is known, and that of the current
    /// cluster.</summary>
    public static void OneCluster(ClusterFacts facts, MachineFacts[] machines)
    {
        None(from machine in machines
             where machine.IsReady == Answer.Unknown
             select $"{machine}: {machine.Problem}. " + (machine.Settings.LocksOutCmdlets()
                 ? "A member that was started with cert-file refuses the cmdlets. Remove cert-file and "
                     + $"key-file from kvnode.yaml in {machine.SettingsFolder}, restart the service, and "
                     + "pass the certificate to Update-KvCluster -CertificateFile."
                 : $"Check the firewall for port {machine.ClientUrl.Port}, and this computer's clock."));
        var clusters = machines.Where(m => m.Data.ClusterId is not null).ToLookup(m => m.Data.ClusterId);
        var list = string.Join("; ", clusters.Select(same => $"{same.Key} on {same.Names()}"));
        That(
            clusters.Count < 2,
            $"The machines run different clusters named '{facts.Name}': {list}. {KeepOne(facts)}");
        SameAsProfile(facts, machines);
    }

    /// <summary>Refuses machines of another cluster than the profile's, unless the profile is the outdated
    /// one: its cluster was replaced, or its machines have another one now.</summary>
    public static void SameAsProfile(ClusterFacts facts, MachineFacts[] machines)
    {
        var local = facts.Local;
        var found = Array.FindAll(machines, m => m.Data.ClusterId is not null);
        if (found.Length > 0 && local.ClusterId is { } id)
        {
            That(
                found.Any(m => m.Data.ClusterId == id
                    || local.Endpoints.Contains(m.Endpoint)
                    || m.Settings?.ReplacedClusters.Contains(id) == true),
                $"{found.Names()}: this is cluster {found[0].Data.ClusterId}, but the profile '{facts.Name}' "
                + $"has {id} at {local.Endpoints.Names()}. If that was restored without these machines, take "
                + "them back with Install-KvCluster and sessions to both. If it no longer exists, delete "
                + $"{local.ProfileFile}.");
        }
    }

    /// <summary>Returns the advice for two clusters, neither of which is known to replace the
    /// other.</summary>
    public static string KeepOne(ClusterFacts facts)
    {
        var known = facts.Machines.Where(m => m.Data.ClusterId is { } id && id == facts.Local.ClusterId);
        var hint = known.Any() ? $"This computer's profile is for the one on {known.Names()}. " : null;
        return hint + "Keep one: stop the other with Uninstall-KvCluster, set its data aside with "
            + "Remove-KvMachine, and run Install-KvCluster for all machines.";
    }

    public static void NoForcedStart(ClusterFacts facts) => None(
        from machine in facts.Machines
        where machine.Settings?["force-new-cluster"] is not (null or "false")
        select $"{machine}: its next start would drop all other members. Delete force-new-cluster from "
            + $"kvnode.yaml in {machine.SettingsFolder}, or run Repair-KvCluster.");

    /// <summary>Returns the members of a cluster that has a ready one.</summary>
    public static MemberFacts[] MemberList(ClusterFacts facts)
    {
        That(
            facts.Listed is not null,
            $"{facts.Ready[0]}: this needs the JSON API. Turn it on with Update-KvCluster -NoSnapshot "
            + "-Setting @{ 'enable-grpc-gateway' = $null }.");
        return facts.Listed!;
    }

    /// <summary>Returns what a machine lacks for new programs.</summary>
    public static IEnumerable<string> Shortages(Installation next)
    {
        if (next is not { Machine: var machine, Programs: { } programs })
        {
            yield break;
        }

        if (programs.Problem is not null)
        {
            yield return $"{machine}: {programs.Problem}";
        }

        if (machine.ProgramSpace < ProgramCopies * programs.Size)
        {
            yield return Lacks("programs", machine.ProgramSpace, ProgramCopies * programs.Size);
        }

        if (!machine.HasData && machine.DataSpace < DataSpaceMin)
        {
            yield return Lacks(machine.DataDirectory, machine.DataSpace, DataSpaceMin);
        }

        string Lacks(string what, long free, long needed) => $"{machine}: the disk for {what} has "
            + $"{free / Mebibyte} MiB free. Free at least {needed / Mebibyte} MiB.";
    }
}
