// Compares how long voters need to reach a majority. Every write and linearizable read costs the leader that
// time.
namespace Kv.Core.Rules

open System
open Kv.Core.Raft

[<AbstractClass; Sealed>]
type LeaderDistance private () =
    /// Below this difference, the disks matter as much as the network.
    static let noticeable = TimeSpan.FromMilliseconds 15.0

    /// A voter's round trip to the farthest member of its nearest majority. `roundTrips` has the other voters
    /// that it reaches. No value if those are too few.
    static member ToMajority(voters: int, roundTrips: TimeSpan[]) : Nullable<TimeSpan> =
        Array.sort roundTrips
        |> Array.append [| TimeSpan.Zero |]
        |> Array.tryItem (Quorum.majority voters - 1)
        |> Option.toNullable

    /// True if clients would be served much faster with the other voter as the leader.
    static member IsMuchFarther(leader: TimeSpan, other: TimeSpan) : bool =
        leader - other >= noticeable && leader >= other * 2.0
