// The trace of a run. It always computes a hash over all events, which must be equal for two runs of one
// seed. When a failed seed is run again, it also keeps the last events as text.
namespace Kv.Core.Simulation

open System
open System.Collections.Generic
open Kv.Core
open Kv.Core.Raft

/// A rule of Raft or of the host contract was violated in a simulated run.
[<Sealed>]
type Violation(rule: string, message: string) =
    inherit Exception(message)
    /// The name of the rule in its checker.
    member _.Rule = rule

[<AutoOpen>]
module Violations =
    /// Ends the run because `rule` was violated.
    let violated (rule: string) (message: string) : 'a = raise (Violation(rule, message))

/// The kinds of trace lines. The comments name the three numbers of each line.
type TraceKind =
    /// member, incarnation, last durable index
    | Start = 0
    /// member, batches lost, batches kept
    | Crash = 1
    /// from, tag of the body, term
    | Receive = 2
    /// to, tag of the body, term
    | Send = 3
    /// to, tag of the body, reason (0 loss, 1 partition, 2 target down)
    | Drop = 4
    /// sequence, first entry, entries
    | Persist = 5
    /// sequence, 0, 0
    | Durable = 6
    /// first index, last index, 0
    | Apply = 7
    /// role, term, commit
    | State = 8
    /// first proposal id, count, 0
    | Propose = 9
    /// context, bound, 0
    | Read = 10
    /// context, index, 0
    | ReadDone = 11
    /// index, 0, 0
    | Snapshot = 12
    /// peer, index, succeeded
    | SnapshotSent = 13
    /// index, 0, 0
    | Restore = 14
    /// change id, operation, member
    | Change = 15
    /// target, 0, 0
    | Transfer = 16
    /// kind (0 partition, 1 end of partition, 2 clog, 3 permanent removal), a, b
    | Fault = 17
    /// kind, 0, 0
    | Refuse = 18

/// `isRecording`: keep the last lines, not only the hash.
[<Sealed>]
type Trace(isRecording: bool, linesMax: int) =
    let lines = Queue<string>()
    let mutable hash = 14695981039346656037UL
    let mutable step = 0L

    let fold (value: uint64<'unit>) =
        hash <- (hash ^^^ uint64 value) * 1099511628211UL + (hash >>> 29)

    let column (width: int) (value: uint64<'unit>) = value.ToString().PadLeft width

    let keep (line: string) =
        lines.Enqueue line

        if lines.Count > linesMax then
            lines.Dequeue() |> ignore

    /// Number of events so far.
    member _.Step = step
    /// Hash of all events so far.
    member _.Hash = hash
    /// The last lines, oldest first; empty unless recording.
    member _.Lines = lines.ToArray()

    /// Adds one event. `time` is in time units (see `Time.unitsPerTick`).
    member _.Event
        (time: int64, node: NodeId, kind: TraceKind, a: uint64<'a>, b: uint64<'b>, c: uint64<'c>)
        =
        step <- step + 1L
        fold (uint64 time)
        fold node
        fold (uint64 kind)
        fold a
        fold b
        fold c

        if isRecording then
            keep (
                String.Concat(
                    [|
                        step.ToString().PadLeft 7
                        time.ToString().PadLeft 8
                        "  n"
                        node.ToString().PadRight 3
                        kind.ToString().PadRight 13
                        column 10 a
                        column 10 b
                        column 10 c
                    |]
                )
            )

    /// When recording, adds a description of the message to the last line; long ones are truncated.
    member _.Note(message: Message) =
        if isRecording then
            let text = Describe.Message message
            keep (String.Concat("                      ", text.Substring(0, min text.Length 200)))
