// The store reducer: turns log entries into the next state and their outcomes.
namespace Kv.Core.Apply

open System
open System.Collections.Generic
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Mvcc
open Kv.Core.Auth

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

[<Sealed>]
type private ApplyRun(start: StoreData, outcomes: List<Outcome>, mayDefer: bool) =
    let editor = StoreEditor(start, mayDefer)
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

        if CommandCodec.TryDecode(data, &requestId, &command, &caller) then
            let struct (error, reply) =
                if isRefused then
                    editor.Refuse command
                else
                    editor.Apply(command, caller)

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

    member _.Take(entry: Entry) : unit =
        check "store.gap" (entry.Index = index + 1UL<index>) "an entry is missing or out of order"
        index <- entry.Index
        term <- entry.Term

        match entry.Kind with
        | EntryKind.Configuration -> configure entry.Data
        | _ ->
            if entry.Data.Length > 0 then
                perform entry.Data false

    member _.Seal() : StoreData = {
        editor.Seal() with
            AppliedIndex = index
            AppliedTerm = term
            Configuration = configuration
    }

[<AbstractClass; Sealed>]
type StoreMachine private () =
    /// Sorting the puts of a smaller batch would not pay.
    [<Literal>]
    static let DeferredEntriesMin = 4

    /// Lets the disk read the values that the entries compare in parallel, instead of one after the other.
    static let readAhead (space: Keyspace) (entries: Entry[]) =
        let ahead = ReadAhead()

        for entry in entries do
            if entry.Kind = EntryKind.Normal then
                for guard in CommandCodec.ComparesOf entry.Data do
                    CompareEval.prepare (KeyspaceView space) ahead guard

    /// Applies entries, which must follow `AppliedIndex` without a gap. Adds one outcome to `outcomes` for
    /// each Normal entry with data and for each Configuration entry. Raises `UnknownCommandException`.
    static member Apply(state: StoreState, entries: Entry[], outcomes: List<Outcome>) : StoreState =
        if entries.Length = 0 then
            state
        else
            if state.DiskBytes > 0L then
                readAhead state.Data.Space entries

            let run = ApplyRun(state.Data, outcomes, entries.Length >= DeferredEntriesMin)

            for entry in entries do
                run.Take entry

            StoreState(run.Seal())

    /// The error with which the leader must refuse a membership change. It holds until the members change.
    static member CheckChange
        (state: StoreState, change: Command, conditions: ChangeConditions)
        : StoreError =
        ClusterState.refusalByLeader state.Data.Cluster change conditions

    /// The index of the first entry that only one of two etcd releases refuses; 0 if there is none. Releases may
    /// refuse an entry for different reasons, which does not affect the data. `outcomes` are the results of
    /// `Apply`.
    static member FirstDifference
        (state: StoreState, entries: Entry[], outcomes: IReadOnlyList<Outcome>, release: string)
        : LogIndex =
        let others = List<Outcome>(outcomes.Count)
        let cluster = ClusterState.followEtcd state.Data.Cluster release
        let other = StoreState { state.Data with Cluster = cluster }
        StoreMachine.Apply(other, entries, others) |> ignore

        Seq.zip outcomes others
        |> Seq.tryFind (fun (outcome, other) ->
            (outcome.Error = StoreError.None) <> (other.Error = StoreError.None))
        |> Option.map (fun (outcome, _) -> outcome.Index)
        |> Option.defaultValue 0UL<index>

    /// Removes up to `rowsMax` rows that compaction has made unreachable, and frees their memory. Does not
    /// affect readers or hashes. Returns the same object if nothing is left to do.
    static member CompactSlice(state: StoreState, rowsMax: int) : StoreState =
        let space = Sweep.slice rowsMax state.Data.Space

        if Object.ReferenceEquals(space, state.Data.Space) then
            state
        else
            StoreState { state.Data with Space = space }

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
