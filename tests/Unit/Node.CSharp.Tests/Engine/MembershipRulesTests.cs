// Tests the leader's checks for membership changes individually and in order.
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Core.Raft;
using Kv.Node.Protocol;
using Xunit;

namespace Kv.Node.Tests.Engine;

public sealed class MembershipRulesTests
{
    private static readonly TimeSpan Settled = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(1);
    private static readonly string[] NewUrls = ["http://new:1"];

    private readonly Dictionary<ulong, TimeSpan?> _connected = [];
    private Member[] _members = [Voter(1)];
    private FollowerStatus[] _followers = [];
    private ulong _requestedAt;

    [Fact]
    public void The_second_voter_is_let_in_by_the_first_alone() => Allowed(Add(NewUrls));

    [Fact]
    public void A_voter_needs_a_quorum_of_started_members_a_learner_does_not()
    {
        _members = [Voter(1), Voter(2, isStarted: false)];
        Connect(Settled, 2);

        Refused(EtcdErrors.MemberNotEnoughStarted, Add(NewUrls));
        Allowed(Add(NewUrls, isLearner: true));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Every_addition_needs_a_quorum_that_has_been_connected_for_a_while(bool isLearner)
    {
        _members = [Voter(1), Voter(2), Voter(3)];
        Connect(Settled, 2);
        Connect(Fresh, 3);

        Refused(EtcdErrors.Unhealthy, Add(NewUrls, isLearner));
        Connect(Settled, 3);
        Allowed(Add(NewUrls, isLearner));
    }

    [Fact]
    public void Health_is_looked_at_before_the_request()
    {
        _members = [Voter(1), Voter(2)];

        Refused(EtcdErrors.Unhealthy, Add(_members[0].PeerUrls));
        Connect(Settled, 2);
        Refused(EtcdErrors.PeerUrlExists, Add(_members[0].PeerUrls));
    }

    [Fact]
    public void Learners_are_limited()
    {
        _members = [Voter(1), Learner(2)];

        Refused(EtcdErrors.TooManyLearners, Add(NewUrls, isLearner: true));
        Allowed(Add(NewUrls, isLearner: true), learnersMax: 2);
        Allowed(Add(NewUrls));
    }

    [Fact]
    public void The_last_voter_stays()
    {
        Refused(EtcdErrors.MemberNotEnoughStarted, Command.NewMemberRemove(1));
        _members = [Voter(1), Learner(2)];
        Refused(EtcdErrors.MemberNotEnoughStarted, Command.NewMemberRemove(1));
    }

    [Fact]
    public void Removing_must_leave_a_connected_quorum()
    {
        _members = [Voter(1), Voter(2), Voter(3)];
        Connect(Settled, 2);

        // Member 3 is down: it may be removed, the others may not.
        Refused(EtcdErrors.Unhealthy, Command.NewMemberRemove(2));
        Refused(EtcdErrors.Unhealthy, Command.NewMemberRemove(1));
        Allowed(Command.NewMemberRemove(3));
        Connect(Settled, 3);
        Allowed(Command.NewMemberRemove(2));
    }

    [Fact]
    public void Removing_must_leave_a_started_quorum()
    {
        _members = [Voter(1), Voter(2), Voter(3, isStarted: false), Voter(4, isStarted: false)];
        Connect(Settled, 2, 3, 4);

        Refused(EtcdErrors.MemberNotEnoughStarted, Command.NewMemberRemove(2));
        Allowed(Command.NewMemberRemove(4));
    }

    [Fact]
    public void A_learner_goes_whatever_the_others_do()
    {
        _members = [Voter(1), Voter(2), Learner(3)];

        Allowed(Command.NewMemberRemove(3));
    }

    [Theory]
    [InlineData(89, false)]
    [InlineData(90, true)]
    public void A_learner_is_promoted_once_it_has_nine_tenths_of_the_log(ulong match, bool isReady)
    {
        _members = [Voter(1), Learner(2)];
        _followers = [Follower(2, match)];

        if (isReady)
        {
            Allowed(Command.NewMemberPromote(2));
        }
        else
        {
            Refused(EtcdErrors.LearnerNotReady, Command.NewMemberPromote(2));
        }
    }

    [Fact]
    public void A_learner_must_store_an_entry_that_is_newer_than_the_request()
    {
        (_members, _requestedAt) = ([Voter(1), Learner(2)], 99);

        _followers = [Follower(2, 99)];
        Refused(EtcdErrors.LearnerNotReady, Command.NewMemberPromote(2));
        _followers = [Follower(2, 100)];
        Allowed(Command.NewMemberPromote(2));
    }

    [Fact]
    public void Only_a_learner_is_promoted_and_only_into_a_started_quorum()
    {
        _members = [Voter(1), Voter(2, isStarted: false), Voter(3, isStarted: false), Learner(4), Learner(5)];
        _followers = [Follower(2, 100), Follower(4, 100)];

        Refused(EtcdErrors.MemberNotEnoughStarted, Command.NewMemberPromote(4));
        Refused(EtcdErrors.MemberNotEnoughStarted, Command.NewMemberPromote(1));
        Refused(EtcdErrors.LearnerNotReady, Command.NewMemberPromote(5));
        _members = [Voter(1), Voter(2), Learner(4)];
        Refused(EtcdErrors.MemberNotLearner, Command.NewMemberPromote(1));
        Refused(EtcdErrors.MemberNotLearner, Command.NewMemberPromote(2));
    }

    [Fact]
    public void An_update_keeps_urls_apart()
    {
        _members = [Voter(1), Learner(2)];

        Refused(EtcdErrors.PeerUrlExists, Command.NewMemberUpdate(2, _members[0].PeerUrls));
        Allowed(Command.NewMemberUpdate(2, ["http://moved:1", .. _members[1].PeerUrls]));
    }

    [Fact]
    public void Strangers_are_not_found()
    {
        foreach (var request in new[]
        {
            Command.NewMemberRemove(9), Command.NewMemberUpdate(9, NewUrls), Command.NewMemberPromote(9),
        })
        {
            Refused(EtcdErrors.MemberNotFound, request);
        }
    }

    [Fact]
    public void Without_the_strict_checks_only_the_request_itself_counts()
    {
        _members = [Voter(1), Voter(2, isStarted: false), Voter(3, isStarted: false), Learner(4)];
        _followers = [Follower(4, 100)];

        Allowed(Add(NewUrls), isStrict: false);
        Allowed(Command.NewMemberRemove(1), isStrict: false);
        Allowed(Command.NewMemberPromote(4), isStrict: false);
    }

    private static Command Add(string[] peerUrls, bool isLearner = false) =>
        Command.NewMemberAdd(new Member(99, "", peerUrls, [], isLearner));

    private static Member Voter(ulong id, bool isStarted = true) =>
        new(id, isStarted ? $"m{id}" : "", [$"http://m{id}:1"], [], false);

    private static Member Learner(ulong id) => new(id, "", [$"http://m{id}:1"], [], true);

    private static FollowerStatus Follower(ulong id, ulong match) => new(id, match, match + 1, true, true, false);

    private void Connect(TimeSpan since, params ulong[] ids)
    {
        foreach (var id in ids)
        {
            _connected[id] = since;
        }
    }

    private void Allowed(Command change, bool isStrict = true, int learnersMax = 1) =>
        Assert.Equal(StoreError.None, Check(change, isStrict, learnersMax));

    private void Refused(EtcdException expected, Command change)
    {
        var refusal = StoreErrors.ToException(Check(change, isStrict: true, learnersMax: 1));
        Assert.Equal((expected.Code, expected.Message), (refusal.Code, refusal.Message));
    }

    private StoreError Check(Command change, bool isStrict, int learnersMax)
    {
        var state = StoreState.Create(0xc1, _members);
        return StoreMachine.CheckChange(state, change, new ChangeConditions(
            isStrict, learnersMax, 1, [.. _members.Select(member => (member.Id, _connected.GetValueOrDefault(member.Id)))],
            new RaftStatus(Role.Leader, 1, 1, 100, 100, 1, 100, state.Configuration, _followers), _requestedAt));
    }
}
