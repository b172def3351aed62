// Tests for recordings: decoded states equal the encoded ones, a replay produces the same outcome at every
// step, and no command data is recorded.
namespace Kv.Core.Tests.Raft

open System
open System.Collections.Generic
open System.Text
open Kv.Core
open Kv.Core.Raft
open FsCheck.Xunit
open Xunit

[<RequireQualifiedAccess>]
module internal Recorded =
    let private written (write: FieldWriter -> unit) : byte[] =
        let writer = FieldWriter 64
        write writer
        writer.Detach()

    let stateBytes (state: RaftState) =
        written (fun writer -> RecordingCodec.WriteState(state, writer))

    let inputBytes (input: Input) =
        written (fun writer -> RecordingCodec.WriteInput(input, writer))

    let state (bytes: byte[]) =
        let mutable state: RaftState = null
        let isSound = RecordingCodec.TryReadState(ReadOnlyMemory bytes, &state)
        Assert.Equal(isSound, not (isNull state))
        state

    let input (bytes: byte[]) =
        let mutable input = Unchecked.defaultof<Input>

        if RecordingCodec.TryReadInput(ReadOnlyMemory bytes, &input) then
            ValueSome input
        else
            ValueNone

/// Replays a member from recorded bytes, restarts from a new recording now and then, and compares the
/// outcomes.
type internal Repeater(period: int) =
    let output = StepOutput(RecordsEvents = true)
    let mutable last: RaftState = null
    let mutable copy: RaftState = null
    let mutable steps = 0


    member _.Steps = steps

    member _.Step(host: Member, start: RaftState, input: Input) =
        if not (Object.ReferenceEquals(start, last)) || steps % period = 0 then
            copy <- Recorded.state (Recorded.stateBytes start)
            Assert.NotNull copy

        let read = Recorded.input (Recorded.inputBytes input)
        Assert.True read.IsSome
        copy <- RaftMachine.Step(copy, read.Value, output)
        Assert.Equal(Fingerprint.Of(host.State, host.Output), Fingerprint.Of(copy, output))
        Assert.Equal(host.Output.Events.Count, output.Events.Count)
        output.Clear()
        steps <- steps + 1
        last <- host.State

        if steps % period = 0 then
            Assert.Equal(StateFields.show host.State, StateFields.show copy)

type RecordingTests() =
    let restored () =
        let configuration = Configuration.OfVoters [| 1UL<node>; 2UL<node>; 3UL<node> |]

        RaftMachine.Restore(
            RaftOptions(1UL<node>, 10, 1, 5UL),
            {
                Term = 2UL<term>
                Vote = 1UL<node>
                Commit = 0UL<index>
            },
            SnapshotMark(0UL<index>, 0UL<term>, configuration),
            [|
                Entry(1UL<index>, 2UL<term>, EntryKind.Normal, ReadOnlyMemory [| 1uy; 2uy |])
            |]
        )

    static member Seeds: obj[] list = [ for seed in 101UL .. 130UL -> [| seed |] ]

    [<Theory; MemberData("Seeds"); Trait("Tier", "extended")>]
    member _.``Random runs are repeated from recorded states and inputs``(seed: uint64) =
        let repeaters = Dictionary<NodeId, Repeater>()
        let schedule = Schedule seed

        schedule.Cluster.Watcher <-
            fun host start input ->
                if not (repeaters.ContainsKey host.Id) then
                    repeaters[host.Id] <- Repeater(7 + int (seed % 40UL))

                repeaters[host.Id].Step(host, start, input)

        schedule.Run 1200 |> ignore
        Assert.True(repeaters.Values |> Seq.sumBy _.Steps > 334, "too few steps were replayed")

    [<Fact>]
    member _.``Every setting comes back``() =
        let options =
            RaftOptions(
                9UL<node>,
                20,
                3,
                UInt64.MaxValue,
                PreVote = false,
                LogNamesMembers = true,
                CheckQuorum = false,
                StallTicks = 100,
                LateTicks = 99,
                AppendBytesMax = 101,
                InflightCountMax = 102,
                InflightBytesMax = 103,
                UncommittedBytesMax = 104,
                TailEntriesMax = 105,
                TailBytesMax = 106
            )

        // Every new setting must be recorded and counted here.
        Assert.Equal(15, typeof<RaftOptions>.GetProperties().Length)

        let state =
            RaftMachine.Restore(
                options,
                Unchecked.defaultof<HardState>,
                SnapshotMark(7UL<index>, 3UL<term>, Configuration.OfVoters [| 9UL<node> |]),
                [||]
            )

        let copy = Recorded.state (Recorded.stateBytes state)
        Assert.Equal(StateFields.show state, StateFields.show copy)

    [<Property(MaxTest = 1000)>]
    member _.``A message comes back, but for commands``(seed: int) =
        let original = AnyMessage.message UInt64.MaxValue (Random seed)
        let bytes = Recorded.inputBytes (Input.Received original)

        match Recorded.input bytes with
        | ValueSome(Input.Received read) ->
            Assert.Equal<byte>(bytes, Recorded.inputBytes (Input.Received read))
            Assert.Equal(original.From, read.From)
            Assert.Equal(original.To, read.To)
            Assert.Equal(original.Term, read.Term)

            match original.Body, read.Body with
            | MessageBody.Append(_, _, entries, _), MessageBody.Append(_, _, copies, _) ->
                let size (entry: Entry) =
                    struct (entry.Index, entry.Term, entry.Kind, entry.Data.Length)

                Assert.Equal<struct (_ * _ * _ * _)>(Array.map size entries, Array.map size copies)
            | MessageBody.Propose(_, payloads, _), MessageBody.Propose(_, copies, _) ->
                let lengths = Array.map (fun (data: ReadOnlyMemory<byte>) -> data.Length)
                Assert.Equal<int>(lengths payloads, lengths copies)
            | _ -> Assert.Equal(Describe.Message original, Describe.Message read)
        | _ -> Assert.Fail "not a message"

    [<Fact>]
    member _.``Every other input comes back``() =
        let context = ReadOnlyMemory [| 1uy; 2uy |]

        let inputs = [
            Input.Tick
            Input.ConfigurationProposed(
                ConfigurationChange(ConfigurationOperation.AddLearner, 4UL<node>, context)
            )
            Input.ReadRequested 300UL
            Input.Persisted UInt64.MaxValue
            Input.Applied 0UL<index>
            Input.TransferRequested 2UL<node>
            Input.SnapshotSent(3UL<node>, 4UL<index>, true)
            Input.SnapshotSent(3UL<node>, 4UL<index>, false)
            Input.PeerUnreachable 5UL<node>
            Input.CampaignRequested
        ]

        for original in inputs do
            match Recorded.input (Recorded.inputBytes original) with
            | ValueSome read -> Assert.Equal(Describe.Input original, Describe.Input read)
            | ValueNone -> Assert.Fail("not read: " + Describe.Input original)

    [<Fact>]
    member _.``No command is in what is kept``() =
        let secret = "correct horse battery staple"
        let data = ReadOnlyMemory(Encoding.ASCII.GetBytes secret)

        let entry index =
            Entry(index, 2UL<term>, EntryKind.Normal, data)

        let append =
            MessageBody.Append(
                1UL<index>,
                2UL<term>,
                [| entry 2UL<index>; entry 3UL<index> |],
                1UL<index>
            )

        let propose = MessageBody.Propose(EntryKind.Normal, [| data |], [||])

        let state =
            RaftMachine.Step(
                restored (),
                Input.Received(Message(2UL<node>, 1UL<node>, 2UL<term>, append)),
                StepOutput()
            )

        Assert.Equal(3UL<index>, state.Status.LastIndex)

        let kept = [
            Recorded.stateBytes state
            Recorded.inputBytes (Input.Received(Message(2UL<node>, 1UL<node>, 2UL<term>, append)))
            Recorded.inputBytes (Input.Received(Message(2UL<node>, 1UL<node>, 2UL<term>, propose)))
            Recorded.inputBytes (Input.Proposed [| data; data |])
        ]

        for bytes in kept do
            Assert.DoesNotContain(secret.Substring(0, 4), Encoding.Latin1.GetString bytes)

    [<Fact>]
    member _.``Commands of one length in a row cost no more than one``() =
        let data = ReadOnlyMemory(Array.zeroCreate<byte> 256)
        let bytes = Recorded.inputBytes (Input.Proposed(Array.create 1_000 data))
        Assert.InRange(bytes.Length, 1, 8)

    [<Property(MaxTest = 1000)>]
    member _.``Damaged bytes give something or nothing, never an error``(seed: int) =
        let random = Random seed

        let damage (bytes: byte[]) =
            for _ in 1 .. 1 + random.Next 3 do
                bytes[random.Next bytes.Length] <- byte (random.Next 256)

            Array.truncate (1 + random.Next bytes.Length) bytes

        let message = AnyMessage.message UInt64.MaxValue random
        Recorded.state (damage (Recorded.stateBytes (restored ()))) |> ignore
        Recorded.input (damage (Recorded.inputBytes (Input.Received message))) |> ignore

    [<Fact>]
    member _.``Another input or another state is another fingerprint``() =
        let outcome (state: RaftState) (input: Input) =
            let output = StepOutput()
            Fingerprint.Of(RaftMachine.Step(state, input, output), output)

        let vote term index =
            Input.Received(
                Message(2UL<node>, 1UL<node>, term, MessageBody.VoteRequest(index, 2UL<term>, true))
            )

        let outcomes = [
            outcome (restored ()) Input.Tick
            outcome (restored ()) Input.CampaignRequested
            outcome (restored ()) (vote 3UL<term> 1UL<index>)
            outcome (restored ()) (vote 3UL<term> 0UL<index>)
            outcome (restored ()) (vote 4UL<term> 1UL<index>)
            outcome (RaftMachine.Step(restored (), Input.Tick, StepOutput())) Input.Tick
        ]

        Assert.Equal(outcomes.Length, (List.distinct outcomes).Length)
        Assert.Equal(outcome (restored ()) (vote 3UL<term> 1UL<index>), outcomes[2])
