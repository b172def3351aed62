// Tests encodings that no current member writes, and the compactness of recordings.
module Kv.Core.Tests.Raft.EncodingTests

open System
open Kv.Core
open Kv.Core.Raft
open Kv.Core.Tests.Raft.Steps
open Xunit

let private bytes (hex: string) =
    Convert.FromHexString(hex.Replace(" ", ""))

[<Theory>]
[<InlineData("0a 020101 0101 0101 00 00 00 00", true)>]
[<InlineData("0a 020101 0101 0101 0102 00 00 00", false)>] // joint voters
[<InlineData("0a 020101 0101 0101 00 00 00 01", false)>] // the flag of a joint configuration
[<InlineData("0a 020101 0101 0101 00 0101 00 00", false)>] // a voter that is also a learner
[<InlineData("05 020101 feffffffffffffffff01 0100 01 010000", true)>]
[<InlineData("05 020101 ffffffffffffffffff01 0100 01 010000", false)>] // the index overflows
[<InlineData("11 020101 00 00", false)>] // deadlines without proposals
let ``An impossible message is refused`` (hex: string) (isValid: bool) =
    Assert.Equal(isValid, fst (MessageCodec.TryDecode(ReadOnlyMemory(bytes ("01" + hex)))))

[<Theory; InlineData("0101 000200", true, false); InlineData("0201 000200", false, false)>]
[<InlineData("0102 000200", false, true);
  InlineData("0202 000200", false, false);
  InlineData("01", false, false)>]
let ``A change needs its version, and exactly one member``
    (hex: string)
    (isValid: bool)
    (isJoint: bool)
    =
    Assert.Equal(isValid, fst (ConfigurationCodec.TryDecode(ReadOnlyMemory(bytes hex))))
    Assert.Equal(isJoint, ConfigurationCodec.IsJoint(ReadOnlySpan(bytes hex)))

[<Theory>]
[<InlineData("03 01 0101", true)>]
[<InlineData("03 01 0001 0101", false)>] // an empty run
[<InlineData("04 00", false)>] // an empty change
[<InlineData("02 05 020101 feffffffffffffffff01 0100 01 01010000", true)>]
[<InlineData("02 05 020101 ffffffffffffffffff01 0100 01 01010000", false)>]
let ``An impossible recorded input is refused`` (hex: string) (isValid: bool) =
    let isRead, input = RecordingCodec.TryReadInput(ReadOnlyMemory(bytes hex))
    Assert.Equal((isValid, isValid), (isRead, not (isNull (box input))))

[<Fact>]
let ``Equal commands share a run, but not with a configuration`` () =
    let recorded entries =
        Recorded.inputBytes (received 2 1 (append 0 0 entries 0))

    Assert.Equal((recorded [ entry 1 1 ]).Length, (recorded [ entry 1 1; entry 2 1 ]).Length)

    let command index =
        Entry(LogIndex index, Term 1, EntryKind.Normal, (removal 1 1 3).Data)

    let read = Recorded.input (recorded [ command 1; removal 2 1 3; command 3 ])
    Assert.Matches("1/1 [^c]*, 2/1 conf.*, 3/1 [^c]*$", Describe.Input read.Value)

[<Fact>]
let ``A recorded state may end before the waits that later releases added`` () =
    let node = withLog []
    let plain = Recorded.stateBytes node.State
    node.Node.Options.LateTicks <- 3
    let full = Recorded.stateBytes node.State

    let isState length =
        not (isNull (Recorded.state (Array.take length full)))

    Assert.Equal<int>(
        [ plain.Length; full.Length - 8; full.Length - 5; full.Length ],
        List.filter isState [ 0 .. full.Length ]
    )

[<Fact>]
let ``Fingerprints differ with the flags, entries and snapshot of a write`` () =
    let state = (withLog []).State

    let fingerprint (entries, snapshot, mustSync) =
        let output = StepOutput()

        output.Effects.Add(
            Effect.Persist(PersistBatch(1UL, ValueNone, entries, snapshot, mustSync, [||]))
        )

        Fingerprint.Of(state, output)

    Assert.Distinct(
        List.map fingerprint [
            [||], null, true
            [||], null, false
            [| entry 1 1 |], null, true
            [||], mark 1 1, true
        ]
    )
