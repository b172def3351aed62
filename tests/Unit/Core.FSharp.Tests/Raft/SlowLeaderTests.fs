// Tests how long a follower waits for a leader that was late.
namespace Kv.Core.Tests.Raft

open Kv.Core
open Kv.Core.Raft
open Xunit

type SlowLeaderTests() =
    let node = First.start [ 1; 2; 3 ] []

    let tick (count: int) =
        for _ in 1..count do
            node.Step Input.Tick |> ignore

    let hearAfter (ticks: int) =
        tick ticks
        node.Receive(2, 1, MessageBody.Heartbeat(0UL<index>, 0UL)) |> ignore

    /// How many ticks later than its timeout the member campaigns.
    let extraTicks () =
        let mutable ticks = node.Node.Timers.Election - node.Node.Timers.Timeout

        while node.Status.Role = Role.Follower && ticks < 100 do
            tick 1
            ticks <- ticks + 1

        ticks

    do
        node.Node.Options.LateTicks <- 3
        hearAfter 0
        First.persist node

    [<Theory; InlineData(1, 0); InlineData(2, 0); InlineData(3, 10); InlineData(9, 10)>]
    member _.``A late message adds one election timeout``(silentTicks: int, added: int) =
        hearAfter silentTicks
        Assert.Equal(added, extraTicks ())

    [<Theory; InlineData(580, 10); InlineData(600, 0)>]
    member _.``Punctual heartbeats restore the timeout after sixty timeouts``
        (heartbeats: int, added: int)
        =
        hearAfter 3

        for _ in 1..heartbeats do
            hearAfter 1

        Assert.Equal(added, extraTicks ())

    [<Fact>]
    member _.``A closed connection ends the extra wait``() =
        hearAfter 3
        tick 5
        Assert.Equal(2, node.Node.Timers.Election)
        node.Step(Input.PeerUnreachable 2UL<node>) |> ignore
        Assert.Equal(0, extraTicks ())

    [<Fact>]
    member _.``A recording keeps the extra wait``() =
        hearAfter 3
        tick 5
        let writer = FieldWriter 256
        RecordingCodec.WriteState(node.State, writer)
        node.State <- snd (RecordingCodec.TryReadState(System.ReadOnlyMemory(writer.Detach())))
        Assert.Equal(7, extraTicks ())
