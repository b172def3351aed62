// Gives all properties a fixed seed, so that a run can be repeated. TEST_SEED replaces it.
module Kv.Core.Tests.Seeding

open System
open FsCheck
open FsCheck.FSharp
open FsCheck.Xunit

let private seed () : uint64 =
    match Environment.GetEnvironmentVariable "TEST_SEED" with
    | null
    | "" -> 1UL
    | text -> uint64 text

/// The step of FsCheck's generator, which must be odd.
[<Literal>]
let private Gamma = 0x9E3779B97F4A7C15UL

[<AttributeUsage(AttributeTargets.Assembly)>]
type SeededAttribute() =
    inherit PropertiesAttribute(Replay = $"{seed ()},{Gamma}")

[<assembly: Seeded>]
do ()

[<Property(MaxTest = 1)>]
let ``Properties get their values from the seed`` () =
    let numbers = Gen.choose (0, 1_000_000_000) |> Arb.fromGen
    let expected = ResizeArray<int>()
    let config = Config.QuickThrowOnFailure.WithReplay(seed (), Gamma).WithMaxTest(1)
    Check.One(config, (fun () -> Prop.forAll numbers expected.Add))
    Prop.forAll numbers expected.Contains
