// Raft figure 3, election safety: at most one leader per term.
using Kv.Node.Engine;
using Kv.Simulation.Cluster;

namespace Kv.Simulation.Checkers;

internal sealed class ElectionSafety
{
    private readonly Dictionary<ulong, ulong> _leaders = [];

    /// <summary>True for a leader that was not seen before.</summary>
    public bool IsNew(ulong term, ulong leader) => _leaders.GetValueOrDefault(term) != leader;

    /// <exception cref="Violation">Another member was leader in this term.</exception>
    public void OnLeader(SimMember member, NodeEngine engine)
    {
        if (!_leaders.TryAdd(engine.Leadership.Term, engine.Context.MemberId) && _leaders[engine.Leadership.Term] != engine.Context.MemberId)
        {
            throw new Violation(
                "election-safety",
                $"{member.Name} ({engine.Context.MemberId:x}) leads in term {engine.Leadership.Term}, and so did {_leaders[engine.Leadership.Term]:x}");
        }
    }
}
