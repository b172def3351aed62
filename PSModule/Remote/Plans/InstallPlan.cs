using System.Collections.Generic;
using System.Linq;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Remote;

/// <summary>Creates a cluster, or adds and starts members. It restarts no member of the current
/// cluster.</summary>
internal static class InstallPlan
{
    public static Plan For(ClusterFacts facts, SetupRequest request, string password)
    {
        Require.NoForcedStart(facts);
        if (facts.Machines.Any(m => m.HasData))
        {
            return ForExisting(facts, request);
        }

        var missing = request.Missing(facts);
        Require.None([SignOfEarlierCluster(facts)], KvErrorId.QuorumLost);
        Require.That(
            request.Replaced.Length == 0,
            $"{facts.Machines.Names()}: no data was found. With -Replace, also pass sessions to the members "
            + "that stay.",
            KvErrorId.ParameterConflict);
        MachineFacts[] stopped = [.. facts.Machines.Where(m => !m.IsRunning)];
        List<Step> steps =
        [
            new Step.Install(missing),
            new Step.Start(stopped),
            new Step.Create(facts.Machines, password),
            new Step.AwaitReady(facts.Machines),
            new Step.Complete(facts.Machines, [.. stopped.Select(m => m.Name)]),
        ];

        // Only an upload shows that a destination in -Setting works.
        if (missing.Count(next => next.Settings["backup-to"] is not null) == facts.Machines.Length)
        {
            steps.Add(new Step.AwaitRestorePoint(IsRequired: true));
        }

        return new(facts.Machines.Names(), $"Create cluster '{facts.Name}'", [.. steps])
        {
            Staged = missing,
            Warnings = [.. Warnings(facts, request, missing, [])],
        };
    }

    public static Plan ForExisting(ClusterFacts facts, SetupRequest request)
    {
        var missing = request.Missing(facts);
        Require.That(
            facts.Current.Any(m => m.HasData),
            $"{facts.Current.Names()}: the current cluster has no data there. Run Restore-KvCluster.",
            KvErrorId.QuorumLost);
        MachineFacts[] stopped = [.. facts.Current.Where(m => !m.IsRunning)];
        if (facts.Ready.Length > 0)
        {
            var members = Require.MemberList(facts).Select(member => member.Address).ToList();
            Require.None(
                from machine in stopped
                where machine.HasData && !members.Contains(machine.Address)
                select $"{machine}: it has data, but is not a member. Set that data aside with "
                    + "Remove-KvMachine, and run the command again.");
        }

        Require.OneCluster(facts, [.. facts.Current.Where(m => m.HasData)]);
        if (facts.Ready.Length == 0)
        {
            RequireMajorityWithData(facts);
        }

        var dead = Replacements.ToRemove(facts, request);
        MachineFacts[] changed = [.. facts.Machines.Intersect([.. stopped, .. facts.Returned])];
        Step[] steps =
        [
            // A dead voter would keep the leader from adding a member.
            .. dead.Select(member => new Step.RemoveMember(facts.Ready.First(HasMemberList), member)),

            // The settings change before the data, by which a repeated run recognizes a machine.
            new Step.Install(missing),
            new Step.SetAside(facts.Returned, "old-" + facts.Stamp),
            new Step.Edit(facts.Machines, (_, settings) => settings.With("force-new-cluster", null)),
            new Step.Start(changed),
            new Step.AwaitReady(facts.Machines),
            new Step.Complete(facts.Machines, [.. changed.Select(m => m.Name)]),
        ];
        var plan = changed.Length > 0
            ? new Plan(changed.Names(), $"Install or start members of cluster '{facts.Name}'", steps)
            : new Plan(facts.Machines.Names(), $"Wait for cluster '{facts.Name}'", steps);
        if (dead.Length > 0)
        {
            plan = plan with
            {
                Action = $"Remove the dead {dead.Select(m => m.Host).Names()} from cluster '{facts.Name}', "
                    + "and then install or start members",
            };
        }

        var serving = facts.Returned.Where(m => m.IsReady != Answer.No).Names();
        return plan with
        {
            Staged = missing,
            Warnings =
            [
                .. dead.Select(member => RemovalPlan.LeftBehind(member.Address)),
                .. ReturnWarnings(facts),
                .. Warnings(facts, request, missing, dead),
            ],
            Notes = [.. request.KeptCertificates(facts)],
            Question = serving.Length > 0
                ? $"The old cluster on {serving} may still serve clients. Stop it, and set its data aside?"
                : null,
        };

        static bool HasMemberList(MachineFacts machine) => machine.Members is not null;
    }

    public static IEnumerable<string> ReturnWarnings(ClusterFacts facts) =>
        from machine in facts.Returned
        let revision = machine.Data.Revision is { } known ? $" up to revision {known}" : null
        select $"{machine}: a restore or repair has replaced its cluster. Its data{revision} is set aside, "
            + "including any writes that it has accepted since.";

    /// <summary>A new cluster would hide a loss, or compete with members that have no session.</summary>
    private static string? SignOfEarlierCluster(ClusterFacts facts)
    {
        var local = facts.Local;
        var members = facts.Machines.SelectMany(m => m.RecordedMembers).Union(local.Members).ToList();
        if (members.Count > 0)
        {
            return $"{facts.Machines.Names()}: no data was found, but cluster '{facts.Name}' has run on "
                + $"{members.Names()}. Add a session to a member that has its data, or run "
                + "Restore-KvCluster. To start again without data, run Uninstall-KvCluster -RemoveData and "
                + $"delete {local.MembersFile}.";
        }

        if (local.IsImported)
        {
            return $"{facts.Machines.Names()}: no data was found, but the profile '{facts.Name}' has "
                + $"{local.Endpoints.Names()}. Add a session to one of these members, choose another name, "
                + $"or delete {local.ProfileFile}.";
        }

        var listed = facts.Machines.SelectMany(m => m.Settings?["join"]?.Split(',') ?? [])
            .Except(facts.Hosts);
        return listed.Any()
            ? $"{listed.Names()}: an earlier run included this host, so it may have data. Add its session, "
                + "or start again with Uninstall-KvCluster -RemoveData."
            : null;
    }

    /// <summary>Otherwise, empty machines cannot join.</summary>
    private static void RequireMajorityWithData(ClusterFacts facts)
    {
        var survivors = facts.Current.Where(m => m.HasData).ToList();
        var members = survivors.SelectMany(m => m.RecordedMembers).Distinct().ToList();
        var wiped = facts.Machines.Except(survivors).Where(m => members.Contains(m.Address)).ToList();
        Require.That(
            wiped.Count == 0 || 2 * wiped.Count < members.Count,
            $"{wiped.Names()}: the data is lost, so cluster '{facts.Name}' has no quorum. Recover it from "
            + $"{survivors.Names()} with Repair-KvCluster, or run Restore-KvCluster.",
            KvErrorId.QuorumLost);
    }

    private static IEnumerable<string> Warnings(
        ClusterFacts facts, SetupRequest request, Installation[] missing, MemberFacts[] dead)
    {
        if (missing.Length > 0 && facts.Machines.Length < 3 && !facts.Machines.Any(m => m.HasData))
        {
            yield return $"This creates a new, empty cluster '{facts.Name}' on {facts.Machines.Names()}. To "
                + "add machines to an existing one, also pass a session to one of its members.";
        }

        var different = facts.Current
            .Where(m => m.IsInstalled && (request.IsIgnoredBy(m) || !request.Programs(m).IsInstalled));
        if (different.Any())
        {
            yield return $"{different.Names()}: other programs or settings are installed. Update-KvCluster "
                + "replaces them.";
        }

        var count = facts.Current.SelectMany(m => m.RecordedMembers).Union(facts.Hosts)
            .Except(dead.Select(m => m.Address)).Count();
        if (missing.Length > 0 && count % 2 == 0)
        {
            yield return $"A cluster of {count} tolerates no more failures than one of {count - 1}; use an "
                + "odd number.";
        }
    }
}
