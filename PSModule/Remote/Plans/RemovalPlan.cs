using System;
using System.Collections.Generic;
using System.Linq;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Remote;

/// <summary>Takes machines out of service.</summary>
internal static class RemovalPlan
{
    /// <summary>Removes one machine, which may have no session, from a cluster that continues.</summary>
    public static Plan Remove(ClusterFacts all, string name)
    {
        Require.Ownership(all);
        var leaving = all.Machines.FirstOrDefault(m => IsName(m.Name) || IsHost(m.Host));
        var facts = all with
        {
            Machines = [.. all.Current.Where(m => m != leaving)],

            // Of two clusters, the user may give up the one in the profile.
            Local = leaving?.Data.ClusterId == all.Local.ClusterId ? new() : all.Local,
        };
        Require.That(
            facts.Machines.Length > 0,
            $"{name}: no other machine has a session. Add those that stay, or run Uninstall-KvCluster.");
        Require.OneCluster(facts, [.. facts.Machines.Where(m => m.IsReady != Answer.No)]);
        var ready = facts.Ready;
        Require.That(
            ready.Length > 0,
            $"{facts.Machines.Names()}: no member is ready. Start them with Install-KvCluster, or run "
            + "Repair-KvCluster if the majority is lost.",
            KvErrorId.QuorumLost);
        var members = Require.MemberList(facts);
        var member = members.FirstOrDefault(m =>
            leaving?.Settings is null ? m.IsNamed(name) : m.Address == leaving.Address);
        var through = ready.First(m => m.Members is not null);
        var isOurs = member is not null
            && (leaving?.Data.ClusterId ?? through.Data.ClusterId) == through.Data.ClusterId;
        Require.That(
            isOurs || leaving is null or { IsReady: Answer.No } || all.Returned.Contains(leaving),
            $"{leaving}: it is a working member of a different cluster than {ready.Names()}. To remove that "
            + "cluster, run Uninstall-KvCluster.");
        Require.That(
            (member, leaving) != (null, null)
            || ready.SelectMany(m => m.RecordedMembers).Any(host => IsHost(JoinHost.Parse(host))),
            $"{name}: cluster '{facts.Name}' has no such member, only {members.Select(m => m.Host).Names()}.",
            KvErrorId.MemberNotFound);

        List<Step> steps = [];
        List<string> warnings = [.. BackupPlan.Warnings(ready)];
        if (member is not null)
        {
            Require.None(Risks(facts, member), KvErrorId.NodeNotReady);
            steps.Add(new Step.RemoveMember(through, member));
            if (facts.Voters.Count(host => host != member.Address) < 3)
            {
                warnings.Add("With fewer than three voters, the cluster tolerates no failure. Add a machine "
                    + "with Install-KvCluster.");
            }
        }

        var action = $"Remove from cluster '{facts.Name}'";
        if (leaving is null)
        {
            warnings.Add(LeftBehind(name));
        }
        else
        {
            var isKeySafe = !BackupTarget.KeysIn(leaving.Backup.Key)
                .Except(ready.SelectMany(m => BackupTarget.KeysIn(m.Backup.Key))).Any();
            if (!isKeySafe)
            {
                warnings.Add($"{leaving}: {leaving.BackupKeyFile} stays, because the others lack its keys.");
            }

            steps.Add(new Step.Uninstall([leaving]));
            steps.Add(new Step.SetAside([leaving], "old-" + facts.Stamp));
            steps.Add(new Step.DeleteSettings(leaving, isKeySafe));
            steps.Add(new Step.ShowLeftovers([leaving], KeepsCluster: false));
            action += ", uninstall the service, and set its data aside";
        }

        return new(name, action, [.. steps, new Step.AwaitReady(ready), new Step.Complete(ready, [name])])
        {
            Warnings = [.. warnings],
        };

        bool IsName(string? other) => name.Equals(other, StringComparison.OrdinalIgnoreCase);

        bool IsHost(JoinHost host) => IsName(host.ToString()) || IsName(host.Name);
    }

    /// <summary>Returns the warning for a machine that is removed without a session.</summary>
    public static string LeftBehind(string name) =>
        $"{name} still has the data and the keys. If you no longer control it, run Update-KvClusterKey, and "
        + "take the other steps for a stolen machine in docs/secrets.md. If it returns, run Remove-KvMachine "
        + "with a session to it, which deletes the keys and shows how to delete the data.";

    /// <summary>Returns the reasons why the cluster would have no quorum without a member.</summary>
    public static string[] Risks(ClusterFacts facts, MemberFacts member)
    {
        var staying = facts.Voters.Where(host => host != member.Address).ToList();
        var unready = staying.FindAll(host => facts.ProblemOf(host) is not null);
        return
        [
            .. from host in unready
               where 2 * unready.Count >= staying.Count
               select $"{host}: the member is not ready ({facts.ProblemOf(host)}), so removing {member.Host} "
                   + "would cost the quorum. Repair or remove it first.",
        ];
    }

    public static Plan Uninstall(ClusterFacts facts, bool removesData)
    {
        Require.Ownership(facts);
        var others = facts.Machines.SelectMany(m => m.RecordedMembers).Except(facts.Hosts).ToList();
        var action = $"Uninstall cluster '{facts.Name}'"
            + (removesData ? " and permanently delete its data" : ", but keep its data");
        Step[] deletion = removesData ? [new Step.DeleteData(facts.Machines)] : [];
        var warning = $"The cluster stays installed on {others.Names()}. Uninstalled members count "
            + "toward its quorum until Remove-KvMachine removes them.";
        var leftovers = new Step.ShowLeftovers(facts.Machines, KeepsCluster: !removesData);
        return new(
            facts.Machines.Names(), action, [new Step.Uninstall(facts.Machines), .. deletion, leftovers])
        {
            Warnings = others.Count > 0 ? [warning] : [],
        };
    }
}
