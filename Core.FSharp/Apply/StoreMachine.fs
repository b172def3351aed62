// The store reducer: turns log entries into the next state and their outcomes.
namespace Kv.Core.Apply

open System
open System.Collections.Generic
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Mvcc
open Kv.Core.Auth
open Kv.Core.Changes

/// A committed entry that this release cannot decode. Members that can would apply it, so the host must stop.
[<Sealed>]
type UnknownCommandException(index: LogIndex) =
    inherit
        Exception(
            "log entry "
            + string (uint64 index)
            + " contains a command that this release does not support: upgrade kvnode to the"
            + " newest release in the cluster, and keep the data directory"
        )

/// Entries that can be applied to a state once the host has provided the values that they compare.
[<Sealed; AllowNullLiteral>]
type PreparedBatch
    internal
    (
        state: StoreState,
        entries: Entry[],
        values: ComparedValues,
        decoded: Dictionary<LogIndex, struct (uint64 * Command * Caller * Stamp)>
    ) =
    member _.State = state
    member _.Entries = entries
    /// Null if the entries cannot need a value from a file.
    member _.Values = values
    /// The transactions that `Values` refers to; null without those.
    member internal _.Decoded = decoded

[<Sealed>]
type private ApplyRun(start: StoreData, batch: PreparedBatch, outcomes: List<Outcome>) =
    /// Sorting the puts of a smaller batch would not pay.
    [<Literal>]
    static let DeferredEntriesMin = 4

    let editor =
        StoreEditor(start, batch.Values, batch.Entries.Length >= DeferredEntriesMin)

    let mutable configuration = start.Configuration
    let mutable index = start.AppliedIndex
    let mutable term = start.AppliedTerm

    let report (requestId: uint64) (error: StoreError) (reply: Reply) =
        outcomes.Add(Outcome(index, requestId, error, reply))

    /// `isRefused`: etcd refuses this membership change, even if the store would accept it.
    let perform (data: ReadOnlyMemory<byte>) (isRefused: bool) =
        let mutable requestId = 0UL
        let mutable command = Unchecked.defaultof<Command>
        let mutable caller = Unchecked.defaultof<Caller>
        let mutable stamp = Stamp()

        if CommandCodec.TryDecodeStamped(data, &requestId, &command, &caller, &stamp) then
            let struct (error, reply) =
                if isRefused then
                    editor.Refuse command
                else
                    editor.Apply(command, caller, stamp)

            report requestId error reply
        elif CommandCodec.IsSkipped data then
            report requestId StoreError.Malformed null
        else
            raise (UnknownCommandException index)

    /// Updates the configuration even if the command in the entry fails, because Raft has already acted on
    /// the entry.
    let configure (data: ReadOnlyMemory<byte>) =
        let mutable change: ConfigurationChange = null

        if not (ConfigurationCodec.TryDecode(data, &change)) then
            raise (UnknownCommandException index)
        else
            match Membership.next configuration change with
            | ValueSome next -> configuration <- next
            | ValueNone -> ()

            let isOfEtcd = CommandCodec.TagOf change.Context = CommandTag.EtcdConfChange

            if isOfEtcd && index = 1UL<index> then
                editor.ForgetMembers()

            if change.Context.Length > 0 then
                perform change.Context (isOfEtcd && change.Node = 0UL<node>)
            else
                report 0UL StoreError.None (EmptyReply editor.Revision)

    member private _.Take(entry: Entry) : unit =
        check "store.gap" (entry.Index = index + 1UL<index>) "an entry is missing or out of order"
        index <- entry.Index
        term <- entry.Term

        match entry.Kind with
        | EntryKind.Configuration -> configure entry.Data
        | _ ->
            if not (isNull batch.Decoded) && batch.Decoded.ContainsKey index then
                let struct (requestId, command, caller, stamp) = batch.Decoded[index]
                let struct (error, reply) = editor.Apply(command, caller, stamp)
                report requestId error reply
            elif entry.Data.Length > 0 then
                perform entry.Data false

    member this.Run() : StoreState =
        for entry in batch.Entries do
            this.Take entry

        StoreState {
            editor.Seal() with
                AppliedIndex = index
                AppliedTerm = term
                Configuration = configuration
        }

[<AbstractClass; Sealed>]
type StoreMachine private () =
    /// Finds the values in files that the entries compare. The batch may have fewer entries, but at least the first:
    /// it ends before a comparison with the values of an interval, whose keys depend on the earlier entries.
    static member Prepare(state: StoreState, entries: Entry[]) : PreparedBatch =
        let isOfInterval (guard: Compare) =
            guard.Target = CompareTarget.Value && not guard.RangeEnd.IsEmpty

        let txnOf (command: Command) : TxnRequest =
            match command with
            | Command.Txn request -> request
            | Command.Change request -> request.Txn
            | _ -> null

        let mutable values: ComparedValues = null

        let mutable decoded: Dictionary<LogIndex, struct (uint64 * Command * Caller * Stamp)> =
            null

        let mutable taken = entries
        let mutable i = 0

        while state.DiskBytes > 0L && i < taken.Length do
            let entry = taken[i]
            let mutable requestId = 0UL
            let mutable command = Unchecked.defaultof<Command>
            let mutable caller = Unchecked.defaultof<Caller>
            let mutable stamp = Stamp()

            if
                entry.Kind = EntryKind.Normal
                && not (CommandCodec.IsPut entry.Data)
                && CommandCodec.TryDecodeStamped(entry.Data, &requestId, &command, &caller, &stamp)
            then
                match txnOf command with
                | null -> ()
                | request when request.ComparesValues ->
                    if i > 0 && request.HasCompare isOfInterval then
                        taken <- Array.sub entries 0 i
                    else
                        if isNull values then
                            values <- ComparedValues state.Data.Space
                            decoded <- Dictionary()

                        values.Add request
                        decoded[entry.Index] <- struct (requestId, command, caller, stamp)
                | _ -> ()

            i <- i + 1

        PreparedBatch(state, taken, values, decoded)

    /// Applies entries, which must follow `AppliedIndex` without a gap. Adds one outcome to `outcomes` for
    /// each Normal entry with data and for each Configuration entry. Raises `UnknownCommandException` and
    /// `MissingValueException`.
    static member Apply(batch: PreparedBatch, outcomes: List<Outcome>) : StoreState =
        if batch.Entries.Length = 0 then
            batch.State
        else
            ApplyRun(batch.State.Data, batch, outcomes).Run()

    /// Applies entries that compare no values in files.
    static member Apply(state: StoreState, entries: Entry[], outcomes: List<Outcome>) : StoreState =
        StoreMachine.Apply(PreparedBatch(state, entries, null, null), outcomes)

    /// The error with which the leader must refuse a membership change. It holds until the members change.
    static member CheckChange
        (state: StoreState, change: Command, conditions: ChangeConditions)
        : StoreError =
        ClusterState.refusalByLeader state.Data.Cluster change conditions

    /// The index of the first entry that only one of two etcd releases refuses; 0 if there is none. Releases may
    /// refuse an entry for different reasons, which does not affect the data. `outcomes` are the results of
    /// `Apply`.
    static member FirstDifference
        (batch: PreparedBatch, outcomes: IReadOnlyList<Outcome>, release: string)
        : LogIndex =
        let others = List<Outcome>(outcomes.Count)
        let cluster = ClusterState.followEtcd batch.State.Data.Cluster release

        try
            ApplyRun(
                {
                    batch.State.Data with
                        Cluster = cluster
                },
                batch,
                others
            )
                .Run()
            |> ignore
        with :? MissingValueException ->
            // `Apply` did not need this value, so the outcomes up to here contain the difference.
            ()

        Seq.zip outcomes others
        |> Seq.tryFind (fun (outcome, other) ->
            (outcome.Error = StoreError.None) <> (other.Error = StoreError.None))
        |> Option.map (fun (outcome, _) -> outcome.Index)
        |> Option.defaultValue 0UL<index>

    /// Removes up to `rowsMax` rows that compaction has made unreachable, and their records. Does not
    /// affect readers or hashes. Returns the same object if nothing is left to do.
    static member CompactSlice(state: StoreState, rowsMax: int) : StoreState =
        let removed = List<Revision>()
        let space = Sweep.slice rowsMax removed state.Data.Space

        if Object.ReferenceEquals(space, state.Data.Space) then
            state
        else
            StoreState {
                state.Data with
                    Space = space
                    Records = RecordSweep.follow space removed state.Data.Records
            }

    /// Replaces rows by the results of `Row.MovedTo`, unless they have been removed. Does not affect readers or
    /// hashes.
    static member MoveValues(state: StoreState, rows: IReadOnlyList<Row>) : StoreState =
        let repack = Repack(state.Data.Space, EditToken())
        repack.Replace rows
        // A page becomes sparse after half of its rows have left, so this is more than enough on average.
        repack.EmptySparsePages(2 * rows.Count)

        StoreState {
            state.Data with
                Space = repack.Seal()
        }
