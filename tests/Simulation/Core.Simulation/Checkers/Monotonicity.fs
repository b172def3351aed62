// Within one incarnation of a member, its term, commit index and applied index never decrease. After a
// restart they are at least as high as the durable ones.
namespace Kv.Core.Simulation.Checkers

open Kv.Core
open Kv.Core.Raft
open Kv.Core.Simulation

[<Sealed>]
type Monotonicity() =
    let rule = "monotonicity"

    /// One step of one incarnation.
    member _.OnStep(node: IObserved, before: RaftStatus, after: RaftStatus) =
        if after.Term < before.Term then
            violated rule $"member {node.Id}'s term went from {before.Term} to {after.Term}"

        if after.Commit < before.Commit then
            violated rule $"member {node.Id}'s commit went from {before.Commit} to {after.Commit}"

        if after.Applied < before.Applied then
            violated rule $"member {node.Id}'s applied went back to {after.Applied}"

        if after.Applied > after.Commit then
            violated rule $"member {node.Id} applied {after.Applied}, committed {after.Commit}"

    /// The member restarted from the data on its disk.
    member _.OnRestart(node: IObserved, recovered: Recovered, status: RaftStatus) =
        let state = recovered.HardState
        let last = recovered.Snapshot.Index + LogIndex recovered.Entries.Length

        if status.Term <> state.Term || status.LastIndex <> last then
            violated rule $"member {node.Id} restarted at {status.Term}/{status.LastIndex}"

        if status.Commit < state.Commit || status.Commit < recovered.Snapshot.Index then
            violated rule $"member {node.Id} restarted with commit {status.Commit}"

    /// The role, term and leader last announced to the host must match the status.
    member _.OnAnnounced
        (node: IObserved, status: RaftStatus, announced: struct (Role * Term * NodeId))
        =
        if announced <> struct (status.Role, status.Term, status.Leader) then
            violated "announcement" $"member {node.Id} did not announce its role, term or leader"
