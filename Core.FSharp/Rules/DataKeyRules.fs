// A member stores an entry only after the data key that the entry needs.
namespace Kv.Core.Rules

open System
open Kv.Core.Raft
open Kv.Core.Apply

[<AbstractClass; Sealed>]
type DataKeyRules private () =
    static let isCovered (hasKey: Func<uint64, bool>) (data: ReadOnlyMemory<byte>) : bool =
        let needed = CommandCodec.NeededKey data
        needed = 0UL || hasKey.Invoke needed

    /// False if the message would put an entry into the log whose data key is not durable on this member.
    static member Admits(message: Message, hasKey: Func<uint64, bool>) : bool =
        let mutable isAdmitted = true

        match message.Body with
        | MessageBody.Append(_, _, entries, _) ->
            for entry in entries do
                if entry.Kind = EntryKind.Normal && not (isCovered hasKey entry.Data) then
                    isAdmitted <- false
        | MessageBody.Propose(EntryKind.Normal, payloads, _) ->
            for payload in payloads do
                if not (isCovered hasKey payload) then
                    isAdmitted <- false
        | _ -> ()

        isAdmitted
