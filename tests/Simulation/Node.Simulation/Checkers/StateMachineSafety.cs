// Raft figure 3, state machine safety: at the same applied index all members have the same state, and every entry has
// the same outcome on each. States are hashed from time to time, and always at an index where another member's state
// was hashed.
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Storage.Values;
using Kv.Simulation.Cluster;

namespace Kv.Simulation.Checkers;

internal sealed class StateMachineSafety
{
    private readonly Dictionary<ulong, (ulong Hash, string Member)> _hashes = [];
    private readonly Dictionary<ulong, (ulong RequestId, StoreError Error, string Member)> _outcomes = [];
    private readonly Dictionary<int, ulong> _applied = [];

    /// <summary>Called when a process starts with the state on its disk.</summary>
    /// <exception cref="Violation">The state never existed.</exception>
    public void OnStarted(SimMember member, StoreState state)
    {
        _applied[member.Number] = state.AppliedIndex;
        Compare(member, state);
    }

    /// <summary>Called when a member publishes a state.</summary>
    /// <exception cref="Violation">The state is older than the member's last one, or differs from another
    /// member's.</exception>
    public void OnPublished(SimMember member, StoreState state)
    {
        if (state.AppliedIndex < _applied.GetValueOrDefault(member.Number))
        {
            throw new Violation("monotonicity", $"{member.Name} went back to {state.AppliedIndex} from {_applied[member.Number]}");
        }

        _applied[member.Number] = state.AppliedIndex;
        if (state.AppliedIndex % 8 == 0 || _hashes.ContainsKey(state.AppliedIndex))
        {
            Compare(member, state);
        }
    }

    /// <summary>Called when a member knows the outcomes of entries.</summary>
    /// <exception cref="Violation">They differ from the outcomes on another member.</exception>
    public void OnDecided(SimMember member, IReadOnlyList<Outcome> outcomes)
    {
        foreach (var outcome in outcomes)
        {
            var seen = (outcome.RequestId, outcome.Error, member.Name);
            if (!_outcomes.TryAdd(outcome.Index, seen)
                && (_outcomes[outcome.Index].RequestId, _outcomes[outcome.Index].Error) != (seen.RequestId, seen.Error))
            {
                throw new Violation(
                    "state-machine-safety", $"entry {outcome.Index} is {seen} and {_outcomes[outcome.Index]}");
            }
        }
    }

    /// <summary>Called for each member when all have applied the same index.</summary>
    /// <exception cref="Violation">Their states differ.</exception>
    public void OnConverged(SimMember member) => Compare(member, member.Engine!.Store.State);

    private void Compare(SimMember member, StoreState state)
    {
        if (state.AppliedIndex == 0)
        {
            // Before the first entry, the state of a joining member is empty, but the first members already know each
            // other.
            return;
        }

        var seen = (Hash: ValueReader.Hash(state), member.Name);
        if (!_hashes.TryAdd(state.AppliedIndex, seen) && _hashes[state.AppliedIndex].Hash != seen.Hash)
        {
            throw new Violation(
                "state-machine-safety",
                $"{member.Name} and {_hashes[state.AppliedIndex].Member} have different states at {state.AppliedIndex}");
        }
    }
}
