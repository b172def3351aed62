// The replicated state of the cluster itself: members, removed ids, alarms and the cluster version, and which
// changes to it are allowed. It is small and changes rarely, so it consists of plain sorted arrays that are
// replaced as a whole.
namespace Kv.Core.Apply

open System
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Mvcc

[<NoEquality; NoComparison>]
type internal ClusterState = {
    /// Sorted by id.
    Members: Member[]
    /// Sorted. A removed id can never be added again.
    Removed: NodeId[]
    /// Sorted by member, then by kind.
    Alarms: struct (NodeId * AlarmKind)[]
    /// Empty until set.
    Version: string
    /// The target version of a downgrade in progress; empty if there is none.
    DowngradeTarget: string
    /// The release of Kv that each member has reported. None until all members can read this field.
    Releases: Map<NodeId, Version> option
    /// The rules of the cluster's etcd members; null if it has none.
    Etcd: EtcdRules
    /// Used only with some etcd releases.
    AlarmEffect: AlarmEffect
}

/// The conditions on which a membership change depends, besides the replicated state.
[<NoEquality; NoComparison>]
type ChangeConditions = {
    /// Refuse changes that could cost the quorum (--strict-reconfig-check).
    IsStrict: bool
    /// Maximum number of learners (--max-learners).
    LearnersMax: int
    /// The leader itself.
    Self: NodeId
    /// How long each of the other members has been connected; null if it is not.
    Connected: struct (NodeId * Nullable<TimeSpan>)[]
    Raft: RaftStatus
    /// For a promotion: the leader's last index when the request arrived.
    RequestedAt: LogIndex
} with

    /// True for the leader, and for a member that has been connected to it for at least this time.
    member internal this.IsConnected(id: NodeId, time: TimeSpan) : bool =
        id = this.Self
        || this.Connected
           |> Array.exists (fun struct (other, since) ->
               other = id && since.HasValue && since.Value >= time)

/// Which kinds of commands are currently refused.
[<Struct; NoEquality; NoComparison>]
type internal Refusals = {
    /// Refuse commands that add data.
    IsFull: bool
    /// Refuse all commands on keys and leases.
    IsCorrupt: bool
    /// Check the caller's permissions.
    ByUser: bool
}

[<RequireQualifiedAccess>]
module internal ClusterState =
    let create (members: Member[]) : ClusterState = {
        Members = Array.sortBy (fun (m: Member) -> m.Id) members
        Removed = Array.Empty<NodeId>()
        Alarms = Array.Empty<struct (NodeId * AlarmKind)>()
        Version = ""
        DowngradeTarget = ""
        Releases = None
        Etcd = null
        AlarmEffect = AlarmEffect.None
    }

    let private find (state: ClusterState) (id: NodeId) : Member =
        let at = Array.FindIndex(state.Members, fun m -> m.Id = id)
        if at < 0 then null else state.Members[at]

    /// True if a member other than `id` listens on one of the URLs.
    let private isUsed (state: ClusterState) (id: NodeId) (urls: string[]) : bool =
        let uses (m: Member) =
            m.Id <> id && Array.exists (fun url -> Array.contains url m.PeerUrls) urls

        Array.exists uses state.Members

    let private replaced (state: ClusterState) (next: Member) : ClusterState = {
        state with
            Members =
                Array.map (fun (m: Member) -> if m.Id = next.Id then next else m) state.Members
    }

    /// Changes an existing member. `change` returns the new member or an error.
    let private update
        (state: ClusterState)
        (id: NodeId)
        (change: Member -> struct (StoreError * Member))
        : struct (StoreError * ClusterState) =
        let known = find state id

        if isNull known then
            struct (StoreError.MemberNotFound, state)
        else
            match change known with
            | struct (StoreError.None, next) -> struct (StoreError.None, replaced state next)
            | struct (error, _) -> struct (error, state)

    let publish (state: ClusterState) (id: NodeId) (name: string) (clientUrls: string[]) =
        update state id (fun known ->
            let next = Member(id, name, known.PeerUrls, clientUrls, known.IsLearner)
            struct (StoreError.None, next))

    /// Skips members that have been removed since their report.
    let noteReleases (state: ClusterState) (reported: Map<NodeId, Version>) : ClusterState =
        let note known (id: NodeId) (release: Version) =
            if isNull (find state id) then
                known
            else
                Map.add id release known

        {
            state with
                Releases = Some(Map.fold note (defaultArg state.Releases Map.empty) reported)
        }

    /// A removed id stays removed: adding it again is refused like any other operation on it.
    let add (state: ClusterState) (added: Member) : struct (StoreError * ClusterState) =
        if Array.contains added.Id state.Removed then
            struct (StoreError.MemberNotFound, state)
        elif not (isNull (find state added.Id)) then
            struct (StoreError.MemberExists, state)
        elif isUsed state added.Id added.PeerUrls then
            struct (StoreError.PeerUrlsExist, state)
        else
            let members = Array.append state.Members [| added |]
            Array.sortInPlaceBy (fun (m: Member) -> m.Id) members
            struct (StoreError.None, { state with Members = members })

    let private withoutAlarm (state: ClusterState) (node: NodeId) (kind: AlarmKind) =
        Array.filter (fun struct (n, k) -> n <> node || k <> kind) state.Alarms

    let remove (state: ClusterState) (id: NodeId) : struct (StoreError * ClusterState) =
        if isNull (find state id) then
            struct (StoreError.MemberNotFound, state)
        else
            let next = {
                state with
                    Members = Array.filter (fun (m: Member) -> m.Id <> id) state.Members
                    Removed = Array.sort (Array.append state.Removed [| id |])
                    Releases = Option.map (Map.remove id) state.Releases
                    // A removed member takes its corruption alarm with it. Clusters with etcd members keep
                    // the alarm.
                    Alarms =
                        if isNull state.Etcd then
                            withoutAlarm state id AlarmKind.Corrupt
                        else
                            state.Alarms
            }

            struct (StoreError.None, next)

    let promote (state: ClusterState) (id: NodeId) : struct (StoreError * ClusterState) =
        update state id (fun known ->
            if known.IsLearner then
                let next = Member(id, known.Name, known.PeerUrls, known.ClientUrls, false)
                struct (StoreError.None, next)
            else
                struct (StoreError.MemberNotLearner, null))

    /// Sets new peer URLs. A learner stays a learner, except in some etcd releases.
    let updateUrls (state: ClusterState) (id: NodeId) (peerUrls: string[]) =
        update state id (fun known ->
            if isUsed state id peerUrls then
                struct (StoreError.PeerUrlsExist, null)
            else
                let isLearner = known.IsLearner && (isNull state.Etcd || state.Etcd.KeepsLearners)

                let next = Member(id, known.Name, peerUrls, known.ClientUrls, isLearner)
                struct (StoreError.None, next))

    let hasAlarm (state: ClusterState) (kind: AlarmKind) : bool =
        Array.exists (fun struct (_, active) -> active = kind) state.Alarms

    /// A corruption alarm without a known member blocks the whole cluster. If it names a member, only that
    /// member stops serving, which the host ensures.
    let private isCorrupt (state: ClusterState) : bool =
        let stopsAll (struct (node, kind): struct (NodeId * AlarmKind)) =
            kind = AlarmKind.Corrupt && isNull (find state node)

        Array.exists stopsAll state.Alarms

    /// Replaces the alarms after one of this kind was raised or cleared.
    let private withAlarms (state: ClusterState) alarms (kind: AlarmKind) (raised: AlarmEffect) =
        let next = { state with Alarms = alarms }

        if
            isNull state.Etcd
            || state.Etcd.ChecksUsersInAlarm
            || hasAlarm state kind = hasAlarm next kind
        then
            next
        else
            {
                next with
                    AlarmEffect = if hasAlarm next kind then raised else AlarmEffect.OnlyUsers
            }

    let raiseAlarm (state: ClusterState) (node: NodeId) (kind: AlarmKind) : ClusterState =
        if kind = AlarmKind.None then
            state
        else
            let alarms = Array.append (withoutAlarm state node kind) [| struct (node, kind) |]
            Array.sortInPlaceBy (fun struct (n, k) -> struct (n, int k)) alarms

            withAlarms state alarms kind
            <| if kind = AlarmKind.NoSpace then
                   AlarmEffect.OnlyNoSpace
               else
                   AlarmEffect.OnlyCorrupt

    let clearAlarm (state: ClusterState) (node: NodeId) (kind: AlarmKind) : ClusterState =
        withAlarms state (withoutAlarm state node kind) kind AlarmEffect.None

    let refusals (state: ClusterState) : Refusals =
        match state.AlarmEffect with
        | AlarmEffect.None -> {
            IsFull = hasAlarm state AlarmKind.NoSpace
            IsCorrupt =
                if isNull state.Etcd then
                    isCorrupt state
                else
                    hasAlarm state AlarmKind.Corrupt
            ByUser = true
          }
        | effect -> {
            IsFull = (effect = AlarmEffect.OnlyNoSpace)
            IsCorrupt = (effect = AlarmEffect.OnlyCorrupt)
            ByUser = (effect = AlarmEffect.OnlyUsers)
          }

    let withoutMembers (state: ClusterState) : ClusterState = { state with Members = [||] }

    /// Applies a membership change, or returns the error that refuses it.
    let change (state: ClusterState) (command: Command) : struct (StoreError * ClusterState) =
        match command with
        | Command.MemberAdd added -> add state added
        | Command.MemberRemove id -> remove state id
        | Command.MemberPromote id -> promote state id
        | Command.MemberUpdate(id, urls) -> updateUrls state id urls
        | _ -> struct (StoreError.Malformed, state)

    /// The error for a membership change when at most `learnersMax` learners are allowed.
    let refusal (state: ClusterState) (command: Command) (learnersMax: int) : StoreError =
        let isLearner (known: Member) = known.IsLearner
        let struct (error, next) = change state command

        match command with
        | Command.MemberAdd added when
            error = StoreError.None
            && added.IsLearner
            && (Array.filter isLearner next.Members).Length > learnersMax
            ->
            StoreError.TooManyLearners
        | _ -> error

    /// How long a member must have been connected to count as healthy, as in etcd.
    let private settledAfter = TimeSpan.FromSeconds 5.0

    /// The fraction of the leader's log that a learner needs for promotion, as in etcd.
    [<Literal>]
    let private ReadyPart = 0.9

    let private isLearner (state: ClusterState) (id: NodeId) : bool =
        Array.exists (fun (m: Member) -> m.Id = id && m.IsLearner) state.Members

    /// See `JoinRules.IsJoining`.
    let isJoining (known: Member) : bool =
        known.IsLearner && known.Name.Length > 0 && known.ClientUrls.Length = 0

    /// A dead learner keeps its match index, and as a voter it could cost the quorum. Only an entry that is
    /// newer than the request proves that the learner is running, reachable and able to write.
    let private isReady (conditions: ChangeConditions) (id: NodeId) : bool =
        let hasEnough (follower: FollowerStatus) =
            follower.Node = id
            && follower.Match > conditions.RequestedAt
            && float follower.Match >= float conditions.Raft.LastIndex * ReadyPart

        id = conditions.Self || Array.exists hasEnough conditions.Raft.Followers

    /// The error if a membership change could cost the quorum.
    let private quorumError
        (state: ClusterState)
        (conditions: ChangeConditions)
        (command: Command)
        =
        let voters = Array.filter (fun (m: Member) -> not m.IsLearner) state.Members

        let count (test: Member -> bool) = (Array.filter test voters).Length
        let started = count (fun m -> m.Name.Length > 0)
        let settled = count (fun m -> conditions.IsConnected(m.Id, settledAfter))
        let quorum members = members / 2 + 1

        match command with
        | Command.MemberAdd added ->
            // The first voter can add the second one alone, so that a cluster can be rebuilt after a disaster.
            let isSecond = voters.Length = 1 && started = 1

            if not (added.IsLearner || isSecond) && started < quorum (voters.Length + 1) then
                StoreError.NotEnoughStarted
            elif voters.Length > 1 && settled < quorum (voters.Length + 1) then
                StoreError.Unhealthy
            else
                StoreError.None
        | Command.MemberRemove id when not (isLearner state id) ->
            let others = count (fun m -> m.Id <> id)

            if count (fun m -> m.Id <> id && m.Name.Length > 0) < quorum others then
                StoreError.NotEnoughStarted
            // A member that is down does not count towards the quorum and can always be removed.
            elif conditions.IsConnected(id, TimeSpan.Zero) && settled - 1 < quorum others then
                StoreError.Unhealthy
            else
                StoreError.None
        // The learner itself counts as started.
        | Command.MemberPromote _ when started + 1 < quorum (voters.Length + 1) ->
            StoreError.NotEnoughStarted
        | _ -> StoreError.None

    /// The error with which the leader refuses a membership change, in the order of etcd's checks. Only the
    /// leader can decide: it knows which members are connected and how much of the log a learner has, and it
    /// has applied every earlier change.
    let refusalByLeader (state: ClusterState) (command: Command) (conditions: ChangeConditions) =
        let error =
            match command with
            | Command.MemberPromote id when isNull (find state id) -> StoreError.MemberNotFound
            | Command.MemberPromote id when not (isReady conditions id) ->
                StoreError.LearnerNotReady
            // The other learner's entry may still have been pending when this join was decided.
            | Command.MemberAdd added when isJoining added && Array.exists isJoining state.Members ->
                StoreError.TooManyLearners
            | _ when conditions.IsStrict -> quorumError state conditions command
            | _ -> StoreError.None

        if error = StoreError.None then
            refusal state command conditions.LearnersMax
        else
            error

    /// The etcd members now run this release. If it is a different one, all of them have restarted, so all
    /// alarms take effect again.
    let followEtcd (state: ClusterState) (release: string) : ClusterState =
        if isNull state.Etcd then
            state
        else
            {
                state with
                    Etcd = EtcdRules.Of(release, state.Etcd.LeaseTtlMin)
                    AlarmEffect =
                        if state.Etcd.Release = release then
                            state.AlarmEffect
                        else
                            AlarmEffect.None
            }

    /// Called when the last etcd member has left.
    let leaveEtcd (state: ClusterState) : ClusterState = {
        state with
            Etcd = null
            AlarmEffect = AlarmEffect.None
    }

    /// Only one downgrade can be in progress. etcd members check this before they propose one.
    let downgrade (state: ClusterState) (target: string) : struct (StoreError * ClusterState) =
        if not (isNull state.Etcd) then
            struct (StoreError.None, { state with DowngradeTarget = target })
        elif target.Length > 0 && state.DowngradeTarget.Length > 0 then
            struct (StoreError.DowngradeInProcess, state)
        elif target.Length = 0 && state.DowngradeTarget.Length = 0 then
            struct (StoreError.NoDowngrade, state)
        else
            struct (StoreError.None, { state with DowngradeTarget = target })
