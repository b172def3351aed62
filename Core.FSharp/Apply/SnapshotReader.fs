// Restores a state from its canonical blocks. It checks every invariant that the reducer relies on, so that
// even a corrupt block cannot produce a state that fails later.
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

/// A value in a snapshot that needs a place in one of the host's files.
[<Struct; NoEquality; NoComparison; RequireQualifiedAccess>]
type UnplacedValue = {
    /// The file that had the value when the snapshot was written; 0 if the host has to store `Bytes`.
    File: int64
    Offset: int64
    Length: int
    Crc: uint32
    Bytes: ReadOnlyMemory<byte>
}

/// Restores a state from the blocks of a `SnapshotWriter`. It pauses at each value that is in a file or has at least
/// `largeBytes`, until the host has placed it. Rows that the state `known` or the `earlier` attempt also has are taken
/// from there, so that their values are neither stored twice nor needed in the blocks; both can be null.
[<Sealed>]
type SnapshotReader(largeBytes: int, known: StoreState, earlier: PartialSnapshot) =
    let leases = List<Lease>()
    let scratch = Row.Tombstone(KeySlice [||], 0L, 0L)
    let mutable data = Unchecked.defaultof<StoreData>
    let mutable builder = Unchecked.defaultof<SpaceBuilder>
    // Null if the v2 tree of the state was never used.
    let mutable v2: V2BlockReader = null
    // Null if the state never had users or roles.
    let mutable auth: AuthBlockReader = null
    // Null if changes are not enabled.
    let mutable changes: ChangeBlockReader = null
    let mutable result: StoreState = null
    let mutable isFailed = false
    let mutable fork = Forks.inTurn ()
    // The kind of the last block, and the number of the next.
    let mutable kind = 0uy
    let mutable number = 0UL
    let mutable index = 0UL<index>
    let mutable term = 0UL<term>
    // During a pause, `scratch` has the other fields of the row, and `rest` what follows it in the block.
    let mutable unplaced: UnplacedValue voption = ValueNone
    let mutable rest = Unchecked.defaultof<FieldReader>

    let hasLease (id: LeaseId) =
        let mutable low = 0
        let mutable high = leases.Count - 1
        let mutable isFound = false

        while not isFound && low <= high do
            let middle = (low + high) >>> 1

            if leases[middle].Id = id then isFound <- true
            elif leases[middle].Id < id then low <- middle + 1
            else high <- middle - 1

        isFound

    let readIds (reader: byref<FieldReader>) : NodeId[] =
        let ids = Array.zeroCreate<NodeId>(reader.Count 8)

        for i in 0 .. ids.Length - 1 do
            ids[i] <- reader.Fixed64()

            if i > 0 && ids[i] <= ids[i - 1] then
                reader.Fail()

        ids

    let readConfiguration (reader: byref<FieldReader>) : Configuration =
        let voters = readIds &reader
        let leaving = readIds &reader
        let configuration = Configuration(voters, readIds &reader)
        let demoted = readIds &reader

        if
            leaving.Length > 0
            || demoted.Length > 0
            || reader.Flag()
            || not (Membership.isWellFormed configuration)
        then
            reader.Fail()

        configuration

    let readMembers (reader: byref<FieldReader>) : Member[] =
        let members = Array.zeroCreate<Member>(reader.Count 12)

        for i in 0 .. members.Length - 1 do
            members[i] <- MemberCodec.read &reader

            if i > 0 && members[i].Id <= members[i - 1].Id then
                reader.Fail()

        members

    let isNotAfter (struct (node, kind): struct (NodeId * AlarmKind)) (struct (before, other)) =
        node < before || (node = before && int kind <= int other)

    let readAlarms (reader: byref<FieldReader>) : struct (NodeId * AlarmKind)[] =
        let alarms = Array.zeroCreate<struct (NodeId * AlarmKind)>(reader.Count 9)

        for i in 0 .. alarms.Length - 1 do
            let node = reader.Fixed64()
            alarms[i] <- struct (node, enum<AlarmKind>(int (reader.ByteUpTo 2uy)))

            if i > 0 && isNotAfter alarms[i] alarms[i - 1] then
                reader.Fail()

        alarms

    let readPosition (reader: byref<FieldReader>) =
        if reader.Byte() <> SnapshotFormat.Version then
            reader.Fail()

        index <- reader.Varint()
        term <- reader.Varint()

    let readCluster (reader: byref<FieldReader>) =
        let clusterId = reader.Fixed64()
        let configuration = readConfiguration &reader
        let revision = reader.Signed()
        let compacted = reader.Signed()
        let members = readMembers &reader
        let removed = readIds &reader
        let alarms = readAlarms &reader
        let version = reader.Text()
        let target = if reader.Left > 0 then reader.Text() else ""

        let releases =
            if reader.Left > 0 then
                Some(MemberCodec.readReleases &reader)
            else
                None

        if
            revision < 1L
            || revision > int64 Limits.countMax
            || compacted < -1L
            || compacted > revision
        then
            reader.Fail()

        builder <- SpaceBuilder(revision, compacted, hasLease, fork)

        data <- {
            ClusterId = clusterId
            AppliedIndex = index
            AppliedTerm = term
            Configuration = configuration
            Space = Keyspace.Empty
            Leases = LeaseTree.Empty
            LeasedKeyBytes = 0L
            Cluster = {
                Members = members
                Removed = removed
                Alarms = alarms
                Version = version
                DowngradeTarget = target
                Releases = releases
                Etcd = null
                AlarmEffect = AlarmEffect.None
            }
            V2 = V2State.Empty
            Auth = AuthState.Empty
            HasChanges = false
            Records = RevisionRecords.empty
            ChangeIds = ChangeIds.empty
            Secrets = SecretTable.empty
        }

    let readLeases (reader: byref<FieldReader>) =
        while reader.Left > 0 do
            let id = reader.Signed()
            let ttl = reader.Signed()
            let remaining = reader.Signed()

            if id = 0L || (leases.Count > 0 && id <= leases[leases.Count - 1].Id) then
                reader.Fail()
            else
                leases.Add(Lease(id, ttl, remaining))

    /// Returns the same row of the known state or the earlier attempt, or null.
    let findKnown (key: KeySlice) (main: Revision) (sub: int64) (length: int) (crc: uint32) : Row =
        let row = if isNull known then null else known.FindRow(main, sub)

        let row =
            if isNull row && not (isNull earlier) then
                earlier.Find(key, RevisionKey(main, sub))
            else
                row

        if
            not (isNull row)
            && row.ValueLength = length
            && row.AppendValue 0u = crc
            && row.Key.Span.SequenceEqual key.Span
        then
            row
        else
            null

    /// Reads the rest of a row after its key. The result is valid until the next call.
    let readRow (reader: byref<FieldReader>) (flags: byte) (key: KeySlice) : Row =
        let main = reader.Signed()
        let sub = reader.Signed()

        if flags &&& SnapshotFormat.Tombstone <> 0uy then
            if flags &&& (SnapshotFormat.Leased ||| SnapshotFormat.Elsewhere) <> 0uy then
                reader.Fail()

            Row.Tombstone(key, main, sub)
        else
            let create = main - reader.Signed()
            let version = reader.Signed()

            let lease =
                if flags &&& SnapshotFormat.Leased <> 0uy then
                    reader.Signed()
                else
                    0L

            if version <= 0L then
                reader.Fail()

            if flags &&& SnapshotFormat.Elsewhere <> 0uy then
                let length = reader.Signed()
                let file = reader.Signed()
                let offset = reader.Signed()
                let crc = reader.Fixed32()

                let row =
                    if
                        reader.IsFailed
                        || length < 0L
                        || length > int64 Int32.MaxValue
                        || offset < 0L
                    then
                        null
                    elif file = 0L then
                        findKnown key main sub (int length) crc
                    else
                        unplaced <-
                            ValueSome {
                                File = file
                                Offset = offset
                                Length = int length
                                Crc = crc
                                Bytes = ReadOnlyMemory.Empty
                            }

                        scratch.Reuse(key, ReadOnlyMemory.Empty, create, main, sub, version, lease)

                if isNull row then
                    reader.Fail()

                row
            else
                let value = reader.Bytes()

                let row =
                    if isNull known && isNull earlier then
                        null
                    else
                        findKnown key main sub value.Length (Crc32C.Append(0u, value.Span))

                if not (isNull row) then
                    row
                elif value.Length < largeBytes then
                    // The state keeps the array of a large value, and the host reuses that of the block.
                    let bytes =
                        if RowBytes.isLarge value.Length then
                            ReadOnlyMemory<byte>(value.ToArray())
                        else
                            value

                    scratch.Reuse(key, bytes, create, main, sub, version, lease)
                else
                    unplaced <-
                        ValueSome {
                            File = 0L
                            Offset = 0L
                            Length = value.Length
                            Crc = 0u
                            Bytes = value
                        }

                    scratch.Reuse(key, value, create, main, sub, version, lease)

    let readRows (reader: byref<FieldReader>) (lastKey: KeySlice) =
        let mutable key = lastKey

        while reader.Left > 0 && unplaced.IsNone do
            let flags = reader.ByteUpTo 15uy

            if flags &&& SnapshotFormat.SameKey = 0uy then
                key <- KeySlice.Of(reader.Bytes())
            elif isNull key.Array then
                reader.Fail()

            let row = readRow &reader flags key

            if not reader.IsFailed && unplaced.IsNone && not (builder.Add row) then
                reader.Fail()

    let readV2Head (reader: byref<FieldReader>) =
        v2 <- V2BlockReader()
        v2.ReadHead &reader

    let readAuth (reader: byref<FieldReader>) =
        if isNull auth then
            auth <- AuthBlockReader()

        auth.Read &reader

    let readChanges (reader: byref<FieldReader>) =
        if isNull changes then
            changes <- ChangeBlockReader()

        changes.Read &reader

    let readEtcd (reader: byref<FieldReader>) =
        let text = reader.Text()
        let rules = EtcdRules(text, reader.Signed())
        let effect: AlarmEffect = LanguagePrimitives.EnumOfValue(reader.ByteUpTo 3uy)

        data <- {
            data with
                Cluster = {
                    data.Cluster with
                        Etcd = rules
                        AlarmEffect = effect
                }
        }

    let finishAuth () : AuthState =
        if isNull auth then AuthState.Empty else auth.Complete()

    let finishV2 () : V2State =
        if isNull v2 then V2State.Empty else v2.Complete()

    let finish (reader: byref<FieldReader>) =
        let leaseCount = reader.Signed()
        let rowCount = reader.Signed()

        if
            reader.IsComplete
            && leaseCount = int64 leases.Count
            && rowCount = int64 builder.Count
        then
            let v2State = finishV2 ()

            match builder.Build() with
            | ValueSome space when
                not (isNull v2State) && (isNull changes || changes.Revision = space.Revision)
                ->
                let entries =
                    Array.init leases.Count (fun i ->
                        LeaseEntry(leases[i], builder.LeaseKeys leases[i].Id))

                let complete = {
                    data with
                        Space = space
                        Leases = LeaseTree.Build(entries, entries.Length)
                        LeasedKeyBytes = Leases.allKeyBytes entries
                        V2 = v2State
                        Auth = finishAuth ()
                }

                result <- StoreState(complete.WithChanges changes)
            | _ -> reader.Fail()
        else
            reader.Fail()

    /// The kinds after which the remaining content may be absent.
    let isContent (kind: byte) =
        (kind >= SnapshotFormat.Cluster && kind <= SnapshotFormat.Rows)
        || (kind >= V2Blocks.Head && kind <= V2Blocks.Events)
        || kind = AuthBlocks.Kind

    /// True if a block of this kind may come next.
    let follows (next: byte) =
        match next with
        | SnapshotFormat.Position -> kind = 0uy
        | SnapshotFormat.Cluster -> kind = SnapshotFormat.Position
        | SnapshotFormat.Leases -> kind = SnapshotFormat.Cluster || kind = SnapshotFormat.Leases
        | SnapshotFormat.Rows -> kind >= SnapshotFormat.Cluster && kind <= SnapshotFormat.Rows
        | V2Blocks.Head -> kind >= SnapshotFormat.Cluster && kind <= SnapshotFormat.Rows
        | V2Blocks.Nodes -> kind = V2Blocks.Head || kind = V2Blocks.Nodes
        | V2Blocks.Events -> kind >= V2Blocks.Head && kind <= V2Blocks.Events
        | AuthBlocks.Kind -> isContent kind
        | SnapshotFormat.Etcd -> isContent kind
        | ChangeBlocks.Kind -> isContent kind || kind = ChangeBlocks.Kind
        | SnapshotFormat.End ->
            isContent kind || kind = SnapshotFormat.Etcd || kind = ChangeBlocks.Kind
        | _ -> false

    let readContent (reader: byref<FieldReader>) =
        match kind with
        | SnapshotFormat.Position -> readPosition &reader
        | SnapshotFormat.Cluster -> readCluster &reader
        | SnapshotFormat.Leases -> readLeases &reader
        | SnapshotFormat.Rows -> readRows &reader Unchecked.defaultof<KeySlice>
        | V2Blocks.Head -> readV2Head &reader
        | V2Blocks.Nodes -> v2.ReadNodes &reader
        | V2Blocks.Events -> v2.ReadEvents &reader
        | AuthBlocks.Kind -> readAuth &reader
        | SnapshotFormat.Etcd -> readEtcd &reader
        | ChangeBlocks.Kind -> readChanges &reader
        | _ -> finish &reader

    let endStep (reader: FieldReader) =
        rest <- reader
        isFailed <- reader.IsFailed || (unplaced.IsNone && reader.Left > 0)

    /// Keeps all values in memory.
    new() = SnapshotReader(Int32.MaxValue, null, null)

    /// Shares the work with another thread. Set it before the first block.
    member _.Fork
        with set (value: Fork) = fork <- value

    /// Reads the next block. Returns false if it is malformed or out of order; all later calls then also
    /// fail. The host may reuse `block` when no value is `Unplaced`.
    member _.ReadBlock(block: ReadOnlyMemory<byte>) : bool =
        let mutable reader = FieldReader block
        let next = reader.Byte()

        if isFailed || unplaced.IsSome || reader.Varint() <> number || not (follows next) then
            isFailed <- true
        else
            number <- number + 1UL
            kind <- next
            readContent &reader
            endStep reader

        not isFailed

    /// The value at which the reader has paused.
    member _.Unplaced: UnplacedValue voption = if isFailed then ValueNone else unplaced

    /// Continues the block, given the place of the `Unplaced` value or null if it has none. Returns as `ReadBlock`.
    member this.Place(place: DiskValue) : bool =
        let mutable reader = rest

        let row =
            Row(
                scratch.KeyBytes,
                place,
                0,
                this.Unplaced.Value.Length,
                scratch.CreateRevision,
                scratch.ModRevision,
                scratch.SubRevision,
                scratch.Version,
                scratch.Lease
            )

        unplaced <- ValueNone

        if isNull place || not (builder.Add row) then
            reader.Fail()

        readRows &reader row.KeyBytes
        endStep reader
        not isFailed

    /// Ends the reading of blocks early. Returns what the next attempt can use; null if there is nothing.
    member _.BreakOff() : PartialSnapshot =
        if isFailed || kind < SnapshotFormat.Rows || not (isNull result) then
            null
        else
            builder.BreakOff()

    /// The state, or null if blocks are missing.
    member _.Complete() : StoreState = if isFailed then null else result
