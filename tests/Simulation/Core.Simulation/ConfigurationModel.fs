// A simple model of membership changes. It verifies the core's configurations, and determines which quorums
// must remain when the cluster heals.
namespace Kv.Core.Simulation

open System
open Kv.Core
open Kv.Core.Raft

[<RequireQualifiedAccess>]
module ConfigurationModel =
    /// No members: the configuration of a new member before the leader contacts it.
    let empty = Configuration([||], [||])

    let private add (node: NodeId) (nodes: NodeId[]) =
        Array.sort (Array.append nodes [| node |])

    /// The configuration after a change.
    let apply (c: Configuration) (change: ConfigurationChange) : Configuration =
        let voters = Array.except [ change.Node ] c.Voters
        let learners = Array.except [ change.Node ] c.Learners

        match change.Operation with
        | ConfigurationOperation.AddVoter -> Configuration(add change.Node voters, learners)
        | ConfigurationOperation.AddLearner -> Configuration(voters, add change.Node learners)
        | ConfigurationOperation.Update -> c
        | _ -> Configuration(voters, learners)

    let applyEntry (c: Configuration) (entry: Entry) : Configuration =
        match entry.Kind with
        | EntryKind.Configuration ->
            let mutable change = null

            if not (ConfigurationCodec.TryDecode(entry.Data, &change)) then
                violated "configuration-bytes" $"entry {entry.Index} is no membership change"

            apply c change
        | _ -> c

    let equal (a: Configuration) (b: Configuration) : bool =
        a.Voters = b.Voters && a.Learners = b.Learners

    /// True if a majority of the voters satisfies `holds`.
    let hasQuorum (c: Configuration) (holds: NodeId -> bool) : bool =
        let count = c.Voters |> Array.sumBy (fun node -> if holds node then 1 else 0)
        c.Voters.Length = 0 || count > c.Voters.Length / 2

    /// True if the member is a voter or learner.
    let contains (c: Configuration) (node: NodeId) : bool =
        Array.contains node c.Voters || Array.contains node c.Learners

    let describe (c: Configuration) : string =
        let list (nodes: NodeId[]) = String.Join(' ', nodes)
        $"({list c.Voters}) learners ({list c.Learners})"
