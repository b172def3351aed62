// Tests forwarded membership changes: the leader responds, errors keep etcd's code and message, and a removed member is notified.
using System.Net;
using Grpc.Core;
using Kv.Core.Apply;
using Kv.Node.Engine;
using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Requests;
using Kv.Node.Peers;
using Kv.Node.Protocol;
using Xunit;

namespace Kv.Node.Tests.Peers;

public sealed class MembershipEndpointsTests
{
    [Fact]
    public async Task A_change_reaches_the_leader_with_everything_in_it()
    {
        await using var leader = await TestMember.StartAsync(2);
        MembershipRequest? seen = null;
        leader.ChangeMembership = request =>
        {
            seen = request;
            return new MembershipResult([new Member(5, "", ["http://a:1"], [], true)], 5);
        };
        using var client = TestMember.Client();

        var result = (await client.AskAsync(
            leader.Address, PeerCatalog.ChangeMembership, MembershipRequestDocument.Of(MembershipRequest.Add(["http://a:1"], isLearner: true)), default)).Value?.ToResult();

        Assert.Equal((MembershipAction.Add, 0UL, true), (seen!.Action, seen.Id, seen.IsLearner));
        Assert.Equal(["http://a:1"], seen.PeerUrls);
        Assert.Equal(5UL, result?.AddedId);
        Assert.Equal((5UL, true), (result!.Members[0].Id, result.Members[0].IsLearner));
    }

    [Fact]
    public async Task A_lost_answer_is_claimed_with_what_identifies_the_retry()
    {
        await using var member = await TestMember.StartAsync(2);
        MembershipRequest? seen = null;
        member.ClaimChange = request =>
        {
            seen = request;
            return request.User == "root" ? new MembershipResult([], 5) : null;
        };
        using var client = TestMember.Client();
        var retry = MembershipRequest.Add(["http://a:1"], isLearner: true) with { User = "root" };

        Assert.Equal(5UL, ((await client.AskAsync(member.Address, PeerCatalog.ClaimChange, MembershipRequestDocument.Of(retry), default)).Value?.ToResult())?.AddedId);
        Assert.Equal((MembershipAction.Add, "http://a:1", true), (seen!.Action, Assert.Single(seen.PeerUrls), seen.IsLearner));
        Assert.Equal(PeerOutcome.Declined, (await client.AskAsync(member.Address, PeerCatalog.ClaimChange, MembershipRequestDocument.Of(retry with { User = "" }), default)).Outcome);
    }

    [Fact]
    public async Task A_member_tells_how_large_its_store_is_and_may_become()
    {
        await using var member = await TestMember.StartAsync(2);
        using var client = TestMember.Client();

        var capacity = await client.AskAsync(member.Address, PeerCatalog.Capacity, NoQuery.Value, default);
        Assert.Equal(member.Capacity, capacity.Value);
    }

    [Fact]
    public async Task Only_members_learn_the_position_which_contains_a_key()
    {
        await using var member = await TestMember.StartAsync(2);
        using var client = TestMember.Client();
        using var stranger = TestMember.Client(cluster: 0xc2);

        var position = (await client.AskAsync(member.Address, PeerCatalog.Position, NoQuery.Value, default)).Value;

        Assert.Equal((7UL, 2UL, 5L, 1_024), (position!.Index, position.Term, position.Received!.Revision, position.Received.LengthMin));
        Assert.Equal([0, 255], position.Received.LastKey);
        Assert.Equal(PeerOutcome.Unreachable, (await stranger.AskAsync(member.Address, PeerCatalog.Position, NoQuery.Value, default)).Outcome);
    }

    [Fact]
    public async Task A_refusal_keeps_its_code_and_text()
    {
        await using var leader = await TestMember.StartAsync(2);
        leader.ChangeMembership = _ => throw EtcdErrors.MemberNotEnoughStarted;
        using var client = TestMember.Client();

        var refusal = await Assert.ThrowsAsync<EtcdException>(async () => (await client.AskAsync(
            leader.Address, PeerCatalog.ChangeMembership, MembershipRequestDocument.Of(MembershipRequest.Remove(7)), default)).Value?.ToResult());

        Assert.Equal(
            (StatusCode.Unknown, EtcdErrors.MemberNotEnoughStarted.Message), (refusal.Code, refusal.Message));
    }

    [Fact]
    public async Task Whoever_does_not_lead_or_answer_changes_nothing()
    {
        await using var follower = await TestMember.StartAsync(2);
        using var client = TestMember.Client();

        Assert.Equal(PeerOutcome.Declined, (await client.AskAsync(
            follower.Address, PeerCatalog.ChangeMembership, MembershipRequestDocument.Of(MembershipRequest.Remove(7)), default)).Outcome);
        Assert.Equal(PeerOutcome.Unreachable, (await client.AskAsync(
            new PeerAddress(3, [TestMember.DeadUrl()]), PeerCatalog.ChangeMembership, MembershipRequestDocument.Of(MembershipRequest.Remove(7)), default)).Outcome);
    }

    [Fact]
    public async Task An_unknown_request_is_reported_as_unsupported()
    {
        await using var member = await TestMember.StartAsync(2);
        using var client = TestMember.Client();

        var reply = await client.AskAsync(member.Address, new PeerRequest<NoQuery, string>(HttpMethod.Get, "/members/new", null), NoQuery.Value, default);

        Assert.Equal(PeerOutcome.Unsupported, reply.Outcome);
    }

    [Fact]
    public void Every_request_has_its_own_path_and_serializable_types()
    {
        Assert.Distinct(PeerCatalog.All.Select(request => request.Path));
        Assert.All(PeerCatalog.All, request => Assert.Equal(
            request.GetType().GenericTypeArguments, new[] { request.QueryType?.Type ?? typeof(NoQuery), request.AnswerType.Type }));
    }

    [Fact]
    public async Task Joins_require_a_peer_certificate()
    {
        await using var member = await TestMember.StartAsync(2);
        using var client = TestMember.Client(id: 0, cluster: 0);

        string[] reasons =
        [
            (await client.AskAsync(member.Address, PeerCatalog.HostStatus, NoQuery.Value, default)).Reason,
            (await client.AskAsync(member.Address, PeerCatalog.Join, new(1, 2, "new", ["https://127.0.0.1:1"]), default)).Reason,
            (await client.AskAsync(member.Address, PeerCatalog.Init, new(1, "hash"), default)).Reason,
        ];

        Assert.All(reasons, reason => Assert.Equal("joins require peer certificates", reason));
    }

    [Fact]
    public async Task Strangers_change_nothing()
    {
        await using var leader = await TestMember.StartAsync(2);
        leader.ChangeMembership = _ => throw new InvalidOperationException("must not be called");
        using var stranger = TestMember.Client(cluster: 0xc2);

        Assert.Equal(PeerOutcome.Unreachable, (await stranger.AskAsync(
            leader.Address, PeerCatalog.ChangeMembership, MembershipRequestDocument.Of(MembershipRequest.Remove(7)), default)).Outcome);
    }

    [Fact]
    public async Task A_removed_member_hears_of_it_and_streams_have_an_age()
    {
        await using var removed = await TestMember.StartAsync(1);
        await using var other = await TestMember.StartAsync(2);
        removed.Transport.SetPeers([other.Address]);
        await Eventually.Holds(() => removed.Transport.ConnectedFor(2) is not null, "connected");
        Assert.Null(removed.Transport.ConnectedFor(3));
        Assert.Empty(removed.Handler.RemovalReports);

        other.IsRemoved = id => id == 1;

        await Eventually.Holds(
            () => removed.Handler.RemovalReports.Contains(2UL) && removed.Transport.ConnectedFor(2) is null, "told");
    }
}
