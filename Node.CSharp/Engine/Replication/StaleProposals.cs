using Kv.Node.Engine.Pipeline;
using Kv.Node.Protocol;

namespace Kv.Node.Engine.Replication;

/// <summary>Finds proposals that may have been lost with their leader. Once an entry of the new leader's term is
/// applied, lost proposals can no longer be committed, so callers still waiting immediately receive an error with an
/// unknown outcome. Used only by the Raft loop.</summary>
internal sealed class StaleProposals(ProposalTable proposals)
{
    private readonly HashSet<ulong> _ids = [];
    private ulong _decidedBy;

    /// <summary>Called when this member finds a leader.</summary>
    /// <param name="untouched">Proposals that have not been passed to Raft and are therefore unaffected.</param>
    public void OnLeader(ulong term, IEnumerable<ulong> untouched)
    {
        if (term == _decidedBy)
        {
            // The leader was only silent for a while, and can still commit what it was sent.
            return;
        }

        _ids.UnionWith(proposals.Waiting);
        _ids.ExceptWith(untouched);
        _decidedBy = term;
    }

    /// <summary>Fails the affected callers once an entry of the new term has been applied.</summary>
    /// <param name="appliedTerm">The term of the latest applied entry.</param>
    public void Decide(ulong appliedTerm)
    {
        if (_ids.Count == 0 || appliedTerm < _decidedBy)
        {
            return;
        }

        foreach (var id in _ids)
        {
            proposals.Fail(id, EtcdErrors.TimeoutDueToLeaderFail);
        }

        _ids.Clear();
    }
}
