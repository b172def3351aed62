// State machine safety: no two members apply different entries at an index. Each member applies every index
// once and in order, and only entries that are committed and durable on its own disk.
namespace Kv.Core.Simulation.Checkers

open System.Collections.Generic
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Simulation

[<Sealed>]
type StateMachineSafety(history: CommitHistory, initial: Configuration) =
    let rule = "state-machine-safety"
    let hashes = List<uint64>([ 0UL ])
    let configurations = List<Configuration>([ initial ])

    /// True if the member has ever been in an applied configuration.
    member _.HasBeenMember(node: NodeId) : bool =
        configurations.Exists(fun known -> ConfigurationModel.contains known node)

    /// The highest index applied by any member.
    member _.LastIndex = LogIndex(hashes.Count - 1)

    /// The member is about to apply `entry` after index `applied`.
    member _.OnApply(node: IObserved, entry: Entry, applied: LogIndex) =
        if entry.Index <> applied + 1UL<index> then
            violated rule $"member {node.Id} applies {entry.Index} after {applied}"

        if not (node.Disk.Log.Holds(entry.Index, entry.Term)) then
            violated "apply-durable" $"member {node.Id} applies {entry.Index} before it is durable"

    /// `state` is the member's state after applying the entry.
    member _.OnApplied(node: IObserved, entry: Entry, state: AppliedState) =
        if entry.Index > history.LastIndex then
            violated rule $"member {node.Id} applied {entry.Index}, which is not committed"

        let known = history[entry.Index]

        if known.Term <> entry.Term || known.Fingerprint <> Payload.fingerprint entry then
            violated rule $"member {node.Id} applied another entry at {entry.Index}"

        if int entry.Index = hashes.Count then
            hashes.Add state.Hash
            configurations.Add state.Configuration
        elif int entry.Index > hashes.Count || hashes[int entry.Index] <> state.Hash then
            violated rule $"member {node.Id}'s state at {entry.Index} differs from the others'"

    /// The member continues from this state.
    member _.OnRestored(node: IObserved, state: AppliedState) =
        if int state.Index >= hashes.Count || hashes[int state.Index] <> state.Hash then
            violated rule $"member {node.Id} starts from a state that never existed"

    /// The configuration after an index, or after the last applied index if that is lower.
    member _.ConfigurationAt(index: LogIndex) : Configuration =
        configurations[min (int index) (configurations.Count - 1)]

    /// Compares the configuration that the core announced last with the one in `state`, which a simple model
    /// computed.
    member _.OnConfiguration(node: IObserved, state: AppliedState, announced: Configuration) =
        let differs = not (ConfigurationModel.equal state.Configuration announced)
        let other = configurations[int state.Index]

        if
            differs
            || (state.Index > 0UL<index> && not (ConfigurationModel.equal other announced))
        then
            let model = ConfigurationModel.describe other
            let core = ConfigurationModel.describe announced

            violated
                "configuration-agreement"
                $"member {node.Id} at {state.Index} has {core}, the model {model}"
