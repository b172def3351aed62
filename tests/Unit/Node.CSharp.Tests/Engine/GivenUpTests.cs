// A write must never be applied if its caller gives up before a leader has appended it.
using System.Collections.Concurrent;
using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Core.Raft;
using Kv.Node.Engine;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;
using Kv.Node.Tests.Leases;
using Xunit;

namespace Kv.Node.Tests.Engine;

public sealed class GivenUpTests
{
    private static readonly byte[] Key = "k"u8.ToArray();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_write_that_waited_for_a_leader_is_forgotten_with_its_caller(bool isLeader)
    {
        await using var cluster = new EngineCluster(3);
        var leader = await cluster.LeaderAsync();
        var alone = isLeader ? leader : cluster.Engines.First(engine => engine != leader)!;
        CutAll(cluster);
        await cluster.PassUntilAsync(() => alone.Leadership.Leader == 0);

        using var gone = new CancellationTokenSource();
        var hasty = Put(alone, new CallToken(default).Within(TimeSpan.FromSeconds(1), cluster.Clock));
        var leaving = Put(alone, gone.Token);
        var patient = Put(alone, default);
        gone.Cancel();
        await cluster.PassAsync(TimeSpan.FromSeconds(2));
        Assert.Equal(EtcdErrors.TimeoutDueToLeaderFail.Message, (await Assert.ThrowsAsync<EtcdException>(() => hasty)).Message);
        Assert.Equal(EtcdErrors.RequestCanceled.Message, (await Assert.ThrowsAsync<EtcdException>(() => leaving)).Message);

        cluster.Cut.Clear();
        await cluster.PassUntilAsync(() => patient.IsCompleted);
        Assert.Equal(StoreError.None, (await patient).Error);
        var (_, reply) = alone.Store.State.Range(new RangeRequest(Key, default));
        Assert.Equal(1, Assert.Single(reply.Rows).Version);
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(30, 2)]
    public async Task A_write_on_its_way_to_the_leader_is_taken_only_while_its_caller_waits(int timeLimit, long version)
    {
        await using var cluster = new EngineCluster(3);
        var leader = await cluster.LeaderAsync();
        var follower = cluster.Engines.First(engine => engine != leader)!;
        await cluster.PassUntilAsync(() => follower.Leadership.Leader == leader.Context.MemberId);

        var messages = new ConcurrentQueue<Message>();
        cluster.HeldUp = messages;
        _ = Put(follower, new CallToken(default).Within(TimeSpan.FromSeconds(timeLimit), cluster.Clock));
        await Eventually.Holds(() => messages.Any(message => message.Body.IsPropose), "the follower passes the proposal on");
        cluster.HeldUp = null;
        await cluster.PassAsync(TimeSpan.FromSeconds(1));
        cluster.Deliver(messages.First(message => message.Body.IsPropose));

        await cluster.PassUntilAsync(() => leader.Leadership.Leader != 0);
        Assert.Equal(StoreError.None, (await Put(leader, default)).Error);
        var (_, reply) = leader.Store.State.Range(new RangeRequest(Key, default));
        Assert.Equal(version, Assert.Single(reply.Rows).Version);
    }

    [Fact]
    public async Task Some_member_leads_until_an_election_timeout_has_passed_without_one()
    {
        await using var cluster = new EngineCluster(3);
        var leader = await cluster.LeaderAsync();
        var follower = cluster.Engines.First(engine => engine != leader)!;
        await cluster.PassUntilAsync(() => follower.Leadership.Leader == leader.Context.MemberId);
        CutAll(cluster);
        follower.PeerHandler.Unreachable(leader.Context.MemberId);

        // The member looks for another leader long before the election timeout of one second.
        var lost = TimeSpan.Zero;
        var noLeader = TimeSpan.Zero;
        for (var passed = TimeSpan.Zero; noLeader == TimeSpan.Zero; passed += TimeSpan.FromMilliseconds(100))
        {
            lost = lost == TimeSpan.Zero && follower.Leadership.Leader == 0 ? passed : lost;
            noLeader = follower.Leadership.IsKnown ? TimeSpan.Zero : passed;
            await cluster.PassAsync(TimeSpan.FromMilliseconds(100));
        }

        Assert.True(noLeader >= TimeSpan.FromSeconds(1) && lost <= noLeader, $"{lost}, {noLeader}");
    }

    [Fact]
    public async Task A_leader_that_is_lost_right_after_its_first_message_counts_for_an_election_timeout_too()
    {
        await using var cluster = new EngineCluster(3);
        var follower = cluster.Engines[2]!;
        cluster.Cut.Add(follower.Context.MemberId);
        var leader = await cluster.LeaderAsync();
        Assert.False(follower.Leadership.IsKnown);

        var messages = new ConcurrentQueue<Message>();
        cluster.HeldUp = messages;
        cluster.Cut.Clear();
        bool IsFirst(Message message) => message.From == leader.Context.MemberId && message.To == follower.Context.MemberId;
        cluster.Clock.Advance(TimeSpan.FromMilliseconds(100));
        await Eventually.Holds(() => messages.Any(IsFirst), "the leader sends a heartbeat");

        // The connection is lost immediately after the message.
        CutAll(cluster);
        cluster.Deliver(messages.First(IsFirst));
        await Eventually.Holds(() => follower.Leadership.Leader == leader.Context.MemberId, "the follower knows the leader");
        follower.PeerHandler.Unreachable(leader.Context.MemberId);
        await cluster.PassUntilAsync(() => follower.Leadership.Leader == 0);
        Assert.True(follower.Leadership.IsKnown);
        await cluster.PassUntilAsync(() => !follower.Leadership.IsKnown);
    }

    /// <summary>Disconnects all members, so that there is no leader.</summary>
    private static void CutAll(EngineCluster cluster) => cluster.Cut.UnionWith(cluster.Engines.Select(engine => engine!.Context.MemberId));

    private static Task<Outcome> Put(NodeEngine engine, CallToken token) =>
        engine.Store.ProposeAsync(Command.NewPut(new PutRequest(Key, new byte[1], 0)), Caller.Nobody, token).AsTask();
}
