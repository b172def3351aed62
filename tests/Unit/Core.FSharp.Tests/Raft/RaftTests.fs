// Tests single rules of the Raft paper and of this implementation, one member at a time, and checks that
// invalid input does no harm.
namespace Kv.Core.Tests.Raft

open System
open Kv.Core
open Kv.Core.Raft
open FsCheck.Xunit
open Xunit

/// One member (id 1) and its effects.
type internal Alone(state: RaftState) =
    let output = StepOutput(RecordsEvents = true)
    member val State = state with get, set

    /// The effects of one input, as text.
    member this.Step(input: Input) : string[] =
        this.State <- RaftMachine.Step(this.State, input, output)
        let effects = output.Effects.ToArray() |> Array.map Describe.Effect
        output.Clear()
        effects

    member this.Receive(from: int, term: int, body: MessageBody) =
        this.Step(Input.Received(Message(NodeId from, 1UL<node>, Term term, body)))

    member this.Node = this.State.Node
    member this.Status = this.State.Status

type RaftTests() =
    static let configuration = Configuration.OfVoters [| 1UL<node>; 2UL<node>; 3UL<node> |]
    static let bootstrap = SnapshotMark(0UL<index>, 0UL<term>, configuration)

    static let hard term vote commit : HardState = {
        Term = Term term
        Vote = NodeId vote
        Commit = LogIndex commit
    }

    static let options () =
        RaftOptions(1UL<node>, 10, 1, 5UL, PreVote = false, CheckQuorum = false)

    static let normal (index: int) (term: int) =
        Entry(LogIndex index, Term term, EntryKind.Normal, ReadOnlyMemory [| byte index |])

    static let added (index: int) (term: int) (voter: int) =
        let change =
            ConfigurationChange(ConfigurationOperation.AddVoter, NodeId voter, ReadOnlyMemory.Empty)

        let bytes = ReadOnlyMemory(ConfigurationCodec.Encode change)
        Entry(LogIndex index, Term term, EntryKind.Configuration, bytes)

    static let restoreWith options hardState entries =
        Alone(RaftMachine.Restore(options, hardState, bootstrap, entries))

    static let restore hardState entries =
        restoreWith (options ()) hardState entries

    /// A follower in term 3 with entries of terms 1, 1, 3.
    static let follower () =
        let node = restore (hard 3 0 1) [| normal 1 1; normal 2 1; normal 3 3 |]

        Assert.Equal("Apply [1/1 0x01]", Assert.Single(node.Step(Input.Applied 0UL<index>)))
        node

    /// The leader of term 1 in a cluster of three, with its first entry committed.
    static let leader options =
        let node = restoreWith options (hard 0 0 0) [||]
        node.Step Input.CampaignRequested |> ignore
        node.Step(Input.Persisted 1UL) |> ignore
        node.Receive(2, 1, MessageBody.VoteResponse true) |> ignore
        node.Step(Input.Persisted 2UL) |> ignore
        node.Receive(2, 1, MessageBody.AppendAccepted 1UL<index>) |> ignore
        Assert.Equal(Role.Leader, node.Status.Role)
        Assert.Equal(1UL<index>, node.Status.Commit)
        node

    /// A leader that keeps few entries. It has applied 51 entries, 30 of them before it sent a snapshot.
    static let leaderBehindSnapshot (hasArrived: bool) =
        let options =
            RaftOptions(
                1UL<node>,
                10,
                1,
                5UL,
                PreVote = false,
                CheckQuorum = false,
                TailEntriesMax = 5
            )

        let entries = Array.init 50 (fun i -> normal (i + 1) 1)

        let node = Alone(RaftMachine.Restore(options, hard 1 0 50, bootstrap, entries))

        node.Step(Input.Applied 0UL<index>) |> ignore
        node.Step(Input.Applied 30UL<index>) |> ignore
        node.Step Input.CampaignRequested |> ignore
        node.Step(Input.Persisted 1UL) |> ignore
        node.Receive(2, 2, MessageBody.VoteResponse true) |> ignore
        let refusal = MessageBody.AppendRejected(50UL<index>, 2UL<index>, 1UL<term>)
        Assert.Contains("SendSnapshot to 3 term 2", node.Receive(3, 2, refusal))
        node.Step(Input.Applied 50UL<index>) |> ignore
        Assert.Equal(31UL<index>, node.Status.FirstIndex)
        node.Step(Input.SnapshotSent(3UL<node>, 30UL<index>, hasArrived)) |> ignore
        node.Receive(2, 2, MessageBody.AppendAccepted 51UL<index>) |> ignore
        node.Step(Input.Persisted 2UL) |> ignore
        node.Step(Input.Applied 51UL<index>) |> ignore
        node

    static let text (value: string) =
        ReadOnlyMemory(Text.Encoding.ASCII.GetBytes value)

    let granted (effects: string[]) =
        Array.exists (fun (e: string) -> e.Contains "VoteResponse granted") effects

    [<Fact>]
    member _.``A vote is given to logs at least as up to date only``() =
        let asks lastIndex lastTerm =
            granted (follower().Receive(2, 4, MessageBody.VoteRequest(lastIndex, lastTerm, false)))

        Assert.True(asks 3UL<index> 3UL<term>)
        Assert.True(asks 1UL<index> 4UL<term>)
        Assert.True(asks 9UL<index> 3UL<term>)
        Assert.False(asks 2UL<index> 3UL<term>)
        Assert.False(asks 9UL<index> 2UL<term>)

    [<Fact>]
    member _.``One vote a term, but the same one again``() =
        let node = follower ()

        let ask from =
            granted (node.Receive(from, 4, MessageBody.VoteRequest(3UL<index>, 3UL<term>, false)))

        Assert.True(ask 2)
        Assert.False(ask 3)
        Assert.True(ask 2)
        Assert.Equal(2UL<node>, node.Node.Vote)

    [<Fact>]
    member _.``A vote survives a restart``() =
        let node = restore (hard 4 2 0) [||]

        let ask from =
            granted (node.Receive(from, 4, MessageBody.VoteRequest(3UL<index>, 3UL<term>, false)))

        Assert.False(ask 3)
        Assert.True(ask 2)

    [<Fact>]
    member _.``A repeated vote waits for the write of the first``() =
        let node = follower ()

        let ask () =
            node.Receive(2, 4, MessageBody.VoteRequest(3UL<index>, 3UL<term>, false))

        // A commit index promises nothing, so it is sent immediately.
        let told = "Send 1->2 term 0 CommitKnown 1/1"
        ask () |> ignore
        let again = ask ()
        Assert.Equal(2, again.Length)
        Assert.Equal(told, again[0])
        Assert.StartsWith("Persist 2 then {1->2 term 4 VoteResponse granted}", again[1])
        node.Step(Input.Persisted 2UL) |> ignore
        Assert.Equal<string>([| told; "Send 1->2 term 4 VoteResponse granted" |], ask ())

    [<Fact>]
    member _.``A candidate asks for votes when its own and its log are durable``() =
        let node = follower ()
        let append = MessageBody.Append(3UL<index>, 3UL<term>, [| normal 4 3 |], 1UL<index>)

        Assert.StartsWith(
            "Persist 1 [4/3 0x04] then {1->2 term 3 AppendAccepted 4}",
            node.Receive(2, 3, append)[0]
        )

        // The entry is still being written: the write of the vote comes after it.
        Assert.Equal<string>(
            [|
                "Persist 2 term 4 vote 1 commit 1 then {1->2 term 4 VoteRequest last 4/3; 1->3 term 4 VoteRequest last 4/3}"
                "LeadershipChanged Candidate term 4 leader 0"
            |],
            node.Step Input.CampaignRequested
        )

        Assert.Empty(node.Step(Input.Persisted 1UL))
        // No vote was requested yet, and without its own vote a candidate cannot win.
        node.Receive(2, 4, MessageBody.VoteResponse true) |> ignore
        node.Receive(3, 4, MessageBody.VoteResponse true) |> ignore
        Assert.Equal(Role.Candidate, node.Status.Role)
        node.Step(Input.Persisted 2UL) |> ignore
        Assert.Equal(Role.Leader, node.Status.Role)

    [<Fact>]
    member _.``Leadership handed over is asked for when the own vote is durable``() =
        let node = follower ()

        Assert.Equal<string>(
            [|
                "Persist 1 term 4 vote 1 commit 1 then {1->2 term 4 VoteRequest last 3/3 transfer; 1->3 term 4 VoteRequest last 3/3 transfer}"
                "LeadershipChanged Candidate term 4 leader 0"
            |],
            node.Receive(2, 3, MessageBody.TimeoutNow)
        )

    [<Fact>]
    member _.``Append finds its place or is refused with a hint``() =
        let append previous term =
            follower().Receive(2, 4, MessageBody.Append(previous, term, [||], 0UL<index>))
            |> Array.find (fun e -> e.Contains "Append")

        Assert.Contains("AppendAccepted 3", append 3UL<index> 3UL<term>)
        Assert.Contains("AppendRejected 9 hint 3/3", append 9UL<index> 4UL<term>)
        Assert.Contains("AppendRejected 3 hint 2/1", append 3UL<index> 2UL<term>)

    [<Fact>]
    member _.``A refusal of what was accepted before is not answered``() =
        let node = leader (options ())
        node.Step(Input.PeerUnreachable 2UL<node>) |> ignore
        // An outdated rejection, or one from a member that lost its disk. Retrying would cause endless
        // rejections.
        let refusal = MessageBody.AppendRejected(1UL<index>, 0UL<index>, 0UL<term>)
        Assert.Empty(node.Receive(2, 1, refusal))
        // A valid response ends the probe.
        node.Receive(2, 1, MessageBody.AppendAccepted 1UL<index>) |> ignore
        Assert.NotEmpty(node.Step(Input.Proposed [| ReadOnlyMemory [| 7uy |] |]))

    [<Fact>]
    member _.``Only a conflicting end of the log is replaced``() =
        let node = follower ()
        // An outdated append with fewer entries than the log: nothing is truncated.
        node.Receive(2, 4, MessageBody.Append(1UL<index>, 1UL<term>, [| normal 2 1 |], 0UL<index>))
        |> ignore

        Assert.Equal(3UL<index>, node.Status.LastIndex)

        node.Receive(2, 4, MessageBody.Append(2UL<index>, 1UL<term>, [| normal 3 4 |], 0UL<index>))
        |> ignore

        Assert.Equal(4UL<term>, node.Node.Log[3UL<index>].Term)
        Assert.Equal(2UL<index>, node.Node.Durability.Durable)

    [<Fact>]
    member _.``The commit index follows the leader, within what is here``() =
        let commitAfter body =
            let node = follower ()
            node.Receive(2, 4, body) |> ignore
            node.Status.Commit

        let append previous term commit =
            MessageBody.Append(LogIndex previous, Term term, [||], LogIndex commit)

        Assert.Equal(3UL<index>, commitAfter (append 3 3 9))
        Assert.Equal(2UL<index>, commitAfter (append 3 3 2))
        // Entries after the append may differ from the leader's.
        Assert.Equal(2UL<index>, commitAfter (append 2 1 9))
        Assert.Equal(3UL<index>, commitAfter (MessageBody.Heartbeat(3UL<index>, 0UL)))
        Assert.Equal(1UL<index>, commitAfter (MessageBody.Heartbeat(9UL<index>, 0UL)))

    [<Fact>]
    member _.``Appends that do not hang together are ignored``() =
        let ignored entries =
            let node = follower ()
            let body = MessageBody.Append(3UL<index>, 3UL<term>, entries, 9UL<index>)
            let effects = node.Receive(2, 4, body)
            Assert.DoesNotContain(effects, (fun (e: string) -> e.Contains "Append"))
            Assert.Equal(3UL<index>, node.Status.LastIndex)
            Assert.Equal(1UL<index>, node.Status.Commit)

        ignored [| normal 5 4 |]
        ignored [| normal 4 4; normal 6 4 |]
        ignored [| normal 4 2 |]
        ignored [| normal 4 5 |]

    [<Fact>]
    member _.``Messages for others, of itself and of nobody are ignored``() =
        let node = follower ()
        let body = MessageBody.Heartbeat(3UL<index>, 0UL)

        let input from target term =
            Input.Received(Message(from, target, term, body))

        Assert.Empty(node.Step(input 2UL<node> 3UL<node> 9UL<term>))
        Assert.Empty(node.Step(input 1UL<node> 1UL<node> 9UL<term>))
        Assert.Empty(node.Step(input 0UL<node> 1UL<node> 9UL<term>))
        Assert.Empty(node.Step(input 2UL<node> 1UL<node> (UInt64.MaxValue * 1UL<term>)))
        Assert.Equal(3UL<term>, node.Status.Term)

    [<Fact>]
    member _.``A leader ignores a second leader of its term and answers of strangers``() =
        let node = leader (options ())
        Assert.Empty(node.Receive(3, 1, MessageBody.Heartbeat(1UL<index>, 0UL)))

        Assert.Empty(
            node.Receive(3, 1, MessageBody.Append(1UL<index>, 1UL<term>, [||], 1UL<index>))
        )

        Assert.Empty(node.Receive(9, 1, MessageBody.AppendAccepted 1UL<index>))
        Assert.Empty(node.Receive(3, 1, MessageBody.AppendAccepted 77UL<index>))
        Assert.Equal(0UL<index>, (NodeState.progress 3UL<node> node.Node).Value.Match)

    [<Fact>]
    member _.``A snapshot that is old or known moves at most the commit index``() =
        let install (mark: SnapshotMark) =
            let node = follower ()
            let effects = node.Receive(2, 3, MessageBody.InstallSnapshot mark)
            Assert.DoesNotContain(effects, (fun (e: string) -> e.StartsWith "RestoreSnapshot"))
            Assert.Equal(3UL<index>, node.Status.LastIndex)
            node.Status.Commit

        Assert.Equal(1UL<index>, install (SnapshotMark(1UL<index>, 1UL<term>, configuration)))
        Assert.Equal(2UL<index>, install (SnapshotMark(2UL<index>, 1UL<term>, configuration)))
        let malformed = Configuration([| 2UL<node>; 1UL<node> |], [||])
        Assert.Equal(1UL<index>, install (SnapshotMark(9UL<index>, 3UL<term>, malformed)))

    [<Fact>]
    member _.``A snapshot replaces a log that does not hold its last entry``() =
        let node = follower ()
        let other = Configuration.OfVoters [| 1UL<node>; 2UL<node> |]
        let mark = SnapshotMark(3UL<index>, 2UL<term>, other)
        let effects = node.Receive(2, 3, MessageBody.InstallSnapshot mark)

        Assert.Equal<string>(
            [|
                "Persist 1 term 3 vote 0 commit 1 reset to 3/2 voters (1 2) then {1->2 term 3 AppendAccepted 3}"
                "RestoreSnapshot 3/2 voters (1 2)"
                "ConfigurationChanged voters (1 2)"
                "LeadershipChanged Follower term 3 leader 2"
            |],
            effects
        )

        node.Step(Input.Persisted 1UL) |> ignore
        let behind = MessageBody.Append(3UL<index>, 2UL<term>, [| normal 4 3 |], 4UL<index>)
        node.Receive(2, 3, behind) |> ignore
        Assert.Equal("Apply [4/3 0x04]", Assert.Single(node.Step(Input.Persisted 2UL)))

    [<Fact>]
    member _.``Reports of writes that are unknown or done already change nothing``() =
        let node = leader (options ())
        node.Step(Input.Proposed [| text "x" |]) |> ignore
        let before = Describe.State node.State
        Assert.Empty(node.Step(Input.Persisted 2UL))
        Assert.Empty(node.Step(Input.Persisted 99UL))
        Assert.Equal(before, Describe.State node.State)

    [<Fact>]
    member _.``Reads beyond the bound are refused``() =
        let node = restore (hard 0 0 0) [||]
        node.Step Input.CampaignRequested |> ignore
        node.Step(Input.Persisted 1UL) |> ignore
        node.Receive(2, 1, MessageBody.VoteResponse true) |> ignore

        for context in 1UL .. uint64 Limits.readsWaitingMax do
            Assert.Empty(node.Step(Input.ReadRequested context))

        Assert.Equal(
            "RefuseRead 70000 Overloaded",
            Assert.Single(node.Step(Input.ReadRequested 70000UL))
        )

        let refused = node.Receive(2, 0, MessageBody.ReadIndexRequest 70001UL)
        Assert.Equal("Send 1->2 term 1 ReadIndexResponse 70001 refused", Assert.Single refused)

    [<Fact>]
    member _.``Only the answer to the question asked releases a read``() =
        let node = follower ()
        node.Receive(2, 3, MessageBody.Heartbeat(1UL<index>, 0UL)) |> ignore
        node.Step(Input.ReadRequested 7UL) |> ignore
        Assert.Empty(node.Receive(2, 3, MessageBody.ReadIndexResponse(6UL, 3UL<index>)))
        Assert.Empty(node.Receive(2, 2, MessageBody.ReadIndexResponse(7UL, 3UL<index>)))
        let answer = node.Receive(2, 3, MessageBody.ReadIndexResponse(7UL, 3UL<index>))
        Assert.Equal("ReleaseRead 7 at 3", Assert.Single answer)

    [<Fact>]
    member _.``A leader that restarts has to win again``() =
        let node = restore (hard 3 1 1) [| normal 1 1 |]
        Assert.Equal(Role.Follower, node.Status.Role)
        Assert.Equal(0UL<node>, node.Status.Leader)

    [<Fact>]
    member _.``Entries that outlived a torn write bring their term``() =
        let node = restore (hard 1 1 0) [| normal 1 1; normal 2 4 |]
        Assert.Equal(4UL<term>, node.Status.Term)
        Assert.Equal(0UL<node>, node.Node.Vote)
        // The first write makes it durable.
        Assert.Contains(
            "Persist 1 term 4 vote 0",
            Assert.Single(node.Step(Input.Applied 0UL<index>))
        )

    /// `sent`: how many entries the leader sends, with commit index 0. The others are already in the log.
    [<Theory>]
    [<InlineData(0)>]
    [<InlineData(1)>]
    [<InlineData(4)>]
    member _.``Of several membership changes in the log all but the last are committed``
        (sent: int)
        =
        let entries = [| normal 1 1; added 2 1 4; normal 3 1; added 4 1 5 |]

        let known, news = Array.splitAt (entries.Length - sent) entries
        let node = restore (hard 1 0 0) known
        let previous = LogIndex known.Length
        let term = if previous = 0UL<index> then 0UL<term> else 1UL<term>

        node.Receive(2, 1, MessageBody.Append(previous, term, news, 0UL<index>))
        |> ignore

        Assert.Equal(2UL<index>, node.Status.Commit)

        Assert.Equal<NodeId>(
            [| 1UL<node>; 2UL<node>; 3UL<node>; 4UL<node> |],
            node.Status.Configuration.Voters
        )

        Assert.True(NodeState.hasPendingConfiguration node.Node)

    [<Theory>]
    [<InlineData(2UL, 2UL)>]
    [<InlineData(2UL, 3UL)>]
    member _.``A leader that is asked again to hand over still checks its quorum``
        (first: NodeId, second: NodeId)
        =
        let options = options ()
        options.CheckQuorum <- true
        let node = leader options

        for _ in 1 .. 2 * options.ElectionTicks do
            node.Step(Input.TransferRequested first) |> ignore
            node.Step(Input.TransferRequested second) |> ignore
            node.Step Input.Tick |> ignore

        Assert.Equal(Role.Follower, node.Status.Role)

    [<Fact>]
    member _.``The next membership change waits until the last one is applied``() =
        let mark =
            SnapshotMark(0UL<index>, 0UL<term>, Configuration.OfVoters [| 1UL<node> |])

        let node = Alone(RaftMachine.Restore(options (), hard 0 0 0, mark, [||]))

        let add node =
            Input.ConfigurationProposed(
                ConfigurationChange(ConfigurationOperation.AddLearner, node, ReadOnlyMemory.Empty)
            )

        node.Step Input.CampaignRequested |> ignore
        node.Step(Input.Persisted 1UL) |> ignore
        node.Step(Input.Persisted 2UL) |> ignore
        node.Step(add 2UL<node>) |> ignore
        node.Step(Input.Persisted 3UL) |> ignore
        Assert.Equal(2UL<index>, node.Status.Commit)
        let refused = node.Step(add 3UL<node>)
        Assert.Contains("RefuseConfiguration conf{~3} ChangePending", refused)
        node.Step(Input.Persisted 4UL) |> ignore
        node.Step(Input.Applied 2UL<index>) |> ignore
        Assert.DoesNotContain("Refuse", String.Join(" ", node.Step(add 3UL<node>)))

    [<Fact>]
    member _.``A new leader waits for a change it has not applied, even if a later one was replaced``
        ()
        =
        let entries = [| normal 1 1; added 2 1 4; added 3 1 5 |]
        let node = restore (hard 1 0 2) entries
        let other = MessageBody.Append(2UL<index>, 1UL<term>, [| normal 3 2 |], 2UL<index>)
        node.Receive(2, 2, other) |> ignore
        node.Step Input.CampaignRequested |> ignore
        node.Step(Input.Persisted 2UL) |> ignore
        node.Receive(2, 3, MessageBody.VoteResponse true) |> ignore
        node.Receive(3, 3, MessageBody.VoteResponse true) |> ignore
        Assert.Equal(Role.Leader, node.Status.Role)

        let change =
            ConfigurationChange(ConfigurationOperation.Remove, 3UL<node>, ReadOnlyMemory.Empty)

        Assert.Contains(
            "RefuseConfiguration conf{-3} ChangePending",
            node.Step(Input.ConfigurationProposed change)
        )

    [<Fact>]
    member _.``Settings that cannot work are refused``() =
        let refuses (options: RaftOptions) =
            Assert.Throws<ArgumentException>(fun () ->
                RaftMachine.Restore(options, hard 0 0 0, bootstrap, [||]) |> ignore)
            |> ignore

        refuses (RaftOptions(0UL<node>, 10, 1, 0UL))
        refuses (RaftOptions(1UL<node>, 1, 1, 0UL))
        refuses (RaftOptions(1UL<node>, 10, 0, 0UL))
        refuses (RaftOptions(1UL<node>, 10, 1, 0UL, InflightCountMax = 0))
        refuses (RaftOptions(1UL<node>, 10, 1, 0UL, TailEntriesMax = -1))

    [<Fact>]
    member _.``A log with a gap does not start``() =
        let error =
            Assert.Throws<InvariantException>(fun () ->
                restore (hard 1 0 0) [| normal 1 1; normal 3 1 |] |> ignore)

        Assert.Equal("log-window-gap", error.Id)

    [<Property>]
    member _.``Election timeouts are between one and two of the setting``(seed: uint64) =
        let options = RaftOptions(1UL<node>, 10, 1, seed, PreVote = false)
        let node = Alone(RaftMachine.Restore(options, hard 0 0 0, bootstrap, [||]))
        let mutable ticks = 0

        while node.Status.Role = Role.Follower do
            node.Step Input.Tick |> ignore
            ticks <- ticks + 1

        Assert.InRange(ticks, 10, 19)

    [<Theory>]
    [<InlineData(true)>]
    [<InlineData(false)>]
    member _.``A broken connection to the leader shortens the wait only if pre-votes protect it``
        (preVote: bool)
        =
        let ticksUntilElection isBroken =
            let options = RaftOptions(1UL<node>, 10, 1, 5UL, PreVote = preVote)
            let node = Alone(RaftMachine.Restore(options, hard 1 0 0, bootstrap, [||]))
            node.Receive(2, 1, MessageBody.Heartbeat(0UL<index>, 0UL)) |> ignore

            if isBroken then
                node.Step(Input.PeerUnreachable 2UL<node>) |> ignore

            let mutable ticks = 0

            while node.Status.Role = Role.Follower do
                node.Step Input.Tick |> ignore
                ticks <- ticks + 1

            ticks

        Assert.Equal(preVote, ticksUntilElection true < ticksUntilElection false)

    [<Property>]
    member _.``A long election timeout delays only campaigns that could disturb a leader or an election``
        (seed: uint64)
        =
        let ticksUntilCampaign preVote term knowsLeader =
            let options = RaftOptions(1UL<node>, 100, 1, seed, PreVote = preVote)

            let node =
                Alone(RaftMachine.Restore(options, hard term 0 0, bootstrap, [| normal 1 1 |]))

            let mutable ticks = 0

            if knowsLeader then
                node.Receive(2, term, MessageBody.Heartbeat(0UL<index>, 0UL)) |> ignore

            while node.Status.Role = Role.Follower do
                node.Step Input.Tick |> ignore
                ticks <- ticks + 1

            ticks

        Assert.InRange(ticksUntilCampaign true 1 false, 10, 19)
        Assert.InRange(ticksUntilCampaign false 1 false, 100, 199)
        Assert.InRange(ticksUntilCampaign true 2 false, 100, 199)
        Assert.InRange(ticksUntilCampaign true 1 true, 100, 199)

    [<Property>]
    member _.``A split vote is repeated promptly, and later each time``(seed: uint64) =
        let ticksUntilRetry term (rejecting: int list) =
            let options = RaftOptions(1UL<node>, 100, 1, seed)
            let node = Alone(RaftMachine.Restore(options, hard (term - 1) 0 0, bootstrap, [||]))
            node.Step Input.CampaignRequested |> ignore
            node.Receive(2, term, MessageBody.PreVoteResponse true) |> ignore
            node.Step(Input.Persisted node.Node.Durability.HardIssued) |> ignore
            let mutable ticks = 0

            for voter in rejecting do
                node.Receive(voter, term, MessageBody.VoteResponse false) |> ignore

            while node.Status.Role <> Role.PreCandidate do
                node.Step Input.Tick |> ignore
                ticks <- ticks + 1

            ticks

        Assert.InRange(ticksUntilRetry 1 [], 100, 199)
        Assert.InRange(ticksUntilRetry 1 [ 2 ], 10, 19)
        Assert.InRange(ticksUntilRetry 1 [ 2; 3 ], 10, 19)
        Assert.InRange(ticksUntilRetry 2 [ 2 ], 20, 39)
        Assert.InRange(ticksUntilRetry 4 [ 2 ], 100, 199)
        Assert.InRange(ticksUntilRetry 33 [ 2 ], 100, 199)

    [<Fact>]
    member _.``Election timeouts differ between seeds``() =
        let timeout seed =
            let options = RaftOptions(1UL<node>, 10, 1, seed)
            (RaftMachine.Restore(options, hard 0 0 0, bootstrap, [||])).Node.Timers.Timeout

        let timeouts = [| 1UL .. 60UL |] |> Array.map timeout |> Array.distinct
        Assert.True(timeouts.Length >= 8)

    [<Fact>]
    member _.``A member that cannot lead forgets a silent leader``() =
        let mark =
            SnapshotMark(0UL<index>, 0UL<term>, Configuration([| 2UL<node> |], [| 1UL<node> |]))

        let node = Alone(RaftMachine.Restore(options (), hard 0 0 0, mark, [||]))
        node.Receive(2, 1, MessageBody.Heartbeat(0UL<index>, 0UL)) |> ignore
        node.Step(Input.ReadRequested 5UL) |> ignore
        Assert.Equal(2UL<node>, node.Status.Leader)
        let mutable effects = [||]

        while node.Status.Leader <> 0UL<node> do
            effects <- node.Step Input.Tick

        Assert.Contains("RefuseRead 5 NoLeader", effects)
        Assert.Equal(Role.Follower, node.Status.Role)
        Assert.Equal(1UL<term>, node.Status.Term)

    [<Fact>]
    member _.``The tail keeps entries by count and by bytes``() =
        let trimmed (options: RaftOptions) =
            let entries = Array.init 50 (fun i -> normal (i + 1) 1)

            let node = Alone(RaftMachine.Restore(options, hard 1 0 40, bootstrap, entries))

            node.Step(Input.Applied 0UL<index>) |> ignore
            node.Step(Input.Applied 30UL<index>) |> ignore
            node.Status.FirstIndex

        let tail entries bytes =
            RaftOptions(1UL<node>, 10, 1, 0UL, TailEntriesMax = entries, TailBytesMax = bytes)

        Assert.Equal(21UL<index>, trimmed (tail 10 1_000_000))
        Assert.Equal(1UL<index>, trimmed (tail 100 1_000_000))
        // Entries of one byte take 17 bytes including the overhead.
        Assert.Equal(28UL<index>, trimmed (tail 100 (3 * 17)))
        Assert.Equal(31UL<index>, trimmed (tail 0 0))

    [<Fact>]
    member _.``More is kept for a follower until it has caught up behind its snapshot``() =
        let node = leaderBehindSnapshot true
        Assert.Equal(31UL<index>, node.Status.FirstIndex)

        let goOn (index: LogIndex) =
            node.Step(Input.Proposed [| ReadOnlyMemory [| 7uy |] |]) |> ignore
            node.Receive(2, 2, MessageBody.AppendAccepted index) |> ignore
            node.Step(Input.Persisted(uint64 index - 49UL)) |> ignore
            node.Step(Input.Applied index) |> ignore

        node.Receive(3, 2, MessageBody.AppendAccepted 40UL<index>) |> ignore
        goOn 52UL<index>
        Assert.Equal(41UL<index>, node.Status.FirstIndex)
        node.Receive(3, 2, MessageBody.AppendAccepted 52UL<index>) |> ignore
        goOn 53UL<index>
        Assert.Equal(49UL<index>, node.Status.FirstIndex)

    [<Fact>]
    member _.``Nothing more is kept for a follower whose snapshot did not arrive``() =
        Assert.Equal(47UL<index>, (leaderBehindSnapshot false).Status.FirstIndex)

    [<Fact>]
    member _.``Status tells how far each follower is``() =
        let status = (leader (options ())).Status
        Assert.Equal(2, status.Followers.Length)
        Assert.Equal(2UL<node>, status.Followers[0].Node)
        Assert.Equal(1UL<index>, status.Followers[0].Match)
        Assert.True status.Followers[0].IsRecentlyActive
        Assert.False status.Followers[1].IsRecentlyActive
        Assert.Empty(follower().Status.Followers)

    [<Fact>]
    member _.``Events are kept only when asked for``() =
        let output = StepOutput()
        let state = follower().State
        RaftMachine.Step(state, Input.Tick, output) |> ignore
        Assert.Empty output.Events
        output.RecordsEvents <- true
        RaftMachine.Step(state, Input.Tick, output) |> ignore
        Assert.Contains("Ticked", output.Events |> Seq.map Describe.Event)

    [<Fact>]
    member _.``Draining hands the effects over once, in order``() =
        let seen = ResizeArray<string>()

        let sink = {
            new IEffectSink with
                member _.Persist batch =
                    seen.Add("persist " + string batch.Sequence)

                member _.Send message = seen.Add("send " + string message.To)

                member _.Apply entries =
                    seen.Add("apply " + string entries.Length)

                member _.ReleaseRead(context, _) = seen.Add("read " + string context)
                member _.RefuseRead(context, _) = seen.Add("refuse " + string context)
                member _.RefuseProposals(_, reason) = seen.Add("refuse " + string reason)
                member _.RefuseConfiguration(_, reason) = seen.Add("refuse " + string reason)
                member _.SendSnapshot(peer, _) = seen.Add("snapshot " + string peer)

                member _.RestoreSnapshot mark =
                    seen.Add("restore " + string mark.Index)

                member _.LeadershipChanged(role, _, _) = seen.Add("role " + string role)
                member _.ConfigurationChanged _ = seen.Add "configuration"
        }

        let output = StepOutput()
        let question = MessageBody.PreVoteRequest(2UL<index>, 3UL<term>)
        let mutable state = follower().State
        state <- RaftMachine.Step(state, Input.ReadRequested 3UL, output)

        state <-
            RaftMachine.Step(
                state,
                Input.Received(Message(2UL<node>, 1UL<node>, 4UL<term>, question)),
                output
            )

        state <- RaftMachine.Step(state, Input.CampaignRequested, output)
        output.Drain sink

        Assert.Equal<string>(
            [| "refuse 3"; "send 2"; "send 2"; "persist 1"; "role Candidate" |],
            seen.ToArray()
        )

        seen.Clear()
        output.Drain sink
        Assert.Empty seen

    [<Property(MaxTest = 200)>]
    member _.``Nonsense from the wire and from the host breaks nothing``(seed: int) =
        let random = Random seed
        let node = if seed % 2 = 0 then follower () else leader (options ())

        for _ in 1..150 do
            let before = node.Node

            let input =
                match random.Next 12 with
                | 0 -> Input.Tick
                | 1 -> Input.Persisted(uint64 (random.Next 20))
                | 2 -> Input.Applied(LogIndex(random.Next 20))
                | 3 ->
                    Input.SnapshotSent(NodeId(random.Next 4), AnyMessage.number 31UL random, true)
                | 4 -> Input.PeerUnreachable(NodeId(random.Next 4))
                | 5 -> Input.Proposed [| AnyMessage.data random |]
                | 6 -> Input.TransferRequested(NodeId(random.Next 4))
                | _ ->
                    let body = AnyMessage.body 15UL random
                    let term = before.Term + Term(random.Next 3) - 1UL<term>
                    Input.Received(Message(NodeId(1 + random.Next 4), 1UL<node>, term, body))

            node.Step input |> ignore
            let after = node.Node
            Assert.True(after.Term >= before.Term)
            Assert.True(after.Commit >= before.Commit)
            Assert.True(after.Released >= before.Released)
            Assert.True(after.Commit <= after.Log.LastIndex)
            Assert.True(after.Released <= after.Commit)
