// Rules for membership changes between the store's check (`StoreMachine.CheckChange`) and Raft's (`Configuring`).
namespace Kv.Core.Rules

open System
open System.Collections.Generic
open Kv.Core
open Kv.Core.Apply
open Kv.Core.Raft

[<AbstractClass; Sealed>]
type MembershipRules private () =
    /// True if a change may go to Raft, which refuses it unless the store has applied every earlier one. So if
    /// the store still has the members for which the change was checked, it is allowed when it is applied.
    /// Otherwise Raft and the store could have different members. Only an etcd leader takes forwarded changes.
    static member MayPropose
        (store: StoreState, raft: RaftState, checkedFor: IReadOnlyList<Member>, isLeaderOfEtcd: bool) : bool =
        Object.ReferenceEquals(store.Members, checkedFor)
        && (NodeState.isLeader raft.Node || isLeaderOfEtcd)

    /// True if the member `self` must ignore --force-new-cluster, because the flag was probably left in its
    /// settings. `members` are those at the end of its log, and `running` the others that have just responded.
    /// `wasForced` means that an earlier start has used the flag, and every start since has had it.
    static member IgnoresForce
        (members: Member[], self: NodeId, running: NodeId[], wasForced: bool)
        : bool =
        let voters = members |> Array.filter (fun known -> not known.IsLearner)

        let areMajority (holds: Member -> bool) =
            (Array.filter holds voters).Length >= Quorum.majority voters.Length

        let isOther (known: Member) = known.Id <> self
        // Dropping a single member that never started loses nothing, and corrects a wrong `member add`.
        let hasGrown =
            areMajority isOther
            || members
               |> Array.exists (fun known -> isOther known && known.ClientUrls.Length > 0)

        let responded (voter: Member) = Array.contains voter.Id running

        let hasQuorum =
            Array.exists responded voters
            && areMajority (fun voter -> voter.Id = self || responded voter)

        hasQuorum || (wasForced && hasGrown)

    /// True if the cluster may have acknowledged writes that are not in the log of the member `self`. `members`
    /// are those at the end of that log. Even a minority of other voters may have changed the members since.
    static member MayLackWrites(members: IReadOnlyList<Member>, self: NodeId) : bool =
        let voters = members |> Seq.filter (fun known -> not known.IsLearner) |> Seq.toArray
        let others = voters |> Array.filter (fun voter -> voter.Id <> self)

        others.Length >= Quorum.majority voters.Length
        || others |> Array.exists (fun voter -> voter.ClientUrls.Length > 0)

    /// The highest commit index that a leader has sent, after this message. It may exceed this member's log.
    static member LeaderCommit(previous: LogIndex, received: Message) : LogIndex =
        match received.Body with
        | MessageBody.Append(_, _, _, commit) -> max previous commit
        | _ -> previous

    /// True if a learner that must not be promoted has to withhold this message. A leader promotes a learner
    /// only after that has confirmed 90 % of the log. To Raft, the missing responses are lost messages.
    static member InvitesPromotion(message: Message, leaderCommit: LogIndex) : bool =
        match message.Body with
        | MessageBody.AppendAccepted index ->
            float (uint64 index) > 0.8 * float (uint64 leaderCommit)
        | _ -> false
