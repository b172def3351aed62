// Runs the scenarios, and tests the search itself. Planted bugs (tests/Simulation/Mutants) test its rules.
module Kv.Core.Exhaustive.SearchTests

open System
open System.Collections.Generic
open Xunit
open Kv.Core.Exhaustive

let names = MergingTests.names

[<Theory; MemberData("names")>]
let ``No schedule breaks a rule`` (name: string) =
    let report = Search.run Search.defaultBudget (Scenarios.named name)
    Assert.True(report.Verdict.IsPassed, Search.explain report.Verdict)

/// A class of its own runs next to the deep scenarios.
type GeneratedTests() =
    static member Names: obj[] list = [ for scenario in Generated.first -> [| scenario.Name |] ]

    [<Theory; MemberData("Names")>]
    member _.``No schedule of a generated scenario breaks a rule``(name: string) =
        ``No schedule breaks a rule`` name

[<Trait("Tier", "long")>]
type LongTests() =
    static member Names: obj[] list = [
        for scenario in Scenarios.onlyInLongRuns () -> [| scenario.Name |]
    ]

    [<Theory; MemberData("Names", DisableDiscoveryEnumeration = true)>]
    member _.``No schedule of a long scenario breaks a rule``(name: string) =
        ``No schedule breaks a rule`` name

let private small = {
    Scenarios.named "learner" with
        InFlight = 8
        Chances = [ At([ 2 ], Write 1); At([ 1; 2 ], Read); At([ 2 ], Crash 0) ]
        Goals = [ Commit; ServedRead ]
}

[<Fact>]
let ``A search that reaches a limit or misses a goal is incomplete`` () =
    let budget = Search.defaultBudget

    let verdict budget scenario =
        Search.explain (Search.run budget scenario).Verdict

    Assert.Equal("passed", verdict budget small)

    Assert.Equal(
        "incomplete: the time limit was reached",
        verdict { budget with Time = TimeSpan.Zero } small
    )

    Assert.Equal(
        "incomplete: the memory limit was reached",
        verdict { budget with MemoryBytes = 1L } small
    )

    Assert.Equal(
        "incomplete: no schedule reaches the goal Election",
        verdict budget { small with Goals = [ Election ] }
    )

[<Fact>]
let ``A search finds as many states as a plain recursion without numbers and caches`` () =
    let seen = HashSet<Cluster * Chance list>(HashIdentity.Structural)
    let order = Numbering<Packet>()

    let merge (cluster: Cluster) = {
        cluster with
            Nodes = cluster.Nodes |> Map.map (fun _ node -> Merging.normalize node)
            Packets = List.sortBy order.Of cluster.Packets
    }

    let rec visit (cluster: Cluster) (chances: Chance list) =
        let follow (from: Cluster) left id action =
            let next = merge (Cluster.act small id action from)

            if next <> from then
                visit next left

        if seen.Add((cluster, chances)) then
            for i, packet in List.indexed cluster.Packets do
                follow
                    {
                        cluster with
                            Packets = List.removeAt i cluster.Packets
                    }
                    chances
                    packet.To
                    (Receive packet)

            for KeyValue(id, node) in cluster.Nodes do
                Host.work small id node |> List.iter (follow cluster chances id)

                for chance in chances do
                    match chance with
                    | At(ids, action) when List.contains id ids ->
                        Host.variants node action
                        |> List.iter (follow cluster (List.except [ chance ] chances) id)
                    | _ -> ()

    visit (merge (Cluster.prepare small)) small.Chances
    Assert.InRange(seen.Count, 1_000, Int32.MaxValue)
    Assert.Equal(seen.Count, (Search.run Search.defaultBudget small).States)
