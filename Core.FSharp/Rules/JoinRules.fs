// The leader's side of a join: remove the member at the node's address, add a learner, promote it. Each step
// follows from the request and the replicated members, so any leader resumes a join at any point.
namespace Kv.Core.Rules

open System
open Kv.Core
open Kv.Core.Apply
open Kv.Core.Mvcc

/// The request of a node without data.
[<NoEquality; NoComparison>]
type JoinRequest = {
    ClusterId: uint64
    /// A random number that is never stored, so a node that starts empty cannot get an earlier id.
    Nonce: uint64
    Name: string
    PeerUrls: string[]
    /// The node replaces a learner that was added by hand.
    StaysLearner: bool
} with

    /// By this id, a repeated request finds the learner that the first one added.
    member this.MemberId: NodeId = this.Nonce * 1UL<node>

/// The result of `JoinAction.Verify`.
[<Sealed; AllowNullLiteral>]
type AddressCheck(called: NodeId, nonce: Nullable<uint64>) =
    /// The step's member. The result does not apply to one that got the address during the call.
    member _.Called = called
    /// The nonce of the empty node that responded; null for any other result.
    member _.Nonce = nonce

type JoinAction =
    /// The node repeats its request later.
    | Wait = 0
    /// The same, but an operator probably has to act first.
    | Refuse = 1
    /// Call the member's peer URLs, and decide again with the `AddressCheck`.
    | Verify = 2
    | Remove = 3
    | AddLearner = 4
    /// The node creates its data directory as this member.
    | Admit = 5
    /// The requested id has been removed or is taken. The node chooses a new nonce.
    | StartOver = 6
    /// The node makes `StaysLearner` durable, because the cluster forgets the role with the old learner. It
    /// also chooses a new nonce, which invalidates its earlier requests.
    | StayLearner = 7
    | Promote = 8
    /// The member is a voter.
    | Done = 9

/// The reason for `Wait` and `Refuse`.
type JoinObstacle =
    | None = 0
    | NotLeader = 1
    /// The leader was started without --join.
    | JoinsDisabled = 2
    | EtcdMembers = 3
    | OtherCluster = 4
    /// The member has the same name at another address.
    | NameInUse = 5
    /// The node's URLs belong to several members.
    | SeveralMembers = 6
    /// The member at the node's address is connected to the leader.
    | StillConnected = 7
    /// The member's URLs do not lead to the node that sent the request.
    | NotVerified = 8
    /// The member is a learner whose join is not finished.
    | LearnerAhead = 9
    /// Learners that were added by hand, such as the member, have used up --max-learners.
    | TooManyLearners = 10
    /// Too few voters are connected for this change.
    | NoQuorum = 11
    | NotMember = 12
    | AddedByHand = 13
    /// The learner has not been connected for long enough.
    | Settling = 14
    | CatchingUp = 15

[<NoEquality; NoComparison>]
type JoinStep = {
    Action: JoinAction
    Obstacle: JoinObstacle
    /// The member that the action or the obstacle refers to; null for none.
    Member: Member
}

[<AbstractClass; Sealed>]
type JoinRules private () =
    static let step action obstacle (subject: Member) = {
        Action = action
        Obstacle = obstacle
        Member = subject
    }

    static let take action subject = step action JoinObstacle.None subject
    static let wait obstacle subject = step JoinAction.Wait obstacle subject
    static let refuse obstacle subject = step JoinAction.Refuse obstacle subject

    /// True if the connected voters are a majority. With a connected learner, they are also a majority after
    /// its promotion.
    static let hasQuorum (cluster: ClusterState) (leader: ChangeConditions) =
        let voters = cluster.Members |> Array.filter (fun known -> not known.IsLearner)

        let connected =
            voters
            |> Array.filter (fun voter -> leader.IsConnected(voter.Id, TimeSpan.Zero))

        2 * connected.Length > voters.Length

    /// A join always makes the strict checks, because no operator has judged the risk.
    static let isSafe (cluster: ClusterState) (leader: ChangeConditions) (change: Command) =
        let error =
            ClusterState.refusalByLeader cluster change { leader with IsStrict = true }

        error = StoreError.None && hasQuorum cluster leader

    static let leaderObstacle (cluster: ClusterState) (leader: ChangeConditions) acceptsJoins =
        if leader.Raft.Leader <> leader.Self then
            Some(wait JoinObstacle.NotLeader null)
        elif not (isNull cluster.Etcd) then
            Some(refuse JoinObstacle.EtcdMembers null)
        elif not acceptsJoins then
            Some(refuse JoinObstacle.JoinsDisabled null)
        else
            None

    static let learnerObstacle (cluster: ClusterState) (leader: ChangeConditions) =
        let learners = cluster.Members |> Array.filter (fun known -> known.IsLearner)

        match Array.tryFind ClusterState.isJoining learners with
        | Some ahead -> Some(wait JoinObstacle.LearnerAhead ahead)
        | None when learners.Length >= leader.LearnersMax ->
            Some(refuse JoinObstacle.TooManyLearners (Option.toObj (Array.tryHead learners)))
        | None -> None

    /// Takes the action only if the member's address leads to the sender of the request.
    static let verified (request: JoinRequest) (check: AddressCheck) action (subject: Member) =
        if isNull check || check.Called <> subject.Id then
            take JoinAction.Verify subject
        elif check.Nonce.HasValue && check.Nonce.Value = request.Nonce then
            take action subject
        else
            refuse JoinObstacle.NotVerified subject

    /// A new address is also verified: an unreachable learner would block all other joins.
    static let add cluster leader (request: JoinRequest) check =
        let name = if request.StaysLearner then "" else request.Name
        let learner = Member(request.MemberId, name, request.PeerUrls, [||], true)

        match learnerObstacle cluster leader with
        | Some obstacle -> obstacle
        | None when isSafe cluster leader (Command.MemberAdd learner) ->
            verified request check JoinAction.AddLearner learner
        | None -> wait JoinObstacle.NoQuorum null

    static let replace
        cluster
        (leader: ChangeConditions)
        (request: JoinRequest)
        check
        (old: Member)
        =
        match learnerObstacle cluster leader with
        | _ when leader.IsConnected(old.Id, TimeSpan.Zero) -> wait JoinObstacle.StillConnected old
        // A voter stays until there is room for its successor.
        | Some obstacle when not old.IsLearner -> obstacle
        | _ when old.IsLearner && not (ClusterState.isJoining old) && not request.StaysLearner ->
            verified request check JoinAction.StayLearner old
        | _ when isSafe cluster leader (Command.MemberRemove old.Id) ->
            verified request check JoinAction.Remove old
        | _ -> wait JoinObstacle.NoQuorum null

    /// True for a learner that requests its own promotion. A join adds it with its name, and it publishes its
    /// client URLs only as a voter. A learner that was added by hand has both or neither. So the difference needs
    /// no new command, and survives the loss of the learner's disk.
    static member IsJoining(known: Member) : bool = ClusterState.isJoining known

    /// The next step for a node without data. `check` is the result of this request's latest `Verify`, or null.
    static member Next
        (
            store: StoreState,
            leader: ChangeConditions,
            acceptsJoins: bool,
            request: JoinRequest,
            check: AddressCheck
        ) : JoinStep =
        let cluster = store.Data.Cluster

        let isRequested (url: string) =
            request.PeerUrls
            |> Array.exists (fun own ->
                own.TrimEnd('/').Equals(url.TrimEnd('/'), StringComparison.OrdinalIgnoreCase))

        let here, elsewhere =
            cluster.Members
            |> Array.partition (fun known -> Array.exists isRequested known.PeerUrls)

        let namesake = elsewhere |> Array.tryFind (fun known -> known.Name = request.Name)

        let isTaken =
            request.Nonce = 0UL
            || Array.contains request.MemberId cluster.Removed
            || elsewhere |> Array.exists (fun known -> known.Id = request.MemberId)

        match leaderObstacle cluster leader acceptsJoins, here with
        | _ when request.ClusterId <> store.ClusterId -> refuse JoinObstacle.OtherCluster null
        | Some obstacle, _ -> obstacle
        | None, _ when isTaken -> take JoinAction.StartOver null
        | None, [| own |] when own.Id = request.MemberId -> take JoinAction.Admit own
        | None, _ when namesake.IsSome -> refuse JoinObstacle.NameInUse namesake.Value
        | None, [| old |] -> replace cluster leader request check old
        | None, [||] -> add cluster leader request check
        | None, _ -> refuse JoinObstacle.SeveralMembers here[0]

    /// The next step for a learner that requests its promotion, and has applied the log up to `applied`.
    /// `recentCommit` was the leader's commit index at most a few seconds ago. Like every promotion, this one
    /// also requires the learner to store a new entry (`StoreMachine.CheckChange`). The learner must have been
    /// connected for `settleTime`.
    static member Promotion
        (
            store: StoreState,
            leader: ChangeConditions,
            acceptsJoins: bool,
            id: NodeId,
            applied: LogIndex,
            recentCommit: LogIndex,
            settleTime: TimeSpan
        ) : JoinStep =
        let cluster = store.Data.Cluster
        let found = cluster.Members |> Array.tryFind (fun known -> known.Id = id)

        match leaderObstacle cluster leader acceptsJoins, found with
        | Some obstacle, _ -> obstacle
        // A new leader may not have applied the addition yet.
        | None, None -> wait JoinObstacle.NotMember null
        | None, Some learner ->
            if not learner.IsLearner then
                take JoinAction.Done learner
            elif not (ClusterState.isJoining learner) then
                refuse JoinObstacle.AddedByHand learner
            elif applied < recentCommit then
                wait JoinObstacle.CatchingUp learner
            elif not (leader.IsConnected(id, settleTime)) then
                wait JoinObstacle.Settling learner
            elif not (hasQuorum cluster leader) then
                wait JoinObstacle.NoQuorum null
            else
                take JoinAction.Promote learner
