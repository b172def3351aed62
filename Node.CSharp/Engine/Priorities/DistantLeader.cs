using Kv.Core.Rules;
using Kv.Node.Engine.Replication;
using static System.FormattableString;

namespace Kv.Node.Engine.Priorities;

/// <summary>Warns if this member leads, although another voter is much nearer to a majority.</summary>
internal sealed class DistantLeader(NodeContext node, Leadership leadership, MemberPriorities members)
{
    public IEnumerable<string> Warnings()
    {
        if (!leadership.IsHere || members.Own.MajorityMs is not { } ownMs)
        {
            return [];
        }

        var nearer =
            from voter in members.Reported()
            where voter.Report is { IsFit: true, MajorityMs: { } otherMs }
                && LeaderDistance.IsMuchFarther(
                    TimeSpan.FromMilliseconds(ownMs), TimeSpan.FromMilliseconds(otherMs))
            orderby voter.Report.MajorityMs
            select Describe(ownMs, voter.Member.Name, voter.Report);
        return nearer.Take(1);
    }

    private string Describe(int ownMs, string name, PriorityReport other)
    {
        var leader = node.Options.Name;
        var advice = other.Priority <= node.Options.LeaderPriority
                ? $"For faster requests, give {name} a higher --leader-priority than {leader}."
            : members.Chosen.Current?.Member == node.MemberId
                ? $"{name} has a higher --leader-priority, but an operator has recently chosen {leader}."
            : $"{name} has a higher --leader-priority, and takes over once it is stable and has caught up.";
        var need = other.MajorityMs == 0 ? "less than 1" : Invariant($"{other.MajorityMs}");
        return Invariant($"The leader {leader} needs {ownMs} ms to reach a majority, ")
            + $"but {name} would need {need} ms. {advice}";
    }
}
