// A member keeps its promises across crashes, because Raft's term and vote are persistent: it votes for one candidate
// per term, and never returns to a term before one in which it voted or accepted entries (Raft §5.2). A member that has
// lost its data cannot keep its promises, and must not make new ones.
using Kv.Core.Raft;
using Kv.Simulation.Cluster;

namespace Kv.Simulation.Checkers;

internal sealed class PersistentState
{
    private readonly Dictionary<(ulong Member, ulong Term), ulong> _votes = [];
    private readonly Dictionary<ulong, ulong> _terms = [];

    /// <summary>Called when a member sends a message.</summary>
    /// <exception cref="Violation">The message breaks an earlier promise.</exception>
    public void OnSend(SimMember member, Message message)
    {
        if (member.HasLostData)
        {
            if (message.Body is MessageBody.VoteResponse { Granted: true } or MessageBody.AppendAccepted)
            {
                throw new Violation("comeback", $"{member.Name} has lost its data, but rejoined the cluster");
            }

            return;
        }

        switch (message.Body)
        {
            case MessageBody.VoteRequest:
                OnVote(member, message.Term, message.From);
                break;
            case MessageBody.VoteResponse { Granted: true }:
                OnVote(member, message.Term, message.To);
                break;
            case MessageBody.AppendAccepted:
                OnTerm(member, message.Term);
                break;
            default:
                break;
        }
    }

    /// <summary>Called when a process starts with the data on its disk.</summary>
    /// <exception cref="Violation">The member has forgotten a promise.</exception>
    public void OnStarted(SimMember member, ulong term)
    {
        if (!member.HasLostData)
        {
            OnTerm(member, term);
        }
    }

    private void OnVote(SimMember member, ulong term, ulong candidate)
    {
        OnTerm(member, term);
        if (!_votes.TryAdd((member.Id, term), candidate) && _votes[(member.Id, term)] != candidate)
        {
            throw new Violation(
                "vote-once", $"{member.Name} votes for {candidate:x} in term {term}, but had voted for {_votes[(member.Id, term)]:x}");
        }
    }

    private void OnTerm(SimMember member, ulong term)
    {
        var promised = _terms.GetValueOrDefault(member.Id);
        if (term < promised)
        {
            throw new Violation("term-memory", $"{member.Name} is in term {term}, but made a promise in term {promised}");
        }

        _terms[member.Id] = term;
    }
}
