using System;
using System.Linq;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Remote;

/// <summary>Decides which members the empty machines of an installation take the place of.</summary>
internal static class Replacements
{
    /// <summary>Returns the member that ran on a machine before it was reinstalled, or null. A session may
    /// use the member's host, the host of its client URL, or a longer or shorter form of them.</summary>
    public static MemberFacts? FormerMember(ClusterFacts facts, SetupRequest request, MachineFacts machine)
    {
        if (machine.Settings is not null || facts.Listed is not { } members)
        {
            return null;
        }

        if (Array.Find(members, member => member.Address == machine.Address) is { } same)
        {
            return same;
        }

        if (request.NamedHosts.Contains(machine.Name, StringComparer.OrdinalIgnoreCase))
        {
            return null;
        }

        // The check of the ports then confirms that the member's host leads to this machine.
        var similar = members.Where(member => !request.Replaced.Any(member.IsNamed))
            .Where(member => facts.Outsiders.Any(other => other.Host == member.Address && !other.IsRunning))
            .Where(member => IsFormOf(member.Host.PeerUrl) || IsFormOf(member.AdvertisedUrl))
            .ToList();
        return similar.Count == 1 ? similar[0] : null;

        bool IsFormOf(Uri url)
        {
            var own = machine.Host.PeerUrl.Host + ".";
            var other = url.Host + ".";
            return own.StartsWith(other, StringComparison.OrdinalIgnoreCase)
                || other.StartsWith(own, StringComparison.OrdinalIgnoreCase);
        }
    }

    /// <summary>Returns the dead members to remove before the empty machines start. Refuses an installation
    /// whose machines could not join after that.</summary>
    public static MemberFacts[] ToRemove(ClusterFacts facts, SetupRequest request)
    {
        if (facts.Ready.Length == 0)
        {
            Require.That(
                request.Replaced.Length == 0,
                $"{facts.Machines.Names()}: -Replace needs a ready member. Start the members without "
                + "-Replace, or run Repair-KvCluster if the majority is lost.",
                KvErrorId.QuorumLost);
            return [];
        }

        MemberFacts[] dead =
            [.. request.Replaced.Select(name => Find(facts, name)).OfType<MemberFacts>().Distinct()];
        MachineFacts[] joining = [.. facts.Machines.Where(m => !m.HasData || facts.Returned.Contains(m))];
        Require.That(
            dead.Length == 0 || joining.Length > 0,
            $"{dead.Select(m => m.Host).Names()}: no new machine has a session. Add the session of the "
            + "replacement, or run Remove-KvMachine.",
            KvErrorId.ParameterConflict);

        // The leader adds a member only if the live voters would be a majority with one more voter.
        var voters = facts.Voters.Except(dead.Select(m => m.Address)).Except(joining.Select(m => m.Address))
            .ToList();
        var lost = voters.Except(facts.Hosts).Where(host => facts.ProblemOf(host) is not null).ToList();
        var canJoin = lost.Count == 0 || 2 * (voters.Count - lost.Count) > voters.Count + 1;
        Require.None(
            from host in lost
            where joining.Length > 0 && !canJoin
            select $"{host}: the member is not ready ({facts.ProblemOf(host)}), so {joining.Names()} cannot "
                + $"join. Start it, or add -Replace {host} if it is permanently lost.",
            KvErrorId.NodeNotReady);
        return dead;
    }

    /// <summary>Returns null if an interrupted run has already removed the member, or if the new machine has
    /// the member's address and takes its place anyway.</summary>
    private static MemberFacts? Find(ClusterFacts facts, string name)
    {
        var members = Require.MemberList(facts);
        if (Array.Find(members, member => member.IsNamed(name)) is not { } found)
        {
            Require.That(
                facts.Ready.SelectMany(m => m.RecordedMembers)
                    .Any(host => new MemberFacts(JoinHost.Parse(host), null).IsNamed(name)),
                $"{name}: cluster '{facts.Name}' has no such member, only "
                + $"{members.Select(m => m.Host).Names()}.",
                KvErrorId.MemberNotFound);
            return null;
        }

        if (Array.Exists(facts.Machines, machine => machine.Address == found.Address && !machine.HasData))
        {
            return null;
        }

        Require.That(
            !facts.Hosts.Contains(found.Address) && facts.ProblemOf(found.Address) is not null,
            $"{name}: the machine responds, so -Replace does not remove it. Run the command without "
            + "-Replace, and then Remove-KvMachine.",
            KvErrorId.ParameterConflict);
        return found;
    }
}
