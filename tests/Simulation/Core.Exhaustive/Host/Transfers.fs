// The counterparts of `SnapshotExchange` and `LogSender`.
[<RequireQualifiedAccess>]
module Kv.Core.Exhaustive.Transfers

open Kv.Core
open Kv.Core.Raft
open Kv.Core.Rules
open Kv.Core.Exhaustive

/// The result says nothing about whether the snapshot has arrived, or will.
let endSnapshot (turn: Turn) (succeeded: bool) =
    let peer, index = turn.Self.Sending.Head

    turn.Set {
        turn.Self with
            Sending = turn.Self.Sending.Tail
    }

    turn.Step(Input.SnapshotSent(peer, index, succeeded))

let reportPosition (turn: Turn) =
    let raft = turn.Raft

    if raft.Node.Role = Role.Follower && raft.Node.Leader <> 0UL<node> then
        turn.Note "The leader requests the log position"
        turn.Post(raft.Node.Leader, Content.Position(raft.Commit, raft.TermAt raft.Commit))

let rec private sendWindow (turn: Turn) (request: EntryRequest) =
    if not (isNull request) then
        let entries = [|
            for entry in turn.Self.Disk.Entries do
                if
                    entry.Value.Index = request.After + 1UL<index>
                    && entry.Value.Index <= request.Last
                then
                    turn.Goals.Add SentLog
                    entry.Value
        |]

        turn.Send(request.Append entries)
        sendWindow turn (request.Next entries)

let positionReceived (turn: Turn) (peer: NodeId) (index: LogIndex) (term: Term) =
    turn.Note $"Member {peer} reports position {index}/{term}"

    for catchUp in turn.Self.CatchUps |> List.filter (fun catchUp -> catchUp.Follower = peer) do
        match catchUp.Request(turn.Raft, index, term, 0L) with
        | request when not (isNull request) && index >= turn.Self.Disk.Base ->
            sendWindow turn request
        | _ -> turn.SendSnapshot(peer, catchUp.LeaderTerm)

let advance (turn: Turn) =
    let awaited =
        turn.Self.CatchUps |> List.filter (fun catchUp -> catchUp.IsAwaited turn.Raft)

    if awaited.Length < turn.Self.CatchUps.Length then
        turn.Set { turn.Self with CatchUps = awaited }
