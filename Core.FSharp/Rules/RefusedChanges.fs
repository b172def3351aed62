// etcd appends every membership change, and may refuse it when it applies it. Such a change must have no effect
// here either, so it is marked before it reaches Raft. That depends on all earlier entries, applied or not.
namespace Kv.Core.Rules

open System
open Kv.Core
open Kv.Core.Apply
open Kv.Core.Raft

[<AbstractClass; Sealed>]
type RefusedChanges private () =
    static let isChange (entry: Entry) = entry.Kind = EntryKind.Configuration

    static let mark
        (store: StoreState)
        (learnersMax: int)
        (pending: Entry[])
        (payload: ReadOnlyMemory<byte>)
        =
        match EtcdEntry.TryExportPayload(EntryKind.Configuration, payload) with
        | true, data ->
            EtcdEntry.ImportPayload(
                true,
                data,
                EtcdEntry.IsRefused(store, pending, data, learnersMax)
            )
        | false, _ -> payload

    /// A change that members cannot decode must stay out of the log, where it would stop them.
    static let isReadable (payload: ReadOnlyMemory<byte>) =
        match ConfigurationCodec.TryDecode payload with
        | true, change ->
            let isCommand, _, _, _ = CommandCodec.TryDecode change.Context
            isCommand
        | false, _ -> false

    static let markEntries
        (store: StoreState)
        (raft: RaftState)
        learnersMax
        (previous: LogIndex)
        (entries: Entry[])
        =
        let pending =
            raft.ChangesAfter store.AppliedIndex
            |> Array.filter (fun entry -> entry.Index <= previous)
            |> ResizeArray<Entry>

        entries
        |> Array.map (fun entry ->
            if isChange entry && entry.Index > store.AppliedIndex then
                let data = mark store learnersMax (pending.ToArray()) entry.Data
                let marked = Entry(entry.Index, entry.Term, entry.Kind, data)
                pending.Add marked
                marked
            else
                entry)

    /// Returns the same message if it has no membership change, or the cluster has no etcd members.
    static member Mark
        (store: StoreState, raft: RaftState, message: Message, learnersMax: int)
        : Message =
        let withBody body =
            Message(message.From, message.To, message.Term, body)

        match message.Body with
        | _ when isNull store.Etcd -> message
        | MessageBody.Propose(EntryKind.Configuration, payloads, _) ->
            // Raft accepts the change only if every earlier change has been applied.
            let marked =
                payloads |> Array.filter isReadable |> Array.map (mark store learnersMax [||])

            withBody (MessageBody.Propose(EntryKind.Configuration, marked, [||]))
        | MessageBody.Append(previous, term, entries, commit) when Array.exists isChange entries ->
            let marked =
                if store.AppliedIndex + 1UL<index> < raft.FirstIndex then
                    // The store is still restoring a snapshot and lacks the members. The leader will send the
                    // change again.
                    Array.takeWhile (isChange >> not) entries
                else
                    markEntries store raft learnersMax previous entries

            withBody (MessageBody.Append(previous, term, marked, commit))
        | _ -> message
