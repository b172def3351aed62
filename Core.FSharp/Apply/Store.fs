// The public API of the store: its immutable state, and the outcome of an entry.
namespace Kv.Core.Apply

open System
open System.Collections.Generic
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Mvcc
open Kv.Core.V2
open Kv.Core.Auth
open Kv.Core.Changes
open Kv.Core.Secrets

/// The result of applying one entry.
[<Sealed; AllowNullLiteral>]
type Outcome(index: LogIndex, requestId: uint64, error: StoreError, reply: Reply) =
    member _.Index = index
    member _.RequestId = requestId
    member _.Error = error
    /// Null if there was an error.
    member _.Reply = reply

/// The complete replicated state of a member at one applied index. Opaque and immutable, so any thread may
/// read it at any time.
[<Sealed; AllowNullLiteral>]
type StoreState internal (data: StoreData) =
    let space = data.Space
    let leaseBytes = Leases.Bytes * int64 data.Leases.Weight

    let otherBytes =
        leaseBytes
        + data.V2.Bytes
        + data.Auth.Bytes
        + data.Records.CommentBytes
        + data.Secrets.Bytes

    /// Continues the checks of `Access` with those for a caller whose roles exclude secrets.
    let thenSecrets (caller: Caller) (check: SecretAccess -> StoreError) (error: StoreError) =
        if
            error = StoreError.None
            && SecretAccess.IsNeeded(data.Auth, data.Secrets, caller)
        then
            check (SecretAccess(data.Auth, KeyspaceView space, data.Leases, caller))
        else
            error

    member internal _.Data = data

    /// The initial state of a new cluster, equal on all its members; applied index 0.
    static member Create(clusterId: uint64, members: Member[]) : StoreState =
        StoreState(StoreData.Create(clusterId, members))

    /// The initial state of a member that joins a running cluster. It contains the addresses of the other
    /// members, but no configuration until the leader sends a snapshot.
    static member CreateJoining(clusterId: uint64, members: Member[]) : StoreState =
        StoreState {
            StoreData.Create(clusterId, members) with
                Configuration = Membership.empty
        }

    /// The initial state of a member that joins a cluster with etcd members. If the leader still has its
    /// whole log, the member builds its state from that log instead of a snapshot.
    static member CreateJoining
        (clusterId: uint64, members: Member[], etcd: EtcdRules)
        : StoreState =
        let data = StoreState.CreateJoining(clusterId, members).Data

        StoreState {
            data with
                Cluster = { data.Cluster with Etcd = etcd }
        }

    /// The state of a new cluster that starts with this data and these members. If `skipped` is above 0, the
    /// new cluster does not use that many revisions, which clients of the old cluster may have seen, and it
    /// starts without history. Each key keeps its record.
    member _.InNewCluster(clusterId: uint64, members: Member[], skipped: Revision) : StoreState =
        let fresh = StoreData.Create(clusterId, members)
        let revision = data.Space.Revision + skipped

        let space = KeyspaceEditor({ data.Space with Revision = revision }, EditToken())

        if skipped > 0L then
            space.Compact revision |> ignore

        StoreState {
            data with
                ClusterId = clusterId
                Configuration = fresh.Configuration
                Secrets =
                    SecretRules.afterCompaction space.View data.Secrets |> SecretTable.afterLoss
                Space = space.Seal()
                Records =
                    if skipped > 0L then
                        RevisionRecords.endBefore (data.Space.Revision + 1L) data.Records
                    else
                        data.Records
                Cluster = {
                    fresh.Cluster with
                        Version = data.Cluster.Version
                        Alarms =
                            data.Cluster.Alarms
                            |> Array.filter (fun struct (node, _) ->
                                members |> Array.exists (fun known -> known.Id = node))
                }
        }

    member _.ClusterId: uint64 = data.ClusterId
    member _.AppliedIndex: LogIndex = data.AppliedIndex
    member _.AppliedTerm: Term = data.AppliedTerm
    /// Raft's configuration at `AppliedIndex`.
    member _.Configuration: Configuration = data.Configuration

    /// The index, term and configuration for a snapshot of this state.
    member _.Mark: SnapshotMark =
        SnapshotMark(data.AppliedIndex, data.AppliedTerm, data.Configuration)

    member _.Revision: Revision = space.Revision

    /// When a revision that has a row was written, in milliseconds since 1970; 0 if unknown.
    member _.TimeOf(revision: Revision) : int64 =
        RecordFinder(data.Records).Find(revision).Time

    /// The newest compacted revision; -1 if there was no compaction.
    member _.CompactRevision: Revision = space.CompactRevision
    member _.KeyCount: int64 = int64 space.Keys.Weight

    /// Size of live keys and retained history: keys, values and a fixed overhead per row. Includes
    /// compacted rows until they are removed, so members at the same index may briefly differ. Not part of
    /// any hash.
    member _.RowBytes: int64 = space.SizeBytes

    /// The size of the leases, without their keys.
    member _.LeaseBytes: int64 = leaseBytes

    /// The size that counts toward the quota: rows, comments, secrets, leases, the v2 tree, users and roles.
    member _.SizeBytes: int64 = space.SizeBytes + otherBytes

    /// The memory that everything in `SizeBytes` needs. Rows keep values of 1 KiB and more in files.
    member _.MemoryBytes: int64 =
        let keptRunBytes = KeptRuns.RunBytes * int64 data.Records.Kept.Runs.Weight
        space.MemoryBytes + data.LeasedKeyBytes + keptRunBytes + otherBytes

    /// What one more lease adds to `SizeBytes`.
    static member BytesPerLease: int64 = Leases.Bytes

    /// The part of `SizeBytes` that consists of values in files.
    member _.DiskBytes: int64 = space.Pages.DiskBytes

    /// The numbers of the files that rows refer to.
    member _.FileNumbers: int64 seq = space.Pages.FileBytes.Keys

    /// The part of `DiskBytes` that is in this file. A value counts once for each row that has it.
    member _.LiveBytesIn(file: int64) : int64 =
        defaultArg (space.Pages.FileBytes.TryFind file) 0L

    /// True if the rows that compaction made unreachable have been removed.
    member _.IsSwept: bool = space.IsSwept

    /// Number of rows in memory, live and historical. Like `SizeBytes`, it can differ between members.
    member _.RowCount: int64 = int64 space.History.Weight

    /// Size of the live keys alone.
    member _.LiveBytes: int64 = space.LiveBytes

    /// Bytes of keys and values put since this member started, either empty or from a snapshot. Not part of
    /// any hash or snapshot.
    member _.PutBytes: int64 = space.PutBytes

    /// Reads an interval. The error is `Compacted` or `FutureRevision`, with a null reply.
    member _.Range(request: RangeRequest) : struct (StoreError * RangeReply) =
        RangeRead.read (KeyspaceView space) request

    /// Lists a folder of keys. The error is `Compacted` or `FutureRevision`, with a null reply.
    member _.Folder(request: FolderRequest) : struct (StoreError * FolderReply) =
        FolderRead.read (KeyspaceView space) request

    /// True once every member supports changes and the records of revisions.
    member _.HasChanges: bool = data.HasChanges

    /// True if the command must be encoded with a time, because its revisions get records.
    member _.IsRecorded(command: Command) : bool =
        match command with
        | Command.Put _
        | Command.DeleteRange _
        | Command.Txn _
        | Command.Change _
        | Command.LeaseRevoke _
        | Command.LeaseExpire _ -> data.HasChanges
        | _ -> false

    /// The revision of the applied change with this id; 0 if the id is not known.
    member _.RevisionOfChange(id: Guid) : Revision = ChangeIds.find id data.ChangeIds

    /// True if a change whose id is not known may still have been applied.
    member _.MayHaveForgotten(request: ChangeRequest) : bool =
        ChangeIds.mayHaveForgotten request data.ChangeIds

    /// The error of a change's puts if they ran now, such as a missing lease.
    member _.CheckPuts(request: ChangeRequest) : StoreError =
        TxnCheck.writes (KeyspaceView space) data.Leases request.Txn.Success

    /// True if the change, applied now, would exceed the default message size of watchers. A change that
    /// has already been applied has no events.
    member this.IsTooLargeForWatchers(caller: Caller, request: ChangeRequest) : bool =
        let mayRead key rangeEnd =
            data.Auth.CheckRead(caller, key, rangeEnd) = StoreError.None

        this.RevisionOfChange request.Id = 0L
        && ChangeEvents.exceedResponse (KeyspaceView space) mayRead request.Txn.Success

    /// Reads a page of the changes of an interval, with their records.
    member _.ListChanges(request: ListRequest) : ChangePage =
        ChangeList.read space data.Records request

    /// The records, change ids and secrets, for a file in etcd's format; see `StateImport.AddChanges`.
    member _.ChangeBlocks: byte[] seq =
        seq {
            let blocks = data.WriteChanges SnapshotFormat.BlockBytes

            while data.HasChanges && not blocks.IsDone do
                let writer = FieldWriter 256
                blocks.Write writer
                yield writer.Detach()
        }

    /// This state without the records of compacted revisions, which no hash may cover.
    member _.WithoutKeptRecords() : StoreState = StoreState(data.WithoutKeptRecords())

    /// The values in files that a transaction compares in this state; null if it cannot need any.
    member this.ValuesComparedBy(request: TxnRequest) : ComparedValues =
        if this.DiskBytes > 0L && request.ComparesValues then
            let values = ComparedValues space
            values.Add request
            values
        else
            null

    /// Evaluates a transaction without writes, after its `ValuesComparedBy` have been provided. Raises
    /// `MissingValueException`.
    member _.ReadTxn(request: TxnRequest, values: ComparedValues) : struct (StoreError * TxnReply) =
        TxnRead.evaluate (KeyspaceView space) values request

    /// The row of a key at a revision (0: current); null if the key did not exist then or the row is
    /// compacted.
    member _.Get(key: ReadOnlyMemory<byte>, revision: Revision) : Row =
        let view = KeyspaceView space

        if revision <= 0L then view.Newest(KeySlice.Of key)
        elif revision < space.CompactRevision then null
        else view.At(KeySlice.Of key, revision)

    /// The change at this position in the history; null if there is none or it is no longer in memory.
    member _.FindRow(revision: Revision, subRevision: int64) : Row =
        let mutable row = RowRef.None

        if space.History.TryFind(RevisionKey(revision, subRevision), &row) then
            row.Read()
        else
            null

    /// Adds the changes from `fromRevision` on to `into`, in revision order. Adds whole revisions only, and
    /// stops after the one that reaches `rowsMax` rows. Returns the revision to continue from (`Revision + 1`
    /// after the last one). `fromRevision` must be at least `CompactRevision`.
    member _.ReadHistory(fromRevision: Revision, rowsMax: int, into: List<Row>) : Revision =
        HistoryRead.read space fromRevision rowsMax into

    /// Adds the retained rows after `after` (null: from the first on) to `into`, until it holds `rowsMax`
    /// rows. The order is by revision, then by position within it. Adds none when there are no more. These
    /// are all rows that a file in etcd's format must contain.
    member _.ReadRows(after: Row, rowsMax: int, into: List<Row>) : unit =
        HistoryRead.retained space after rowsMax into

    /// The hash that etcd stores when it compacts at `revision`, and the previous compact revision (-1 if
    /// there was none). The state must be the one before the compaction, and the revision valid for it.
    member _.CompactionHash(revision: Revision) : struct (uint32 * Revision) =
        check
            "hash.compaction"
            (revision > space.CompactRevision && revision <= space.Revision)
            "no compaction is possible at this revision"

        HashKv.ofCompaction space revision

    /// etcd's hash of the key space at a revision (0: current). Returns the error, the hash, the compact
    /// revision (-1 if never compacted) and the hashed revision.
    member _.HashKv(revision: Revision) : struct (StoreError * uint32 * Revision * Revision) =
        HashKv.compute space revision

    /// A hash of all replicated data except the applied index and term and the records of compacted revisions.
    /// Members at the same applied index have the same hash. It covers values by their checksums, and costs
    /// about as much as writing a snapshot.
    member _.StateHash() : uint64 = StateHash.compute data

    member _.LeaseCount: int = data.Leases.Weight
    /// All leases, sorted by id.
    member _.Leases: IReadOnlyList<Lease> = Leases.all data.Leases
    /// The lease, or null.
    member _.FindLease(id: LeaseId) : Lease = Leases.find data.Leases id

    /// The keys attached to a lease, in key order; empty if there is no such lease.
    member _.LeaseKeys(id: LeaseId) : ReadOnlyMemory<byte>[] =
        Leases.keys data.Leases id
        |> Array.map (fun key -> ReadOnlyMemory<byte> key.Array)

    /// The number of keys attached to a lease; 0 if there is no such lease.
    member _.LeaseKeyCount(id: LeaseId) : int = Leases.keyCount data.Leases id

    /// All members, sorted by id.
    member _.Members: IReadOnlyList<Member> = data.Cluster.Members
    /// Removed ids, which can never be added again.
    member _.RemovedMembers: IReadOnlyList<NodeId> = data.Cluster.Removed
    member _.Alarms: IReadOnlyList<struct (NodeId * AlarmKind)> = data.Cluster.Alarms
    /// The cluster version, such as "3.6.0"; empty until set.
    member _.ClusterVersion: string = data.Cluster.Version
    /// The target version of a downgrade, such as "3.5.0"; empty if there is none.
    member _.DowngradeTarget: string = data.Cluster.DowngradeTarget
    /// True once the state has the releases of the members; see `ReleaseRules`.
    member _.HasReleases: bool = data.Cluster.Releases.IsSome

    /// The release of Kv that a member has reported; null if the state has none for it.
    member _.ReleaseOf(id: NodeId) : Version =
        data.Cluster.Releases |> Option.bind (Map.tryFind id) |> Option.toObj

    /// The rules for applying entries while the cluster has etcd members; null if it has none.
    member _.Etcd: EtcdRules = data.Cluster.Etcd
    /// The tree of etcd's v2 API, which is separate from the keys above.
    member _.V2: V2State = data.V2
    member _.Auth: AuthState = data.Auth

    /// The permission error if the caller ran the command now.
    member _.Check(caller: Caller, command: Command) : StoreError =
        Access.check data.Auth data.Leases caller command
        |> thenSecrets caller (fun access -> access.Check command)

    member _.Secrets: SecretState = SecretState data.Secrets

    /// False if the command cannot fail `CheckSecrets`. Takes almost no time in a store without secrets.
    member _.TouchesSecrets(command: Command) : bool =
        SecretRules.touches data.Secrets command
        || (data.Secrets.IsEnabled && SecretRules.comparesInterval data.Secrets command)

    /// The error of a put or a compare that breaks the rules for secrets, with its key.
    member _.CheckSecrets
        (caller: Caller, command: Command)
        : struct (StoreError * ReadOnlyMemory<byte>) =
        let view = KeyspaceView space

        match SecretRules.findComparedInInterval data.Secrets view command with
        | Some key -> struct (StoreError.IsSecret, key)
        | None -> SecretRules.check data.Auth data.Secrets view caller command

    /// Why `SecretChange.Destroy` would fail for a caller who has the permission.
    member _.FindClearObstacle
        (caller: Caller, key: ReadOnlyMemory<byte>, rangeEnd: ReadOnlyMemory<byte>)
        : ClearObstacle option =
        SecretClearing(data.Auth, KeyspaceView space, data.Secrets, caller, key, rangeEnd)
            .FindObstacle()

    /// The number of keys whose current secrets must be rotated by this time, in milliseconds since 1970.
    member this.CountSecretsDue(time: int64) : int =
        let countKeys (version: SecretVersion) =
            this.Secrets.HoldersOf version.Id
            |> Seq.filter (fun key -> SecretReference.IdIn(this.Get(key, 0L)) = version.Id)
            |> Seq.length

        this.Secrets.Versions
        |> Seq.filter (fun version -> version.Facts.RotateBy > 0L && version.Facts.RotateBy <= time)
        |> Seq.sumBy countKeys

    /// This state for a restore that lacks these data keys. The secrets that need them have no value.
    member _.WithoutDataKeys(dataKeys: uint64[]) : StoreState =
        StoreState {
            data with
                Secrets = SecretTable.without dataKeys data.Secrets
        }

    /// Renewing a lease requires write permission for all its keys.
    member _.CheckLeaseRenewal(caller: Caller, id: LeaseId) : StoreError =
        match data.Auth.CheckUser caller with
        | StoreError.None ->
            Access.leaseWrite data.Auth data.Leases caller id
            |> thenSecrets caller (fun access -> access.CheckLease id)
        | error -> error

    /// Listing the keys of a lease requires read permission for all of them.
    member _.CheckLeaseKeys(caller: Caller, id: LeaseId) : StoreError =
        match data.Auth.CheckUser caller with
        | StoreError.None -> Access.leaseRead data.Auth data.Leases caller id
        | error -> error

    /// Listing all leases requires read permission for the keys of every lease.
    member this.CheckLeases(caller: Caller) : StoreError =
        let mutable error = data.Auth.CheckRoot caller

        if error <> StoreError.None then
            error <- data.Auth.CheckUser caller
            let leases = this.Leases
            let mutable i = 0

            while error = StoreError.None && i < leases.Count do
                error <- Access.leaseRead data.Auth data.Leases caller leases[i].Id
                i <- i + 1

        error

    /// The permission error for a transaction's reads.
    member _.CheckTxn(caller: Caller, request: TxnRequest) : StoreError =
        if data.Auth.IsEnabled then
            Access.txn data.Auth data.Leases caller request
        else
            StoreError.None
