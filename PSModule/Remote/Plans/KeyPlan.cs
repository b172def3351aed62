using System;
using System.Linq;
using Kv.PowerShell.Errors;
using static System.FormattableString;

namespace Kv.PowerShell.Remote;

/// <summary>Rotates the cluster key, or continues a rotation.</summary>
internal static class KeyPlan
{
    /// <summary>The commands of kvnode in the order of a rotation.</summary>
    public static readonly string[] Commands = ["add", "swap", "drop"];

    public static Plan For(ClusterFacts facts, string until)
    {
        Require.Manageable(facts);
        Require.None(
            from machine in facts.Machines.Except(facts.Ready)
            select $"{machine}: its member is not ready. Start it with Update-KvCluster, or remove it with "
                + "Remove-KvMachine.",
            KvErrorId.NodeNotReady);
        Require.None(
            from host in Require.MemberList(facts).Select(member => member.Address).Except(facts.Hosts)
            select $"{host}: without the new key, this member would be locked out. Add its session, "
                + "or remove it with Remove-KvMachine.");
        var stages = facts.Machines.ToDictionary(m => m, m => new KeyStage(m.Key!));
        var ahead = facts.Machines.OrderByDescending(m => stages[m].Rank).First();
        var stage = stages[ahead];
        Require.None(
            from machine in facts.Machines
            where !stage.Follows(stages[machine])
            select $"{machine}: its cluster key is not from the same rotation as that of {ahead}. Copy the "
                + "current kv.key to it.");

        var isUnfinished = facts.Machines.Any(m => m.IsRotating || stages[m].Rank != stage.Rank);
        var done = stage.Step == KeyStage.Complete && isUnfinished ? KeyStage.Count : stage.Step;
        var last = Array.IndexOf(Commands, until.ToLowerInvariant()) + 1;
        var effect = last switch
        {
            KeyStage.Added => null,
            KeyStage.Swapped => ". Other clients then need the new authority",
            _ => ". Other clients then need the new authority and new certificates",
        };
        var verb = done == 0 ? "Rotate" : "Continue to rotate";
        var ends = Math.Max(done, last) == KeyStage.Count;
        return new(
            facts.Machines.Names(),
            $"{verb} the key of cluster '{facts.Name}' up to the step {until}{effect}",
            [new Step.Rotate(stage, done > 0, [.. Commands.Take(last).Skip(done)], ends)]);
    }
}
