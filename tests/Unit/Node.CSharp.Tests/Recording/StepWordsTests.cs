// Tests the explanations of single steps: the event and its reason.
using Kv.Core.Raft;
using Kv.Node.Recording;
using Xunit;

namespace Kv.Node.Tests.Recording;

public sealed class StepWordsTests
{
    private static readonly ReadOnlyMemory<byte> Data = new byte[] { 1 };

    [Fact]
    public void An_election_won()
    {
        var member = Follower();
        Says(member.Tick(20), "requests pre-votes for term 7, since the wait for bob timed out; its log ends at 3 (term 6)");
        Says(
            member.Receive(3, 7, MessageBody.NewPreVoteResponse(true)),
            "pre-vote from carol: yes",
            "wins the pre-vote with alice, carol, and requests votes for term 7");
        Says(member.Write());
        Says(member.Receive(2, 7, MessageBody.NewVoteResponse(false)), "vote from bob: no");
        Says(
            member.Receive(3, 7, MessageBody.NewVoteResponse(true)),
            "vote from carol: yes",
            "leads term 7 with the votes of alice, carol (refused by bob); its log ends at 3 (term 6)");
    }

    [Fact]
    public void Elections_lost_and_given_up()
    {
        var member = Candidate();
        Says(member.Receive(2, 6, MessageBody.NewPreVoteResponse(false)), "pre-vote from bob: no");
        Says(
            member.Receive(3, 6, MessageBody.NewPreVoteResponse(false)),
            "pre-vote from carol: no",
            "loses the pre-vote for term 7: refused by bob, carol");
        Says(Candidate().Receive(2, 6, MessageBody.NewHeartbeat(1, 0)), "abandons its pre-vote: bob leads term 6");
        Says(
            Candidate().Receive(2, 8, Vote(9, 7)),
            "abandons its pre-vote: bob requests votes in term 8",
            "votes for bob in term 8: its log ends at 9 (term 7), ours at 3 (term 6)");
    }

    [Fact]
    public void Why_a_vote_was_refused()
    {
        Says(
            new TalkingMember().Receive(2, 7, Vote(2, 6)),
            "enters term 7, which has no leader yet: bob requests votes",
            "refuses its vote to bob in term 7: its log ends at 2 (term 6), behind ours, which ends at 3 (term 6)");
        Says(
            new TalkingMember().Receive(2, 5, Vote(9, 5)),
            "refuses its vote to bob in term 5: it requests term 5, but the current term is 6");

        var member = new TalkingMember();
        member.Receive(2, 7, Vote(3, 6));
        Says(member.Receive(3, 7, Vote(3, 6)), "refuses its vote to carol in term 7: already voted for bob in term 7");
        Says(Follower().Receive(3, 6, Vote(3, 6)), "refuses its vote to carol in term 6: bob leads term 6");
    }

    [Fact]
    public void Why_a_vote_was_not_even_looked_at()
    {
        var member = Follower();
        Says(member.Tick(2));
        Says(
            member.Receive(3, 7, MessageBody.NewPreVoteRequest(3, 6)),
            "ignores the pre-vote request of carol for term 7: bob is the leader, last heard from 2 heartbeat intervals ago");
        Says(
            member.Receive(3, 7, Vote(3, 6)),
            "ignores the vote request of carol for term 7: bob is the leader, last heard from 2 heartbeat intervals ago");
        Assert.Equal(6UL, member.State.Status.Term);
    }

    [Fact]
    public void Pre_votes()
    {
        var member = new TalkingMember();
        Says(member.Receive(2, 7, MessageBody.NewPreVoteRequest(3, 6)), "grants its pre-vote to bob in term 7");
        Says(
            member.Receive(3, 7, MessageBody.NewPreVoteRequest(1, 6)),
            "refuses its pre-vote to carol in term 7: its log ends at 1 (term 6), behind ours, which ends at 3 (term 6)");
    }

    [Fact]
    public void Why_a_leader_stepped_down()
    {
        var member = Leader();
        member.Receive(3, 7, MessageBody.NewAppendAccepted(4));
        Says(member.Tick(10), "no response for an election timeout: bob");
        Says(
            member.Tick(10),
            "steps down from term 7: no quorum responded within an election timeout (responded: none; silent: bob, carol)");
        Says(
            Leader().Receive(2, 9, MessageBody.NewHeartbeat(1, 0)),
            "steps down from term 7: bob is the leader in term 9",
            "follows bob, the leader of term 9");
    }

    [Fact]
    public void Leadership_handed_over()
    {
        var member = Leader();
        member.Receive(3, 7, MessageBody.NewAppendAccepted(4));
        Says(
            member.Step(Input.NewTransferRequested(3)),
            "hands leadership over to carol",
            "instructs carol, which has the whole log, to campaign immediately");
        Says(
            Follower().Receive(2, 6, MessageBody.TimeoutNow),
            "requests votes for term 7 immediately because bob hands leadership over; its log ends at 3 (term 6)");
    }

    [Fact]
    public void Entries_that_are_replaced_and_a_snapshot()
    {
        var member = Follower();
        Says(
            member.Receive(3, 7, MessageBody.NewAppend(1, 5, [TalkingMember.Entry(2, 7)], 1)),
            "follows carol, the leader of term 7",
            "replaces its uncommitted entries 2 to 3 (term 6) with the leader's entries from 2 (term 7)");
        var mark = new SnapshotMark(90, 7, Configuration.OfVoters([1, 2, 3]));
        Says(
            member.Receive(3, 7, MessageBody.NewInstallSnapshot(mark)),
            "replaces its log, which ended at 2 (term 7), with the leader's snapshot up to 90 (term 7)");
    }

    [Fact]
    public void A_lost_connection_to_the_leader()
    {
        var member = new TalkingMember();
        member.Receive(3, 7, MessageBody.NewHeartbeat(0, 0));
        Says(
            member.Step(Input.NewPeerUnreachable(3)),
            "messages to carol are dropped",
            "lost its connection to the leader carol: treats it as silent for an election timeout");
        Says(member.Step(Input.NewPeerUnreachable(3)), "messages to carol are dropped");
    }

    [Fact]
    public void What_a_leader_sees_of_the_others()
    {
        var member = Leader();
        Says(
            member.Receive(2, 7, MessageBody.NewAppendRejected(3, 1, 5)),
            "bob does not have entry 3 of this log: retrying from 2");
        Says(member.Step(Input.NewPeerUnreachable(3)), "messages to carol are dropped");
        Says(member.Step(Input.NewSnapshotSent(2, 9, false)), "the snapshot at 9 did not reach bob");
    }

    [Fact]
    public void What_is_not_taken()
    {
        Says(new TalkingMember().Step(Input.NewProposed([Data, Data])), "proposals refused: no leader is known");
        Says(new TalkingMember().Step(Input.NewReadRequested(5)), "reads refused: no leader is known");
        Says(
            SettledLeader().Step(Input.NewConfigurationProposed(new ConfigurationChange(ConfigurationOperation.Remove, 9, default))),
            "receives a membership change: remove 9",
            "refuses a membership change: the change is invalid");
    }

    [Fact]
    public void Members_that_change()
    {
        var member = SettledLeader();
        Says(
            member.Step(Input.NewConfigurationProposed(new ConfigurationChange(ConfigurationOperation.AddLearner, 4, default))),
            "receives a membership change: add learner 4");
        member.Write();
        Says(
            member.Receive(3, 7, MessageBody.NewAppendAccepted(5)),
            "members since entry 5: voters alice, bob, carol; learners 4");
    }

    [Fact]
    public void The_daily_business_is_not_told()
    {
        var member = Leader();
        Says(member.Tick(3));
        Says(member.Receive(3, 7, MessageBody.NewAppendAccepted(4)));
        Says(member.Receive(3, 7, MessageBody.NewHeartbeatResponse(0)));
        Says(member.Step(Input.NewProposed([Data])));
        Says(member.Step(Input.NewReadRequested(5)));
    }

    private static void Says(IEnumerable<string> told, params string[] expected) => Assert.Equal(expected, told);

    private static MessageBody Vote(ulong lastIndex, ulong lastTerm) => MessageBody.NewVoteRequest(lastIndex, lastTerm, false);

    private static TalkingMember Follower()
    {
        var member = new TalkingMember();
        Says(member.Receive(2, 6, MessageBody.NewHeartbeat(1, 0)), "follows bob, the leader of term 6");
        return member;
    }

    private static TalkingMember Candidate()
    {
        var member = new TalkingMember();
        member.Step(Input.CampaignRequested);
        return member;
    }

    private static TalkingMember Leader()
    {
        var member = Candidate();
        member.Receive(3, 7, MessageBody.NewPreVoteResponse(true));
        member.Write();
        member.Receive(3, 7, MessageBody.NewVoteResponse(true));
        Assert.Equal(Role.Leader, member.State.Status.Role);
        member.Write();
        return member;
    }

    /// <summary>A leader whose first entry is committed and applied.</summary>
    private static TalkingMember SettledLeader()
    {
        var member = Leader();
        member.Receive(3, 7, MessageBody.NewAppendAccepted(4));
        member.Step(Input.NewApplied(4));
        return member;
    }

    /// <summary>Member 1 of three, named alice, in term 6 with entries 1 to 3 of terms 5, 6, 6. Entry 1 is committed.</summary>
    private sealed class TalkingMember
    {
        private static readonly string[] Names = ["", "alice", "bob", "carol"];

        private readonly StepOutput _output = new() { RecordsEvents = true };
        private readonly StepWords _words = new(id => id < 4 ? Names[id] : $"{id}");
        private ulong _written;

        public RaftState State { get; private set; } = RaftMachine.Restore(
            new RaftOptions(1, 10, 1, 5), new HardState(6, 0, 1), new SnapshotMark(0, 0, Configuration.OfVoters([1, 2, 3])),
            [Entry(1, 5), Entry(2, 6), Entry(3, 6)]);

        public static Entry Entry(ulong index, ulong term) => new(index, term, EntryKind.Normal, Data);

        /// <summary>Returns the explanations for one input.</summary>
        public string[] Step(Input input)
        {
            var before = State;
            _output.Clear();
            State = RaftMachine.Step(before, input, _output);
            _written = _output.Events.OfType<Event.WriteIssued>().Select(write => write.Sequence).Append(_written).Max();
            return [.. StepExplainer.Read(before, input, State, _output)
                .Select(fact => _words.Describe(fact).Text)];
        }

        public string[] Receive(ulong from, ulong term, MessageBody body) =>
            Step(Input.NewReceived(new Message(from, 1, term, body)));

        public string[] Tick(int count) => [.. Enumerable.Range(0, count).SelectMany(_ => Step(Input.Tick))];

        /// <summary>Confirms all pending writes.</summary>
        public string[] Write() => Step(Input.NewPersisted(_written));
    }
}
