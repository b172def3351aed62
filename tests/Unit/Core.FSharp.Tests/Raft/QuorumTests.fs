// Compares majorities and membership changes with their definitions.
namespace Kv.Core.Tests.Raft

open System
open Kv.Core
open Kv.Core.Raft
open FsCheck.Xunit
open Xunit

type QuorumTests() =
    let voters (count: int) = Array.map NodeId [| 1..count |]

    [<Property>]
    member _.``A value is reached if a majority has it``(size: byte, values: uint16[]) =
        let voters = voters (1 + int size % 9)

        let valueOf (node: NodeId) =
            if values.Length = 0 then
                0UL
            else
                uint64 values[int node % values.Length]

        let reached = Quorum.reached voters valueOf

        let have value =
            voters |> Array.filter (fun voter -> valueOf voter >= value) |> Array.length

        Assert.True(have reached * 2 > voters.Length)
        Assert.True(have (reached + 1UL) * 2 <= voters.Length)

    [<Property>]
    member _.``A vote is decided when nothing can change it``
        (size: byte, answers: Nullable<bool>[])
        =
        let voters = voters (1 + int size % 9)

        let answer (node: NodeId) =
            if int node <= answers.Length then
                answers[int node - 1]
            else
                Nullable()

        let granted node =
            (answer node).HasValue && (answer node).Value

        let rejected node =
            (answer node).HasValue && not (answer node).Value

        let count test =
            voters |> Array.filter test |> Array.length

        let yes = count granted
        let open' = voters.Length - yes - count rejected

        let expected =
            if yes * 2 > voters.Length then
                VoteResult.Won
            elif (yes + open') * 2 > voters.Length then
                VoteResult.Pending
            else
                VoteResult.Lost

        Assert.Equal(expected, Quorum.vote voters granted rejected)

type MembershipTests() =
    let change operation node =
        ConfigurationChange(operation, node, ReadOnlyMemory.Empty)

    let add = change ConfigurationOperation.AddVoter
    let learn = change ConfigurationOperation.AddLearner
    let remove = change ConfigurationOperation.Remove
    let update = change ConfigurationOperation.Update
    let describe (c: Configuration) = Describe.Configuration c

    let start = Configuration([| 1UL<node>; 2UL<node> |], [| 3UL<node> |])

    /// The expected result of a change, computed with sets; null if the change is invalid.
    let expected (present: Configuration) (change: ConfigurationChange) : Configuration =
        let node = change.Node
        let voters = Set.remove node (Set.ofArray present.Voters)
        let learners = Set.remove node (Set.ofArray present.Learners)

        let voters, learners =
            match change.Operation with
            | ConfigurationOperation.AddVoter -> voters.Add node, learners
            | ConfigurationOperation.AddLearner -> voters, learners.Add node
            | _ -> voters, learners

        let next = Configuration(Set.toArray voters, Set.toArray learners)

        if voters.IsEmpty || describe next = describe present then
            null
        else
            next

    [<Property(MaxTest = 500)>]
    member _.``Any changes keep configurations well-formed and majorities overlapping``
        (codes: byte[])
        =
        let mutable present = Configuration.OfVoters [| 1UL<node>; 2UL<node>; 3UL<node> |]

        for code in codes do
            let operation = LanguagePrimitives.EnumOfValue(code / 8uy % 3uy)
            let wanted = change operation (NodeId(int code % 8 + 1))

            match Membership.next present wanted with
            | ValueNone -> Assert.Null(expected present wanted)
            | ValueSome next ->
                Assert.Equal(describe (expected present wanted), describe next)
                Assert.True(Membership.isWellFormed next, describe next)
                let kept = Set.intersect (Set.ofArray present.Voters) (Set.ofArray next.Voters)
                let all = Set.union (Set.ofArray present.Voters) (Set.ofArray next.Voters)
                Assert.True(all.Count - kept.Count <= 1)
                let majority (voters: NodeId[]) = Quorum.majority voters.Length
                Assert.True(majority present.Voters + majority next.Voters > all.Count)
                present <- next

    [<Fact>]
    member _.``An update of a member leaves the configuration as it is``() =
        for id in [ 1UL<node>; 3UL<node> ] do
            Assert.Equal(describe start, describe (Membership.next start (update id)).Value)

    [<Fact>]
    member _.``Impossible changes are refused``() =
        let refuses change =
            Assert.Equal(ValueNone, Membership.next start change)

        refuses (add 0UL<node>)
        refuses (add 1UL<node>)
        refuses (learn 0UL<node>)
        refuses (learn 3UL<node>)
        refuses (remove 9UL<node>)
        refuses (update 9UL<node>)
        refuses (change (LanguagePrimitives.EnumOfValue 9uy) 4UL<node>)
        let alone = Configuration([| 1UL<node> |], [| 3UL<node> |])
        Assert.Equal(ValueNone, Membership.next alone (remove 1UL<node>))
        Assert.Equal(ValueNone, Membership.next alone (learn 1UL<node>))

    [<Fact>]
    member _.``Malformed configurations are recognised``() =
        let malformed (c: Configuration) =
            Assert.False(Membership.isWellFormed c, describe c)

        malformed (Configuration([| 2UL<node>; 1UL<node> |], [||]))
        malformed (Configuration([| 1UL<node>; 1UL<node> |], [||]))
        malformed (Configuration([| 0UL<node> |], [||]))
        malformed (Configuration([| 1UL<node> |], [| 1UL<node> |]))
        malformed (Configuration([| 1UL<node> |], [| 3UL<node>; 2UL<node> |]))
