// Applies commands to a working copy of the state, with one editor per batch of entries. A command either
// succeeds completely, or returns an error and changes nothing.
namespace Kv.Core.Apply

open System
open System.Collections.Generic
open Kv.Core
open Kv.Core.Mvcc
open Kv.Core.V2
open Kv.Core.Auth
open Kv.Core.Changes
open Kv.Core.Secrets

/// A working copy of the replicated state. Use it for one batch, on one thread. With `mayDefer`, it writes
/// consecutive puts in key order (`DeferredPuts`), with the same result.
[<Sealed>]
type internal StoreEditor(start: StoreData, values: ComparedValues, mayDefer: bool) =
    let token = EditToken()
    let space = KeyspaceEditor(start.Space, token)
    let plan = TxnPlan values
    let mutable leases = start.Leases
    let mutable leasedKeyBytes = start.LeasedKeyBytes
    let mutable cluster = start.Cluster
    let mutable v2: V2Editor = null
    let mutable auth = start.Auth
    let mutable refusals = ClusterState.refusals start.Cluster
    let mutable hasChanges = start.HasChanges
    let mutable records = start.Records
    let mutable changeIds = start.ChangeIds
    let mutable secrets = start.Secrets
    // The author and the stamp of the current command.
    let mutable user = ""
    let mutable stamp = Stamp()
    // True if the puts of the current command are deferred.
    let mutable defers = false
    // True if the current command writes a secret, or a key that has been one.
    let mutable touchesSecrets = false
    // The puts of a transaction share a reply, because replies live as long as their batch.
    let mutable plainPut: PutReply = null

    let empty () : struct (StoreError * Reply) =
        struct (StoreError.None, EmptyReply space.VisibleRevision)

    let refused (error: StoreError) : struct (StoreError * Reply) = struct (error, null)

    /// Ends the current revision, if anything has changed, and adds its record.
    let commit () : unit =
        if hasChanges && space.HasUncommitted then
            records <- RevisionRecords.note space.VisibleRevision user stamp records

        space.Commit()

    /// Moves a key from its old lease to the new one; 0 means no lease.
    let moveKey (key: KeySlice) (before: LeaseId) (after: LeaseId) : unit =
        if before <> after then
            leases <- Leases.move token key before after leases

            if before = 0L then
                leasedKeyBytes <- leasedKeyBytes + Leases.keyBytes key.Length
            elif after = 0L then
                leasedKeyBytes <- leasedKeyBytes - Leases.keyBytes key.Length

    let put (request: PutRequest) : PutReply =
        let mutable previous: Row = null

        if defers then
            space.Defer request
        else
            let row = space.Put(request, &previous)
            let before = if isNull previous then 0L else previous.Lease
            moveKey row.KeyBytes before row.Lease

            if touchesSecrets then
                secrets <- SecretRules.afterPut request row.ModRevision secrets

        if request.PreviousWanted then
            PutReply(space.VisibleRevision, previous)
        else
            if isNull plainPut || plainPut.Revision <> space.VisibleRevision then
                plainPut <- PutReply(space.VisibleRevision, null)

            plainPut

    let detach (row: Row) : unit = moveKey row.KeyBytes row.Lease 0L

    let flush () : unit =
        if space.HasDeferred then
            space.Flush detach

    let isDeferrable (command: Command) : bool =
        match command with
        | Command.Put request -> DeferredPuts.Accepts request
        | Command.Txn request -> DeferredPuts.Accepts request
        | _ -> false

    let deleteRow (row: Row) : unit =
        space.Delete row
        detach row

    let delete (request: DeleteRequest) : DeleteReply =
        let rows = RangeRead.living space.View (KeyRange.Of(request.Key, request.RangeEnd))

        for row in rows do
            deleteRow row

        let previous = if request.PreviousWanted then rows else Array.Empty<Row>()
        DeleteReply(space.VisibleRevision, rows.LongLength, previous)

    /// Runs the selected branches. Ranges see the writes before them.
    let rec run (request: TxnRequest) : TxnReply =
        let succeeded = plan.Next()
        let operations = if succeeded then request.Success else request.Failure
        let replies = Array.zeroCreate<Reply> operations.Length

        for i in 0 .. operations.Length - 1 do
            replies[i] <-
                match operations[i] with
                | Operation.Range request -> space.Range request :> Reply
                | Operation.Put request -> put request :> Reply
                | Operation.Delete request -> delete request :> Reply
                | Operation.Txn nested -> run nested :> Reply

        TxnReply(space.VisibleRevision, succeeded, replies)

    let txn (request: TxnRequest) : struct (StoreError * Reply) =
        let view = space.View
        plan.Decide(view, request)

        let error =
            if not (isNull cluster.Etcd) && cluster.Etcd.ChecksTxnsInOrder then
                TxnCheck.inOrder view leases plan request
            else
                match TxnCheck.puts view leases plan request with
                | StoreError.None -> TxnCheck.ranges view plan request
                | error -> error

        if error <> StoreError.None then
            refused error
        else
            plan.Rewind()
            let reply = run request
            commit ()
            struct (StoreError.None, reply)

    let holds (view: KeyspaceView) (request: ChangeRequest) : bool =
        request.Counts
        |> Array.forall (fun count ->
            int64 (view.Count(KeyRange.Of(count.Key, count.RangeEnd))) = count.Count)
        && CompareEval.allHold view values request.Txn.Compares

    /// Runs the checked operations of a change. They have no replies of their own.
    let write (request: ChangeRequest) : ChangeReply =
        let mutable puts = 0

        for operation in request.Txn.Success do
            match operation with
            | Operation.Put request ->
                put request |> ignore
                puts <- puts + 1
            | Operation.Delete request -> delete request |> ignore
            | Operation.Range _
            | Operation.Txn _ -> broken "change.write" "a change has an operation that is no write"

        commit ()

        if request.Id <> Guid.Empty then
            changeIds <- ChangeIds.add request.Id space.VisibleRevision changeIds

        ChangeReply(space.VisibleRevision, puts, request.Txn.Success.Length - puts)

    let change (request: ChangeRequest) : struct (StoreError * Reply) =
        let view = space.View

        if not hasChanges then
            refused StoreError.Malformed
        elif ChangeIds.mayHaveForgotten request changeIds then
            refused StoreError.OutcomeForgotten
        elif holds view request then
            match TxnCheck.writes view leases request.Txn.Success with
            | StoreError.None -> struct (StoreError.None, write request)
            | error -> refused error
        else
            match txn (TxnRequest([||], request.Txn.Failure, [||])) with
            | struct (StoreError.None, (:? TxnReply as reads)) ->
                struct (StoreError.None, TxnReply(reads.Revision, false, reads.Replies))
            | struct (error, _) -> refused error

    /// The revision of the change that this command repeats; 0 if it repeats none. The reply must not
    /// depend on alarms or permissions, or the client would conclude that nothing was applied.
    let repeated (command: Command) : Revision =
        match command with
        | Command.Change request -> ChangeIds.find request.Id changeIds
        | _ -> 0L

    let putAlone (request: PutRequest) : struct (StoreError * Reply) =
        match TxnCheck.checkPutAlone space.View leases request with
        | StoreError.None ->
            let reply = put request
            commit ()
            struct (StoreError.None, reply)
        | error -> refused error

    let deleteAlone (request: DeleteRequest) : struct (StoreError * Reply) =
        let reply = delete request
        commit ()
        struct (StoreError.None, reply)

    let compact (revision: Revision) : struct (StoreError * Reply) =
        match space.Compact revision with
        | StoreError.None ->
            secrets <- SecretRules.afterCompaction space.View secrets
            empty ()
        | error -> refused error

    let raiseRevision (revision: Revision) : struct (StoreError * Reply) =
        if revision <= space.VisibleRevision || revision > int64 Limits.countMax then
            refused StoreError.Malformed
        else
            records <- RevisionRecords.endBefore (space.VisibleRevision + 1L) records
            secrets <- SecretTable.afterLoss secrets
            space.SkipTo revision
            empty ()

    let grant (id: LeaseId) (ttl: int64) : struct (StoreError * Reply) =
        let ttl =
            if isNull cluster.Etcd then
                ttl
            else
                max ttl cluster.Etcd.LeaseTtlMin

        if id = 0L then
            refused StoreError.LeaseNotFound
        elif not (isNull cluster.Etcd) && ttl > Leases.EtcdTtlMax then
            refused StoreError.LeaseTtlTooLarge
        elif Leases.contains leases id then
            refused StoreError.LeaseExists
        else
            leases <- Leases.replace token (Lease(id, ttl, 0L)) leases
            struct (StoreError.None, LeaseReply(space.VisibleRevision, id, ttl))

    /// Deletes the keys in key order, all in one revision.
    let endLease (id: LeaseId) : int =
        let keys = Leases.keys leases id

        for key in keys do
            space.Delete(space.View.Newest(KeySlice key.Array))
            leasedKeyBytes <- leasedKeyBytes - Leases.keyBytes key.Array.Length

        leases <- leases.Remove(token, id)
        commit ()
        keys.Length

    let ended (ids: LeaseId[]) (keys: int64) : struct (StoreError * Reply) =
        struct (StoreError.None, LeaseEndReply(space.VisibleRevision, ids, keys))

    let revoke (id: LeaseId) : struct (StoreError * Reply) =
        if not (Leases.contains leases id) then
            refused StoreError.LeaseNotFound
        else
            let keys = endLease id
            ended [| id |] (int64 keys)

    let expire (ids: LeaseId[]) : struct (StoreError * Reply) =
        let mutable keys = 0L
        let here = List<LeaseId>(ids.Length)
        user <- "lease expired"

        for id in ids do
            if Leases.contains leases id then
                keys <- keys + int64 (endLease id)
                here.Add id

        ended (here.ToArray()) keys

    /// Skips leases that no longer exist.
    let checkpoint (ids: LeaseId[]) (remaining: int64[]) : struct (StoreError * Reply) =
        for i in 0 .. ids.Length - 1 do
            let lease = Leases.find leases ids[i]

            if not (isNull lease) then
                leases <- Leases.replace token (Lease(lease.Id, lease.Ttl, remaining[i])) leases

        empty ()

    let take (next: ClusterState) =
        cluster <- next
        refusals <- ClusterState.refusals next

    let takeCluster (struct (error, next): struct (StoreError * ClusterState)) =
        take next
        if error = StoreError.None then empty () else refused error

    let takeAlarms (next: ClusterState) : struct (StoreError * Reply) =
        take next
        empty ()

    let v2Editor () : V2Editor =
        if isNull v2 then
            v2 <- V2Editor(start.V2, token)

        v2

    let v2Reply (error: V2Error) (changes: V2Change[]) : struct (StoreError * Reply) =
        let reply = V2Reply(space.VisibleRevision, error, changes, v2.Index)
        struct (StoreError.None, reply)

    let v2Write (request: V2Request) : struct (StoreError * Reply) =
        let struct (error, changes) = v2Editor().Write request
        v2Reply error changes

    let v2Expire (nowNs: int64) : struct (StoreError * Reply) =
        v2Reply null (v2Editor().Expire nowNs)

    let changeAuth (change: AuthChange) : struct (StoreError * Reply) =
        let rules = {
            AnyRange = not (isNull cluster.Etcd || cluster.Etcd.ChecksPermissionRanges)
            ReplacesFirst = not (isNull cluster.Etcd)
        }

        let struct (error, next) = AuthEdit.apply auth change rules
        auth <- next
        if error = StoreError.None then empty () else refused error

    /// The password must have been compared with the user's current one. Entries of etcd do not contain the
    /// revision of that comparison (0); the etcd member that proposed them has checked it.
    let issueToken (user: string) (revision: uint64) (digest: byte[]) =
        if not auth.IsEnabled then
            refused StoreError.AuthNotEnabled
        elif revision <> 0UL && auth.Revision <> revision then
            refused StoreError.AuthOldRevision
        else
            match auth.FindUser user with
            | null -> refused StoreError.UserNotFound
            | found ->
                let reply =
                    TokenReply(space.VisibleRevision, found.Name, found.PasswordHash, digest)

                struct (StoreError.None, reply)

    let endToken (ended: EndedToken) (now: int64) : struct (StoreError * Reply) =
        if not hasChanges then
            refused StoreError.Malformed
        else
            let struct (error, next) = AuthEdit.endToken auth ended now
            auth <- next
            if error = StoreError.None then empty () else refused error

    let changeSecrets (caller: Caller) (change: SecretChange) : struct (StoreError * Reply) =
        if not hasChanges then
            refused StoreError.Malformed
        else
            let struct (error, reply, next) =
                SecretRules.apply auth space.View caller change secrets

            secrets <- next
            struct (error, reply)

    /// The error from active alarms. They do not affect the v2 tree.
    let refusal (command: Command) : StoreError =
        let corrupt =
            if refusals.IsCorrupt then
                StoreError.Corrupt
            else
                StoreError.None

        let adding (adds: bool) =
            if refusals.IsCorrupt then StoreError.Corrupt
            elif refusals.IsFull && adds then StoreError.NoSpace
            else StoreError.None

        match command with
        | Command.Secret(SecretChange.NoteReader _) -> StoreError.None
        | Command.Put _
        | Command.Secret(SecretChange.Add _)
        | Command.LeaseGrant _ -> adding true
        | Command.Txn request ->
            let isDeep = isNull cluster.Etcd || cluster.Etcd.CountsNestedPuts
            adding (refusals.IsFull && TxnCheck.hasPuts isDeep request)
        | Command.Change request -> adding (refusals.IsFull && TxnCheck.hasPuts false request.Txn)
        | Command.DeleteRange _
        | Command.Compact _
        | Command.LeaseRevoke _
        | Command.Secret _
        | Command.LeaseExpire _ -> corrupt
        | Command.LeaseCheckpoint _
        | Command.MemberPublish _
        | Command.MemberAdd _
        | Command.MemberRemove _
        | Command.MemberPromote _
        | Command.MemberUpdate _
        | Command.MemberReleases _
        | Command.ClusterVersion _
        | Command.AlarmRaise _
        | Command.AlarmClear _
        | Command.V2Write _
        | Command.V2Expire _
        | Command.Downgrade _
        | Command.Auth _
        | Command.TokenIssue _
        | Command.TokenEnd _
        | Command.RaiseRevision _
        | Command.Nothing
        | Command.FollowEtcd _
        | Command.LeaveEtcd
        | Command.EnableChanges -> StoreError.None

    let perform (caller: Caller) (command: Command) : struct (StoreError * Reply) =
        match command with
        | Command.Put request -> putAlone request
        | Command.DeleteRange request -> deleteAlone request
        | Command.Txn request -> txn request
        | Command.Compact revision -> compact revision
        | Command.RaiseRevision revision -> raiseRevision revision
        | Command.LeaseGrant(id, ttl) -> grant id ttl
        | Command.LeaseRevoke id -> revoke id
        | Command.LeaseExpire ids -> expire ids
        | Command.LeaseCheckpoint(ids, remaining) -> checkpoint ids remaining
        | Command.MemberPublish(id, name, urls) ->
            takeCluster (ClusterState.publish cluster id name urls)
        | Command.MemberAdd added -> takeCluster (ClusterState.add cluster added)
        | Command.MemberRemove id -> takeCluster (ClusterState.remove cluster id)
        | Command.MemberPromote id -> takeCluster (ClusterState.promote cluster id)
        | Command.MemberUpdate(id, urls) -> takeCluster (ClusterState.updateUrls cluster id urls)
        | Command.MemberReleases releases ->
            takeCluster (struct (StoreError.None, ClusterState.noteReleases cluster releases))
        | Command.ClusterVersion version ->
            takeCluster (struct (StoreError.None, { cluster with Version = version }))
        | Command.AlarmRaise(node, kind) -> takeAlarms (ClusterState.raiseAlarm cluster node kind)
        | Command.AlarmClear(node, kind) -> takeAlarms (ClusterState.clearAlarm cluster node kind)
        | Command.V2Write request -> v2Write request
        | Command.V2Expire nowNs -> v2Expire nowNs
        | Command.Downgrade target -> takeCluster (ClusterState.downgrade cluster target)
        | Command.Auth change -> changeAuth change
        | Command.TokenIssue(user, revision, digest) -> issueToken user revision digest
        | Command.TokenEnd(ended, now) -> endToken ended now
        | Command.Nothing -> empty ()
        | Command.FollowEtcd release -> takeAlarms (ClusterState.followEtcd cluster release)
        | Command.LeaveEtcd ->
            // Members that joined at different times have different v2 indexes.
            v2 <- V2Editor(V2State.Empty, token)
            takeAlarms (ClusterState.leaveEtcd cluster)
        | Command.EnableChanges ->
            hasChanges <- isNull cluster.Etcd
            empty ()
        | Command.Change request -> change request
        | Command.Secret change -> changeSecrets caller change

    /// The error of a command that its caller is permitted to send.
    let obstacle (caller: Caller) (command: Command) : StoreError =
        match refusal command with
        | StoreError.None when touchesSecrets ->
            let struct (error, _) = SecretRules.check auth secrets space.View caller command
            error
        | error -> error

    /// The command as executed by members that do not respond to the client, which are the majority.
    let asOthersDo (command: Command) : Command =
        match command with
        | Command.Txn request when
            request.IsOfEtcd
            && not (isNull cluster.Etcd || cluster.Etcd.ChecksReadsInTxns)
            && EtcdTxn.hasRanges request
            ->
            Command.Txn(EtcdTxn.withoutRanges request)
        | _ -> command

    member _.Revision = space.VisibleRevision

    /// Runs the command. On an error, nothing has changed and the reply is null. Permissions are checked
    /// before alarms.
    member _.Apply(command: Command, caller: Caller, stamped: Stamp) : struct (StoreError * Reply) =
        let command = asOthersDo command
        user <- caller.Name
        stamp <- stamped
        touchesSecrets <- secrets.IsEnabled && SecretRules.touches secrets command
        let excludesSecrets = SecretAccess.IsNeeded(auth, secrets, caller)
        defers <- mayDefer && not (touchesSecrets || excludesSecrets) && isDeferrable command

        if not defers || space.NeedsFlush then
            flush ()

        let denied =
            if isNull cluster.Etcd then
                match Access.check auth leases caller command with
                | StoreError.None when excludesSecrets ->
                    SecretAccess(auth, space.View, leases, caller).Check command
                | error -> error
            elif refusals.ByUser then
                EtcdAccess.check cluster.Etcd auth leases caller command
            else
                StoreError.None

        match repeated command with
        | 0L when denied <> StoreError.None -> refused denied
        | 0L ->
            match obstacle caller command with
            | StoreError.None -> perform caller command
            | error -> refused error
        | revision -> struct (StoreError.None, ChangeReply(revision, 0, 0))

    /// Returns the error for a membership change that etcd refuses when it applies it.
    member _.Refuse(command: Command) : struct (StoreError * Reply) =
        match ClusterState.refusal cluster command 0 with
        | StoreError.None -> refused StoreError.Malformed
        | error -> refused error

    /// Called at the start of etcd's log, which lists every member itself. The members known before served
    /// only to find the cluster.
    member _.ForgetMembers() : unit =
        cluster <- ClusterState.withoutMembers cluster

    /// Returns the state after all applied commands. Do not use the editor afterwards.
    member _.Seal() : StoreData =
        flush ()

        {
            start with
                Space = space.Seal()
                Leases = leases
                LeasedKeyBytes = leasedKeyBytes
                Cluster = cluster
                V2 = if isNull v2 then start.V2 else v2.Seal()
                Auth = auth
                HasChanges = hasChanges
                Records = records
                ChangeIds = changeIds
                Secrets = secrets
        }
