// Raft figure 3, leader completeness: an entry committed in a term is in the logs of the leaders of all later terms.
// This checks the length of the log; log matching and state machine safety check the contents.
using Kv.Core.Raft;
using Kv.Simulation.Cluster;

namespace Kv.Simulation.Checkers;

internal sealed class LeaderCompleteness
{
    /// <summary>The last index applied by the end of each term. A process that was paused for a long time may become
    /// leader of a past term, and lacks entries committed since.</summary>
    private readonly SortedList<ulong, ulong> _applied = [];

    /// <summary>Called when a member has applied all entries up to an index. They were committed in its current term or
    /// before.</summary>
    public void OnApplied(ulong term, ulong index) => _applied[term] = Math.Max(_applied.GetValueOrDefault(term), index);

    /// <summary>Called when a member becomes leader.</summary>
    /// <exception cref="Violation">Its log lacks committed entries.</exception>
    public void OnLeader(SimMember member, RaftStatus raft)
    {
        var committed = _applied.TakeWhile(applied => applied.Key < raft.Term).Select(applied => applied.Value).DefaultIfEmpty().Max();
        if (raft.LastIndex < committed)
        {
            throw new Violation(
                "leader-completeness",
                $"{member.Name} leads in term {raft.Term} with a log up to {raft.LastIndex}; {committed} was committed before");
        }
    }
}
