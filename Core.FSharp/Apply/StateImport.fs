// Builds the initial state of a restored cluster from the rows of a file in etcd's format. Rows arrive in
// revision order; the trees are built in bulk after the last one.
namespace Kv.Core.Apply

open System
open System.Collections.Generic
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Mvcc
open Kv.Core.Auth
open Kv.Core.Changes
open Kv.Core.Secrets

/// Collects leases, rows, users and roles, and builds one state from them. Not thread-safe.
[<Sealed>]
type StateImport() =
    static let byKey =
        Comparer<Row>.Create(fun a b ->
            let order = KeyOrder.compareSlices a.KeyBytes b.KeyBytes

            if order <> 0 then
                order
            else
                (RevisionKey a).CompareTo(RevisionKey b))

    let leases = SortedDictionary<LeaseId, Lease>()
    let supplied = List<LeaseId>()
    let mutable rows: Row[] = Array.zeroCreate 1_024
    let mutable count = 0
    let mutable compacted: Revision = -1L
    let users = List<User>()
    let mutable roles: Map<string, Role> = Map.empty
    let mutable isAuthEnabled = false
    let mutable authRevision = 1UL
    let mutable changes: ChangeBlockReader = null
    let mutable follow: (StoreData -> StoreData) option = None

    let hasLease (id: LeaseId) = leases.ContainsKey id

    /// Creates the lease of a key whose lease does not exist: etcd keeps such keys.
    let supply (id: LeaseId) =
        if id <> 0L && not (hasLease id) then
            leases.Add(id, Lease(id, Leases.EtcdTtlMax, 0L))
            supplied.Add id

    /// The position after the last row with the same key as the row at `first`.
    let endOf (first: int) : int =
        let key = rows[first].KeyBytes
        let mutable stop = first + 1

        while stop < count && rows[stop].Key.Span.SequenceEqual key.Span do
            stop <- stop + 1

        stop

    /// The first version of a key that compaction keeps; `stop` if it keeps none.
    let firstKept (first: int) (stop: int) : int =
        let mutable last = first - 1

        while last + 1 < stop && rows[last + 1].ModRevision <= compacted do
            last <- last + 1

        if last < first then
            first
        elif rows[last].IsTombstone && rows[last].ModRevision < compacted then
            last + 1
        else
            last

    /// Passes the key at `first` to the builder; returns false if no state could contain its rows.
    let addKey (builder: SpaceBuilder) (first: int) (stop: int) : bool =
        let mutable isFitting = true

        for i in firstKept first stop .. stop - 1 do
            isFitting <- isFitting && builder.Add rows[i]

        isFitting

    let suppliedLeases () =
        let mutable first = 0

        while first < count do
            let stop = endOf first
            supply rows[stop - 1].Lease
            first <- stop

    let buildSpace (builder: SpaceBuilder) : Keyspace voption =
        let mutable first = 0
        let mutable isFitting = true

        while isFitting && first < count do
            let stop = endOf first
            isFitting <- addKey builder first stop
            first <- stop

        if isFitting then builder.Build() else ValueNone

    /// etcd copies and renames references without updating the holders of their versions. Older rows
    /// in the history do not count, because `Clear` may have taken their versions away.
    let withChanges (data: StoreData) : StoreData =
        let next = data.WithChanges changes
        let mutable secrets = next.Secrets
        let mutable first = 0

        while secrets.IsEnabled && first < count do
            let stop = endOf first

            for i in firstKept first stop .. stop - 1 do
                if i = stop - 1 || rows[i].ModRevision > changes.Revision then
                    secrets <- SecretRules.afterImport rows[i] secrets

            first <- stop

        {
            next with
                Secrets = SecretTable.afterLoss secrets
        }

    /// Largest revision that can be imported.
    static member RevisionMax: Revision = int64 Limits.countMax

    /// The revision of the state: that of the last row or of the compaction, whichever is newer.
    member _.Revision: Revision =
        let last = if count = 0 then 1L else rows[count - 1].ModRevision
        max last (max compacted 1L)

    /// Compacts the state at a revision. If called repeatedly, the newest revision applies; -1 means none.
    member _.CompactAt(revision: Revision) : unit = compacted <- max compacted revision

    /// Leases that `Complete` created because keys named them but they did not exist.
    member _.SuppliedLeases: IReadOnlyList<LeaseId> = supplied

    /// Adds a lease; returns false if its id is 0 or already exists.
    member _.AddLease(lease: Lease) : bool =
        lease.Id <> 0L && leases.TryAdd(lease.Id, lease)

    /// Adds a user. Names must be unique.
    member _.AddUser(user: User) : unit = users.Add user

    /// Adds a role. Names must be unique.
    member _.AddRole(role: Role) : unit = roles <- Map.add role.Name role roles

    member _.EnableAuth() : unit = isAuthEnabled <- true

    /// Sets the revision of users and roles, at least 1.
    member _.AuthRevisionAt(revision: uint64) : unit = authRevision <- max 1UL revision

    /// Adds the next of a state's `ChangeBlocks`; returns false if it is malformed. A member that
    /// `Follow`s etcd ignores them, because the other members may not have them.
    member _.AddChanges(block: ReadOnlyMemory<byte>) : bool =
        let mutable reader = FieldReader block

        if isNull changes then
            changes <- ChangeBlockReader()

        changes.Read &reader
        reader.IsComplete && changes.Revision > 0L

    /// Adds the next row. Returns false if it is not newer than the previous row, or if no state could
    /// contain it. Keeps a reference to the row's key and value.
    member _.AddRow(row: Row) : bool =
        let isFitting =
            row.ModRevision > 1L
            && row.ModRevision <= StateImport.RevisionMax
            && row.SubRevision >= 0L
            && (count = 0 || (RevisionKey row).CompareTo(RevisionKey rows[count - 1]) > 0)

        if isFitting then
            if count = rows.Length then
                Array.Resize(&rows, count * 2)

            rows[count] <- row
            count <- count + 1

        isFitting

    /// A state with everything but its rows, to be written as a snapshot. `AddTo` reverses this.
    static member WithoutRows(state: StoreState) : StoreState =
        let space = {
            Keyspace.Empty with
                Revision = state.Revision
                CompactRevision = state.CompactRevision
                SweepFrom = RevisionKey(state.CompactRevision + 1L, 0L)
        }

        StoreState {
            state.Data with
                Space = space
                Records = RecordSweep.finish state.Data.Space state.Data.Records
        }

    /// Returns a state without rows with the added ones, or null if they do not fit it. Replaces `Complete`.
    member _.AddTo(rest: StoreState) : StoreState =
        let isLease (id: LeaseId) = not (isNull (rest.FindLease id))

        let builder =
            SpaceBuilder(rest.Revision, rest.CompactRevision, isLease, Forks.inTurn ())

        Array.Sort(rows, 0, count, byKey)

        match buildSpace builder with
        | ValueNone -> null
        | ValueSome space ->
            let entries = [|
                for lease in rest.Leases -> LeaseEntry(lease, builder.LeaseKeys lease.Id)
            |]

            StoreState {
                rest.Data with
                    Space = space
                    Records = RecordSweep.finish space rest.Data.Records
                    Leases = LeaseTree.Build(entries, entries.Length)
                    LeasedKeyBytes = Leases.allKeyBytes entries
            }

    /// Continues an existing etcd cluster instead of starting a new one.
    member _.Follow
        (
            configuration: Configuration,
            removed: NodeId[],
            version: string,
            downgradeTarget: string,
            etcd: EtcdRules
        ) : unit =
        follow <-
            Some(fun data -> {
                data with
                    Configuration = configuration
                    Cluster = {
                        data.Cluster with
                            Removed = Array.sort removed
                            Version = version
                            DowngradeTarget = downgradeTarget
                            Etcd = etcd
                    }
            })

    /// Returns the state for a cluster with these members at this position in the log, or null if the rows
    /// are inconsistent. Call it only once.
    member this.Complete
        (
            clusterId: uint64,
            members: Member[],
            alarms: struct (NodeId * AlarmKind)[],
            index: LogIndex,
            term: Term
        ) : StoreState =
        let revision = this.Revision
        Array.Sort(rows, 0, count, byKey)
        suppliedLeases ()
        let builder = SpaceBuilder(revision, compacted, hasLease, Forks.inTurn ())

        match buildSpace builder with
        | ValueNone -> null
        | ValueSome _ when not (isNull changes) && changes.Revision > revision -> null
        | ValueSome space ->
            let entries = [|
                for lease in leases.Values -> LeaseEntry(lease, builder.LeaseKeys lease.Id)
            |]

            let data = StoreData.Create(clusterId, members)

            let cluster =
                Array.fold
                    (fun state struct (node, kind) -> ClusterState.raiseAlarm state node kind)
                    data.Cluster
                    alarms

            let finish = defaultArg follow withChanges

            StoreState(
                finish {
                    data with
                        AppliedIndex = index
                        AppliedTerm = term
                        Space = space
                        Leases = LeaseTree.Build(entries, entries.Length)
                        LeasedKeyBytes = Leases.allKeyBytes entries
                        Cluster = cluster
                        Auth = AuthEdit.create isAuthEnabled authRevision users roles
                }
            )
