// The binary format of recordings: complete states to start from, and the inputs after them. Of commands,
// only the lengths are recorded (see `RunLengths`); this does not affect the replay. Only the release that
// made a recording can read it.
namespace Kv.Core.Raft

open System
open Kv.Core

/// 32-bit integers, which may be negative.
[<RequireQualifiedAccess>]
module private Int =
    let write (writer: FieldWriter) (value: int) = writer.Varint(uint64 (uint32 value))
    let read (reader: byref<FieldReader>) : int = int (uint32 (reader.Varint()))

type private ReadItem<'T> = delegate of reader: byref<FieldReader> -> 'T

[<RequireQualifiedAccess>]
module private Items =
    let write (writer: FieldWriter) (items: 'T[]) (writeItem: 'T -> unit) =
        writer.Varint(uint64 items.Length)

        for item in items do
            writeItem item

    /// Every item takes at least one byte.
    let read (reader: byref<FieldReader>) (readItem: ReadItem<'T>) : 'T[] =
        let items = Array.zeroCreate (reader.Count 1)

        for i in 0 .. items.Length - 1 do
            items[i] <- readItem.Invoke &reader

        items

[<RequireQualifiedAccess>]
module private Parts =
    let writeOptions (writer: FieldWriter) (options: RaftOptions) =
        writer.Varint options.Id
        Int.write writer options.ElectionTicks
        Int.write writer options.HeartbeatTicks
        writer.Varint options.Seed
        writer.Flag options.PreVote
        writer.Flag options.LogNamesMembers
        writer.Flag options.CheckQuorum
        Int.write writer options.AppendBytesMax
        Int.write writer options.InflightCountMax
        Int.write writer options.InflightBytesMax
        Int.write writer options.UncommittedBytesMax
        Int.write writer options.TailEntriesMax
        Int.write writer options.TailBytesMax

    let readOptions (reader: byref<FieldReader>) : RaftOptions =
        let id = reader.Varint()
        let electionTicks = Int.read &reader
        let heartbeatTicks = Int.read &reader

        RaftOptions(
            id,
            electionTicks,
            heartbeatTicks,
            reader.Varint(),
            PreVote = reader.Flag(),
            LogNamesMembers = reader.Flag(),
            CheckQuorum = reader.Flag(),
            AppendBytesMax = Int.read &reader,
            InflightCountMax = Int.read &reader,
            InflightBytesMax = Int.read &reader,
            UncommittedBytesMax = Int.read &reader,
            TailEntriesMax = Int.read &reader,
            TailBytesMax = Int.read &reader
        )

    let writeLog (writer: FieldWriter) (log: LogWindow) =
        writer.Varint log.BaseIndex
        writer.Varint log.BaseTerm
        RunLengths.writeEntries writer (log.Slice(log.FirstIndex, log.LastIndex))

    let readLog (reader: byref<FieldReader>) : LogWindow =
        let index = reader.Varint()
        let empty = LogWindow.Empty(index, reader.Varint())
        let entries = RunLengths.readEntries &reader index
        if entries.Length = 0 then empty else empty.Append entries

    let writeMembership (writer: FieldWriter) (membership: MembershipState) =
        ConfigurationForm.write writer membership.Configuration
        writer.Varint membership.LastEntry
        Items.write writer membership.Unannounced (Mark.write writer)

    let readMembership (reader: byref<FieldReader>) : MembershipState = {
        Configuration = ConfigurationForm.read &reader
        LastEntry = reader.Varint()
        Unannounced = Items.read &reader (ReadItem(fun item -> Mark.read &item))
    }

    let writeDurability (writer: FieldWriter) (durability: Durability) =
        writer.Varint durability.Issued
        writer.Varint durability.Completed
        writer.Varint durability.SyncIssued
        writer.Varint durability.HardIssued
        writer.Varint durability.Saved.Term
        writer.Varint durability.Saved.Vote
        writer.Varint durability.Saved.Commit
        writer.Varint durability.Durable

        Items.write writer (durability.Writes.ToArray()) (fun write ->
            writer.Varint write.Sequence
            writer.Varint write.First)

        writer.Varint durability.CommitNotDurable
        writer.Varint durability.CommitNotDurableIssued

    let private readSaved (reader: byref<FieldReader>) : HardState = {
        Term = reader.Varint()
        Vote = reader.Varint()
        Commit = reader.Varint()
    }

    let private readWrite (reader: byref<FieldReader>) : PendingWrite = {
        Sequence = reader.Varint()
        First = reader.Varint()
    }

    let readDurability (reader: byref<FieldReader>) : Durability = {
        Issued = reader.Varint()
        Completed = reader.Varint()
        SyncIssued = reader.Varint()
        HardIssued = reader.Varint()
        Saved = readSaved &reader
        Durable = reader.Varint()
        Writes = Fifo.OfArray(Items.read &reader (ReadItem(fun item -> readWrite &item)))
        CommitNotDurable = reader.Varint()
        CommitNotDurableIssued = reader.Varint()
    }

    let writeTimers (writer: FieldWriter) (timers: Timers) =
        Int.write writer timers.Election
        Int.write writer timers.Heartbeat
        Int.write writer timers.Timeout
        writer.Varint timers.Seed

    let readTimers (reader: byref<FieldReader>) : Timers = {
        Election = Int.read &reader
        Heartbeat = Int.read &reader
        Timeout = Int.read &reader
        Seed = reader.Varint()
    }

    let writeWaits (writer: FieldWriter) (waits: Waits) =
        for wait in [ waits.Writing; waits.Applying; waits.Committing ] do
            writer.Varint wait.Reached
            Int.write writer wait.Ticks

        Int.write writer waits.Grace

    let private readWait (reader: byref<FieldReader>) : Wait = {
        Reached = reader.Varint()
        Ticks = Int.read &reader
    }

    let readWaits (reader: byref<FieldReader>) : Waits = {
        Writing = readWait &reader
        Applying = readWait &reader
        Committing = readWait &reader
        Grace = Int.read &reader
        SilentTicks = 0
        SlowTicksLeft = 0
        Uncommitted = Waits.None.Uncommitted
        Working = [||]
        BlockedChecks = 0
        Resignations = 0
    }

    let writeBlocking (writer: FieldWriter) (waits: Waits) =
        writer.Varint waits.Uncommitted.Reached
        Int.write writer waits.Uncommitted.Ticks
        writer.Nodes waits.Working
        Int.write writer waits.BlockedChecks
        Int.write writer waits.Resignations

    let readBlocking (reader: byref<FieldReader>) (waits: Waits) : Waits =
        if reader.IsComplete then
            waits
        else
            {
                waits with
                    Uncommitted = readWait &reader
                    Working = reader.Nodes()
                    BlockedChecks = Int.read &reader
                    Resignations = Int.read &reader
            }

    let private writeReads (writer: FieldWriter) (reads: PendingRead[]) =
        Items.write writer reads (fun read ->
            writer.Varint read.Node
            writer.Varint read.Context)

    let private readReads (reader: byref<FieldReader>) : PendingRead[] =
        Items.read
            &reader
            (ReadItem(fun item -> {
                Node = item.Varint()
                Context = item.Varint()
            }))

    let writeQueue (writer: FieldWriter) (queue: ReadQueue) =
        writeReads writer (queue.Waiting.ToArray())
        writeReads writer queue.Round
        writer.Varint queue.Token
        writer.Varint queue.Index

    let readQueue (reader: byref<FieldReader>) : ReadQueue = {
        Waiting = Fifo.OfArray(readReads &reader)
        Round = readReads &reader
        Token = reader.Varint()
        Index = reader.Varint()
    }

    let writeBallot (writer: FieldWriter) (ballot: Ballot) =
        writer.Nodes ballot.Granted
        writer.Nodes ballot.Rejected

    let readBallot (reader: byref<FieldReader>) : Ballot = {
        Granted = reader.Nodes()
        Rejected = reader.Nodes()
    }

    let private writeMode (writer: FieldWriter) (mode: ProgressMode) =
        writer.Byte(
            match mode with
            | ProgressMode.Probe -> 0uy
            | ProgressMode.Replicate -> 1uy
            | ProgressMode.Snapshot -> 2uy
        )

    let private readMode (reader: byref<FieldReader>) : ProgressMode =
        match reader.ByteUpTo 2uy with
        | 0uy -> ProgressMode.Probe
        | 1uy -> ProgressMode.Replicate
        | _ -> ProgressMode.Snapshot

    let private writeProgress (writer: FieldWriter) (progress: Progress) =
        writer.Varint progress.Node
        writeMode writer progress.Mode
        writer.Varint progress.Match
        writer.Varint progress.Next
        writer.Flag progress.IsPaused
        writer.Flag progress.MayRetry
        writer.Flag progress.IsActive
        writer.Varint progress.SnapshotFrom
        writer.Varint progress.Round
        writer.Varint progress.CommitSent

        Items.write writer (progress.Flights.ToArray()) (fun flight ->
            writer.Varint flight.Last
            writer.Signed flight.Bytes)

        writer.Signed progress.FlightBytes

    let private readFlight (reader: byref<FieldReader>) : Flight = {
        Last = reader.Varint()
        Bytes = reader.Signed()
    }

    let private readProgress (reader: byref<FieldReader>) : Progress = {
        Node = reader.Varint()
        Mode = readMode &reader
        Match = reader.Varint()
        Next = reader.Varint()
        IsPaused = reader.Flag()
        MayRetry = reader.Flag()
        IsActive = reader.Flag()
        SnapshotFrom = reader.Varint()
        Round = reader.Varint()
        CommitSent = reader.Varint()
        Flights = Fifo.OfArray(Items.read &reader (ReadItem(fun item -> readFlight &item)))
        FlightBytes = reader.Signed()
    }

    let writeLeadership (writer: FieldWriter) (leadership: Leadership) =
        Items.write writer leadership.Peers (writeProgress writer)
        writer.Signed leadership.UncommittedBytes
        writer.Varint leadership.TransferTarget

    let readLeadership (reader: byref<FieldReader>) : Leadership = {
        Peers = Items.read &reader (ReadItem(fun item -> readProgress &item))
        UncommittedBytes = reader.Signed()
        TransferTarget = reader.Varint()
    }

    let readRole (reader: byref<FieldReader>) : Role =
        LanguagePrimitives.EnumOfValue(int (reader.ByteUpTo(byte Role.Leader)))

    let writeSome (writer: FieldWriter) (value: 'T voption) (write: 'T -> unit) =
        writer.Flag value.IsSome
        ValueOption.iter write value

[<RequireQualifiedAccess>]
module private StateForm =
    let write (writer: FieldWriter) (state: NodeState) =
        Parts.writeOptions writer state.Options
        writer.Varint state.Term
        writer.Varint state.Vote
        writer.Byte(byte state.Role)
        writer.Varint state.Leader
        Parts.writeLog writer state.Log
        writer.Varint state.Commit
        writer.Varint state.Released
        writer.Varint state.Applied
        Parts.writeMembership writer state.Membership
        Parts.writeDurability writer state.Durability
        Parts.writeTimers writer state.Timers
        Parts.writeQueue writer state.Reads
        Parts.writeSome writer state.Ballot (Parts.writeBallot writer)
        Parts.writeSome writer state.Leadership (Parts.writeLeadership writer)

        if state.Options.StallTicks > 0 || state.Options.LateTicks > 0 then
            Int.write writer state.Options.StallTicks
            Parts.writeWaits writer state.Waits
            Int.write writer state.Options.LateTicks
            Int.write writer state.Waits.SilentTicks
            Int.write writer state.Waits.SlowTicksLeft
            Parts.writeBlocking writer state.Waits

    /// F# evaluates the fields in this order, which must match the order of writing.
    let private readRequired (reader: byref<FieldReader>) : NodeState = {
        Options = Parts.readOptions &reader
        Term = reader.Varint()
        Vote = reader.Varint()
        Role = Parts.readRole &reader
        Leader = reader.Varint()
        Log = Parts.readLog &reader
        Commit = reader.Varint()
        Released = reader.Varint()
        Applied = reader.Varint()
        Membership = Parts.readMembership &reader
        Durability = Parts.readDurability &reader
        Timers = Parts.readTimers &reader
        Reads = Parts.readQueue &reader
        Ballot =
            if reader.Flag() then
                ValueSome(Parts.readBallot &reader)
            else
                ValueNone
        Leadership =
            if reader.Flag() then
                ValueSome(Parts.readLeadership &reader)
            else
                ValueNone
        Waits = Waits.None
    }

    let private readSlowness (reader: byref<FieldReader>) (options: RaftOptions) (waits: Waits) =
        if reader.IsComplete then
            waits
        else
            options.LateTicks <- Int.read &reader

            {
                waits with
                    SilentTicks = Int.read &reader
                    SlowTicksLeft = Int.read &reader
            }

    /// The waits are optional, so that recordings of releases that did not detect stalls still replay.
    let read (reader: byref<FieldReader>) : NodeState =
        let state = readRequired &reader

        if reader.IsComplete then
            state
        else
            state.Options.StallTicks <- Int.read &reader
            let waits = Parts.readWaits &reader
            let waits = readSlowness &reader state.Options waits

            {
                state with
                    Waits = Parts.readBlocking &reader waits
            }

[<RequireQualifiedAccess>]
module private InputForm =
    let write (writer: FieldWriter) (input: Input) =
        match input with
        | Input.Tick -> writer.Byte 1uy
        | Input.Received message ->
            writer.Byte 2uy
            writer.Byte(Body.tag message.Body)
            writer.Varint message.From
            writer.Varint message.To
            writer.Varint message.Term
            Body.write writer CommandForm.Lengths message.Body
        | Input.Proposed payloads ->
            writer.Byte 3uy
            RunLengths.writeLengths writer payloads
        | Input.ConfigurationProposed change ->
            writer.Byte 4uy
            writer.Bytes(ReadOnlySpan(ConfigurationCodec.Encode change))
        | Input.ReadRequested context ->
            writer.Byte 5uy
            writer.Varint context
        | Input.Persisted sequence ->
            writer.Byte 6uy
            writer.Varint sequence
        | Input.Applied index ->
            writer.Byte 7uy
            writer.Varint index
        | Input.TransferRequested target ->
            writer.Byte 8uy
            writer.Varint target
        | Input.SnapshotSent(peer, index, succeeded) ->
            writer.Byte 9uy
            writer.Varint peer
            writer.Varint index
            writer.Flag succeeded
        | Input.PeerUnreachable peer ->
            writer.Byte 10uy
            writer.Varint peer
        | Input.CampaignRequested -> writer.Byte 11uy

    let private readMessage (reader: byref<FieldReader>) =
        let tag = reader.Byte()
        let from = reader.Varint()
        let target = reader.Varint()
        let term = reader.Varint()
        Message(from, target, term, Body.read &reader CommandForm.Lengths tag)

    let private readChange (reader: byref<FieldReader>) =
        let mutable change: ConfigurationChange = null

        if not (ConfigurationCodec.TryDecode(reader.Bytes(), &change)) then
            reader.Fail()

        change

    let read (reader: byref<FieldReader>) : Input =
        match reader.Byte() with
        | 1uy -> Input.Tick
        | 2uy -> Input.Received(readMessage &reader)
        | 3uy -> Input.Proposed(RunLengths.readLengths &reader)
        | 4uy -> Input.ConfigurationProposed(readChange &reader)
        | 5uy -> Input.ReadRequested(reader.Varint())
        | 6uy -> Input.Persisted(reader.Varint())
        | 7uy -> Input.Applied(reader.Varint())
        | 8uy -> Input.TransferRequested(reader.Varint())
        | 9uy -> Input.SnapshotSent(reader.Varint(), reader.Varint(), reader.Flag())
        | 10uy -> Input.PeerUnreachable(reader.Varint())
        | 11uy -> Input.CampaignRequested
        | _ ->
            reader.Fail()
            Input.Tick

/// Encodes states and inputs for a recorder.
[<AbstractClass; Sealed>]
type RecordingCodec private () =
    static member WriteState(state: RaftState, writer: FieldWriter) : unit =
        ArgumentNullException.ThrowIfNull state
        StateForm.write writer state.Node

    /// Returns false unless the bytes are exactly one state.
    static member TryReadState(bytes: ReadOnlyMemory<byte>, state: outref<RaftState>) : bool =
        let mutable reader = FieldReader bytes
        let node = StateForm.read &reader
        state <- if reader.IsComplete then RaftState node else null
        reader.IsComplete

    static member WriteInput(input: Input, writer: FieldWriter) : unit =
        ArgumentNullException.ThrowIfNull input
        InputForm.write writer input

    /// Returns false unless the bytes are exactly one input.
    static member TryReadInput(bytes: ReadOnlyMemory<byte>, input: outref<Input>) : bool =
        let mutable reader = FieldReader bytes
        let read = InputForm.read &reader

        input <-
            if reader.IsComplete then
                read
            else
                Unchecked.defaultof<Input>

        reader.IsComplete
