using System.Collections.Concurrent;
using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Engine;
using Kv.Node.Engine.Membership;
using Kv.Node.Protocol;
using Kv.Node.Tests.Leases;
using Xunit;

namespace Kv.Node.Tests.Engine;

public sealed class UnansweredChangesTests
{
    private static readonly MembershipRequest Addition = MembershipRequest.Add(["http://a:1"], isLearner: true);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_retry_gets_the_lost_answer_once_wherever_it_is_made(bool atLeader)
    {
        await using var cluster = new EngineCluster(3, options => options with { StrictReconfigCheck = false });
        var leader = await cluster.LeaderAsync();
        var other = cluster.Engines.First(engine => engine != leader)!;
        await LoseAnswerAsync(cluster, leader, Addition);
        var added = leader.Store.State.Members.Single(member => member.IsLearner).Id;

        var retry = await EndAsync(cluster, atLeader ? leader : other, Addition);

        Assert.Equal((added, 4), (retry.AddedId, retry.Members.Count));
        await AssertRefusedAsync(EtcdErrors.PeerUrlExists, cluster, other, Addition);
        await AssertRefusedAsync(EtcdErrors.PeerUrlExists, cluster, leader, Addition);
    }

    [Fact]
    public async Task Another_user_or_another_change_is_no_retry()
    {
        await using var cluster = new EngineCluster(3, options => options with { StrictReconfigCheck = false });
        var leader = await cluster.LeaderAsync();
        await LoseAnswerAsync(cluster, leader, Addition);

        await AssertRefusedAsync(EtcdErrors.PeerUrlExists, cluster, leader, Addition with { User = "somebody" });
        await AssertRefusedAsync(EtcdErrors.PeerUrlExists, cluster, leader, Addition with { IsLearner = false });
        await EndAsync(cluster, leader, Addition);
    }

    [Fact]
    public async Task What_somebody_else_has_added_since_is_refused()
    {
        await using var cluster = new EngineCluster(3, options => options with { StrictReconfigCheck = false });
        var leader = await cluster.LeaderAsync();
        await LoseAnswerAsync(cluster, leader, Addition);
        await EndAsync(cluster, leader, MembershipRequest.Remove(leader.Store.State.Members.Single(member => member.IsLearner).Id));
        await EndAsync(cluster, leader, Addition with { User = "somebody" });

        await AssertRefusedAsync(EtcdErrors.PeerUrlExists, cluster, leader, Addition);
    }

    [Fact]
    public async Task A_removal_can_be_repeated_as_well()
    {
        await using var cluster = new EngineCluster(3, options => options with { StrictReconfigCheck = false });
        var leader = await cluster.LeaderAsync();
        var removal = MembershipRequest.Remove((await EndAsync(cluster, leader, Addition)).AddedId);
        await LoseAnswerAsync(cluster, leader, removal);

        Assert.Equal(3, (await EndAsync(cluster, leader, removal)).Members.Count);
        await AssertRefusedAsync(EtcdErrors.MemberNotFound, cluster, leader, removal);
    }

    /// <summary>Makes a change whose caller gives up after it was appended but before it is committed.</summary>
    private static async Task LoseAnswerAsync(EngineCluster cluster, NodeEngine leader, MembershipRequest change)
    {
        var members = leader.Store.State.Members;
        var heldUp = cluster.HeldUp = new ConcurrentQueue<Message>();
        using var caller = new CancellationTokenSource();
        var call = leader.Membership.ChangeAsync(change, caller.Token).AsTask();
        await Eventually.Holds(() => heldUp.Any(HasChange), "the change is appended");
        await caller.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call);
        cluster.HeldUp = null;
        foreach (var message in heldUp)
        {
            cluster.Deliver(message);
        }

        await cluster.PassUntilAsync(() => !ReferenceEquals(leader.Store.State.Members, members));
    }

    private static bool HasChange(Message message) =>
        message.Body is MessageBody.Append append && Array.Exists(append.Entries, entry => entry.Kind == EntryKind.Configuration);

    private static async Task<MembershipResult> EndAsync(EngineCluster cluster, NodeEngine engine, MembershipRequest change)
    {
        var call = engine.Membership.ChangeAsync(change, default).AsTask();
        await cluster.PassUntilAsync(() => call.IsCompleted);
        return await call;
    }

    private static async Task AssertRefusedAsync(EtcdException refusal, EngineCluster cluster, NodeEngine engine, MembershipRequest change) =>
        Assert.Equal(refusal.Message, (await Assert.ThrowsAsync<EtcdException>(() => EndAsync(cluster, engine, change))).Message);
}
