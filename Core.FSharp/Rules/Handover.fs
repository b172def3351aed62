// When a leader hands over for a reason outside Raft, and to which member. `Stalls` handles hung disks.
namespace Kv.Core.Rules

open System
open Kv.Core
open Kv.Core.Raft

[<AbstractClass; Sealed>]
type Handover private () =
    /// True if a leader cannot serve clients, and enough other members remain.
    static member IsNeeded(raft: RaftState, isDiskFull: bool, isDamaged: bool) : bool =
        (isDiskFull || isDamaged) && raft.Status.Followers.Length > 1

    /// A leader never removes itself. It would stop as soon as the removal is committed, and in a cluster of two
    /// the other member might never learn of the commit.
    static member PrecedesRemoval(raft: RaftState, removed: NodeId) : bool =
        removed = raft.Node.Options.Id
        && (NodeState.configuration raft.Node).Voters.Length > 1

    /// The active voter with the highest priority that has all committed entries, or else the one with the
    /// most complete log; 0 if there is none.
    static member Successor
        (raft: RaftStatus, mayLead: Func<FollowerStatus, bool>, priorityOf: Func<NodeId, int>)
        : NodeId =
        let rank (peer: FollowerStatus) =
            (if peer.Match >= raft.Commit then
                 priorityOf.Invoke peer.Node
             else
                 -1),
            peer.Match

        let candidates =
            raft.Followers
            |> Array.filter (fun peer ->
                not peer.IsLearner && peer.IsRecentlyActive && mayLead.Invoke peer)

        if candidates.Length = 0 then
            0UL<node>
        else
            (Array.maxBy rank candidates).Node
