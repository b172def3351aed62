// The counterparts of `Joiner` and `JoinKeeper`. Every learner here came by a join. Connections always look as
// the next step requires, so safety cannot depend on them.
[<RequireQualifiedAccess>]
module Kv.Core.Exhaustive.Joins

open System
open Kv.Core
open Kv.Core.Apply
open Kv.Core.Raft
open Kv.Core.Rules
open Kv.Core.Exhaustive

let private addressOf (id: NodeId) = string (Machine.ofId id)

let private storeOf (turn: Turn) =
    let configuration = turn.Self.Store.Mark.Value.Configuration

    let memberOf id =
        let isLearner = Membership.isLearner id configuration
        Kv.Core.Apply.Member(id, addressOf id, [| addressOf id |], [||], isLearner)

    StoreState.Create(1UL, Array.map memberOf (Membership.members configuration))

let private conditionsOf (turn: Turn) (isConnected: NodeId -> bool) : ChangeConditions = {
    IsStrict = true
    LearnersMax = 1
    Self = turn.Id
    Connected =
        Membership.members turn.Self.Store.Mark.Value.Configuration
        |> Array.filter isConnected
        |> Array.map (fun id -> struct (id, Nullable(TimeSpan.FromSeconds 10.0)))
    Raft = turn.Raft.Status
    RequestedAt = 0UL<index>
}

let private change (turn: Turn) (operation: ConfigurationOperation) (id: NodeId) =
    turn.Step(Input.ConfigurationProposed(ConfigurationChange(operation, id, ReadOnlyMemory.Empty)))

/// Takes one step for the node that has requested this id.
let decide (turn: Turn) (id: NodeId) (check: AddressCheck) =
    let request = {
        ClusterId = 1UL
        Nonce = uint64 id
        Name = addressOf id
        PeerUrls = [| addressOf id |]
        StaysLearner = false
    }

    let conditions = conditionsOf turn (fun other -> addressOf other <> addressOf id)
    let step = JoinRules.Next(storeOf turn, conditions, true, request, check)
    turn.Note $"Join of {id}: {step.Action}"

    match step.Action with
    | JoinAction.Verify -> turn.Post(id, Content.Join(JoinMessage.Verify(id, step.Member.Id)))
    | JoinAction.Remove ->
        turn.Facts.Add(Fact.Evicted step.Member.Id)
        change turn ConfigurationOperation.Remove step.Member.Id
    | JoinAction.AddLearner -> change turn ConfigurationOperation.AddLearner step.Member.Id
    | JoinAction.Admit -> turn.Post(id, Content.Join(JoinMessage.Admit id))
    | _ -> ()

let requestPromotion (turn: Turn) =
    let leader = turn.Raft.Node.Leader

    if leader <> 0UL<node> then
        turn.Note "The learner requests its promotion"
        turn.Post(leader, Content.Join(JoinMessage.Promote(turn.Id, turn.Self.Store.Index)))

let receive (turn: Turn) (from: int) (message: JoinMessage) =
    turn.Note $"Join message from machine {from}"

    match message with
    | JoinMessage.Verify(id, called) ->
        let nonce = if turn.Self.IsWaiting then Some(uint64 turn.Id) else None
        turn.Post(NodeId from, Content.Join(JoinMessage.Status(id, called, nonce)))
    | JoinMessage.Status(id, called, nonce) ->
        decide turn id (AddressCheck(called, Option.toNullable nonce))
    | JoinMessage.Admit id ->
        if id = turn.Id then
            turn.Set { turn.Self with IsWaiting = false }
    | JoinMessage.Promote(id, applied) ->
        let conditions = conditionsOf turn (fun _ -> true)

        let step =
            JoinRules.Promotion(
                storeOf turn,
                conditions,
                true,
                id,
                applied,
                turn.Raft.Commit,
                TimeSpan.Zero
            )

        if step.Action = JoinAction.Promote then
            turn.Goals.Add Promotion
            change turn ConfigurationOperation.AddVoter id
