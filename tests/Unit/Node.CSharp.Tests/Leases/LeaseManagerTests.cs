// Tests lease times with complete engines: expiry, renewal and leader changes.
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Engine;
using Kv.Node.Protocol;
using Xunit;

namespace Kv.Node.Tests.Leases;

public sealed class LeaseManagerTests
{
    [Theory]
    [InlineData(2)]
    [InlineData(60)]
    public async Task Neither_an_expiry_nor_a_checkpoint_hits_a_new_lease_with_the_same_id(long oldTtl)
    {
        await using var cluster = new EngineCluster(1);
        var engine = await cluster.LeaderAsync();
        await engine.GrantAsync(1, oldTtl);
        cluster.Threads[0].HangLog();
        engine.Store.PostAsLeader(Command.NewLeaseRevoke(1), engine.Leadership.Term);
        engine.Store.PostAsLeader(Command.NewLeaseGrant(1, 600), engine.Leadership.Term);
        for (var i = 0; i < 50; i++)
        {
            await cluster.PassAsync(TimeSpan.FromMilliseconds(100));
        }

        var checkpoint = engine.Leases.StoreAllAsync(default);
        cluster.Threads[0].ResumeLog();
        await checkpoint;
        await engine.PutAsync("k", 1);
        Assert.Equal((600, 0), (engine.Store.State.FindLease(1).Ttl, engine.Store.State.FindLease(1).RemainingTtl));
    }

    [Fact]
    public async Task A_lease_does_not_end_before_its_time_and_does_soon_after()
    {
        await using var cluster = new EngineCluster(1);
        var engine = await cluster.LeaderAsync();
        await engine.GrantAsync(1, 10);
        await engine.PutAsync("k", 1);

        // In longer steps, the engine may miss heartbeats, and then postpones expiry.
        for (var i = 0; i < 99; i++)
        {
            await cluster.PassAsync(TimeSpan.FromMilliseconds(100));
        }

        await engine.PutAsync("other");
        Assert.NotNull(engine.Store.State.FindLease(1));
        Assert.Equal(0, await engine.LeftAsync(1));

        await cluster.PassAsync(TimeSpan.FromMilliseconds(100));
        await cluster.PassAsync(TimeSpan.FromMilliseconds(100));
        await Eventually.Holds(() => engine.Store.State.FindLease(1) is null, "the lease ends");
        Assert.Equal(1, engine.Store.State.KeyCount);
        Assert.Equal(-1, await engine.LeftAsync(1));
        Assert.Equal(0, await engine.RenewAsync(1));
    }

    [Fact]
    public async Task A_lease_whose_revocation_timed_out_is_not_renewed()
    {
        await using var cluster = new EngineCluster(1);
        var engine = await cluster.LeaderAsync();
        await engine.GrantAsync(1, 2);
        cluster.Threads[0].HangLog();
        await cluster.PassUntilAsync(() => engine.Raft.State.Status.LastIndex > engine.Store.State.AppliedIndex);

        var renewals = new List<Task<long[]?>>();
        for (var i = 0; i < 100; i++)
        {
            renewals.Add(engine.Leases.RenewHereAsync([1], default));
            await cluster.PassAsync(TimeSpan.FromMilliseconds(100));
        }

        Assert.StartsWith("writing the log to disk has made no progress", engine.Health.DescribeStall(), StringComparison.Ordinal);
        cluster.Threads[0].ResumeLog();
        await cluster.PassUntilAsync(() => engine.Store.State.LeaseCount == 0 && engine.Health.DescribeStall() is null);
        Assert.All(await Task.WhenAll(renewals), granted => Assert.True(granted is null or [0]));
    }

    [Fact]
    public async Task A_leader_whose_log_hangs_renews_leases_unless_they_may_have_ended()
    {
        await using var cluster = new EngineCluster(3);
        var (leader, follower) = await WithLeaseAsync(cluster, ttl: 10);
        cluster.Threads[cluster.IndexOf(leader)].HangLog();

        await follower.PutAsync("k");
        Assert.Equal(10, await leader.RenewAsync(1).WaitAsync(Eventually.TimeLimit));

        await follower.Store.ProposeOwnAsync(Command.NewLeaseRevoke(1), default);
        var renewal = leader.RenewAsync(1);
        await follower.Store.ReadAsync(default);
        cluster.Threads[cluster.IndexOf(leader)].ResumeLog();
        Assert.Equal(0, await renewal);
    }

    [Fact]
    [Trait("Tier", "extended")]
    public async Task A_leader_that_cannot_renew_a_lease_does_not_expire_it()
    {
        await using var cluster = new EngineCluster(3);
        var (leader, follower) = await WithLeaseAsync(cluster, ttl: 2);
        await cluster.PassAsync(TimeSpan.FromMilliseconds(1_900));
        cluster.Threads[cluster.IndexOf(leader)].HangLog();
        await follower.GrantAsync(2, 10);

        // The second renewal waits at the follower until the first has completed.
        Task<long>[] renewals = [follower.Leases.RenewAsync(2, default), follower.Leases.RenewAsync(1, default)];
        await cluster.PassAsync(TimeSpan.FromMilliseconds(200));
        cluster.Threads[cluster.IndexOf(leader)].ResumeLog();

        Assert.Equal((10, 2), (await renewals[0], await renewals[1]));
    }

    [Fact]
    public async Task A_flood_of_ends_takes_few_log_entries_and_a_revision_each()
    {
        const int Count = 3_000;
        await using var cluster = new EngineCluster(1);
        var engine = await cluster.LeaderAsync();
        await Task.WhenAll(Enumerable.Range(1, Count).Select(async id =>
        {
            await engine.GrantAsync(id, 10);
            await engine.PutAsync($"k{id}", id);
        }));
        var (index, revision) = (engine.Store.State.AppliedIndex, engine.Store.State.Revision);

        cluster.Clock.Advance(TimeSpan.FromSeconds(11));
        await cluster.PassUntilAsync(() => engine.Store.State.LeaseCount == 0);

        Assert.Equal(0, engine.Store.State.KeyCount);
        Assert.Equal(revision + Count, engine.Store.State.Revision);
        Assert.InRange(engine.Store.State.AppliedIndex - index, 1UL, 20UL);
    }

    [Fact]
    public async Task A_lease_with_many_keys_does_not_take_others_into_its_entry()
    {
        await using var cluster = new EngineCluster(1);
        var engine = await cluster.LeaderAsync();
        await engine.GrantAsync(1, 10);
        await engine.GrantAsync(2, 10);
        await Task.WhenAll(Enumerable.Range(0, 2_100).Select(i => engine.PutAsync($"k{i:d4}", 1)));
        await engine.PutAsync("last", 2);
        var index = engine.Store.State.AppliedIndex;

        cluster.Clock.Advance(TimeSpan.FromSeconds(11));
        await cluster.PassUntilAsync(() => engine.Store.State.LeaseCount == 0);
        Assert.Equal(index + 2, engine.Store.State.AppliedIndex);
        Assert.Equal(0, engine.Store.State.KeyCount);
    }

    [Fact]
    public async Task Renewals_that_race_with_the_end_are_honoured_or_denied_never_both()
    {
        const int Count = 400;
        await using var cluster = new EngineCluster(1);
        var engine = await cluster.LeaderAsync();
        await Task.WhenAll(Enumerable.Range(1, Count).Select(id => engine.GrantAsync(id, 10)));
        await cluster.PassAsync(TimeSpan.FromMilliseconds(9_900));

        var passing = Task.Run(() => cluster.Clock.Advance(TimeSpan.FromMilliseconds(300)));
        var answers = await Task.WhenAll(Enumerable.Range(1, Count).Select(async id =>
        {
            await Task.Yield();
            return (Id: id, Ttl: await engine.RenewAsync(id), IsThere: engine.Store.State.FindLease(id) is not null);
        }));
        await passing;

        Assert.All(answers, answer => Assert.Equal(answer.Ttl > 0, answer.IsThere));
        Assert.All(answers, answer => Assert.True(answer.Ttl is 0 or 10));
        await cluster.PassAsync(TimeSpan.FromSeconds(9));
        await engine.PutAsync("now");
        Assert.Equal(
            answers.Where(answer => answer.Ttl > 0).Select(answer => (long)answer.Id).Order(),
            engine.Store.State.Leases.Select(lease => lease.Id).Order());
    }

    [Fact]
    [Trait("Tier", "extended")]
    public async Task What_a_long_lease_has_left_survives_a_crash_and_a_renewal_takes_that_back()
    {
        await using var cluster = new EngineCluster(1);
        var engine = await cluster.LeaderAsync();
        await engine.GrantAsync(1, 1_000);
        await engine.GrantAsync(2, 200);
        Assert.Equal(0, engine.Store.State.FindLease(1).RemainingTtl);
        await cluster.PassUntilAsync(() => engine.Store.State.FindLease(1)?.RemainingTtl > 0);
        Assert.InRange(engine.Store.State.FindLease(1).RemainingTtl, 699, 700);

        engine = await RestartAsync(cluster);
        // The new leader adds an election timeout, rounded to seconds.
        Assert.InRange(await engine.LeftAsync(1), 698, 701);

        Assert.Equal(1_000, await engine.RenewAsync(1));
        Assert.Equal(0, engine.Store.State.FindLease(1).RemainingTtl);
        engine = await RestartAsync(cluster);
        Assert.InRange(await engine.LeftAsync(1), 998, 1_000);
    }

    [Fact]
    public async Task An_orderly_stop_stores_what_leases_have_left()
    {
        await using var cluster = new EngineCluster(1);
        var engine = await cluster.LeaderAsync();
        await engine.GrantAsync(1, 60);
        await engine.GrantAsync(2, 60);
        await cluster.PassAsync(TimeSpan.FromSeconds(20));
        await engine.RenewAsync(2);

        await engine.Transfer.HandOverAsync();
        Assert.Equal(40, engine.Store.State.FindLease(1).RemainingTtl);
        Assert.Equal(0, engine.Store.State.FindLease(2).RemainingTtl);
        engine = await RestartAsync(cluster);
        Assert.InRange(await engine.LeftAsync(1), 38, 41);
        Assert.InRange(await engine.LeftAsync(2), 58, 60);
    }

    [Fact]
    public async Task A_new_leader_ends_leases_no_earlier_than_promised_and_finishes_what_was_begun()
    {
        const int Count = 1_500;
        await using var cluster = new EngineCluster(3);
        var first = await cluster.LeaderAsync();
        await Task.WhenAll(Enumerable.Range(1, Count).Select(id => first.GrantAsync(id, 10)));
        await first.GrantAsync(9_999, 100);
        await cluster.PassAsync(TimeSpan.FromMilliseconds(9_900));

        // The leader is disconnected while it revokes the leases.
        cluster.Clock.Advance(TimeSpan.FromMilliseconds(200));
        cluster.Cut.Add(first.Context.MemberId);
        var second = await cluster.LeaderAsync();
        Assert.NotEqual(first.Context.MemberId, second.Context.MemberId);
        var left = second.Store.State.LeaseCount;
        await cluster.PassUntilAsync(() => second.Store.State.LeaseCount == 1);
        Assert.InRange(left, 1, Count + 1);
        Assert.Equal(100, await second.RenewAsync(9_999));

        // After reconnecting, the former leader learns about the new one, and its own uncommitted changes are discarded.
        cluster.Cut.Clear();
        await cluster.PassUntilAsync(() => first.Store.State.AppliedIndex >= second.Store.State.AppliedIndex);
        Assert.Equal(second.Store.State.StateHash(), await HashAtAsync(cluster, first, second));
        Assert.NotNull(first.Store.State.FindLease(9_999));
    }

    [Fact]
    public async Task A_deposed_leader_neither_renews_nor_ends_a_lease()
    {
        await using var cluster = new EngineCluster(3);
        var first = await cluster.LeaderAsync();
        await first.GrantAsync(1, 10);
        var term = first.Leadership.Term;
        cluster.Cut.Add(first.Context.MemberId);

        // The member still considers itself the leader, but no quorum confirms it.
        var renewal = first.Leases.RenewHereAsync([1], default);
        var verdict = first.Store.ProposeAsLeaderAsync(Command.NewLeaseExpire([1]), term).AsTask();
        var second = await cluster.LeaderAsync();
        Assert.Equal(10, await second.RenewAsync(1));
        cluster.Cut.Clear();
        await cluster.PassUntilAsync(() => renewal.IsCompleted && verdict.IsCompleted);

        Assert.Null(await renewal);
        await Assert.ThrowsAsync<EtcdException>(() => verdict);
        Assert.NotNull(second.Store.State.FindLease(1));
        var late = await Assert.ThrowsAsync<EtcdException>(
            async () => await first.Store.ProposeAsLeaderAsync(Command.NewLeaseExpire([1]), term));
        Assert.Equal(EtcdErrors.LeaderChanged.Message, late.Message);
    }

    [Fact]
    public async Task A_hand_over_keeps_what_leases_have_left_and_those_renewed_meanwhile_whole()
    {
        await using var cluster = new EngineCluster(3);
        var first = await cluster.LeaderAsync();
        await first.GrantAsync(1, 60);
        await first.GrantAsync(2, 60);
        await cluster.PassAsync(TimeSpan.FromSeconds(20));
        await first.Leases.StoreAllAsync(default);
        Assert.Equal(60, await first.RenewAsync(2));

        var handing = first.Transfer.HandOverAsync();
        await cluster.PassUntilAsync(() => handing.IsCompleted);
        var second = await cluster.LeaderAsync();
        Assert.NotEqual(first.Context.MemberId, second.Context.MemberId);
        Assert.InRange(await second.LeftAsync(1), 36, 41);
        Assert.InRange(await second.LeftAsync(2), 55, 60);
        Assert.Null(await first.Leases.TimeToLiveHereAsync(1, default));
    }

    [Fact]
    public async Task A_hand_over_without_a_quorum_does_not_wait_for_what_leases_have_left()
    {
        await using var cluster = new EngineCluster(3);
        var leader = await cluster.LeaderAsync();
        await leader.GrantAsync(1, 60);
        await cluster.PassAsync(TimeSpan.FromSeconds(2));
        cluster.Cut.Add(leader.Context.MemberId);

        var handing = leader.Transfer.HandOverAsync();
        await cluster.PassAsync(TimeSpan.FromSeconds(4));

        await Eventually.Holds(() => handing.IsCompleted, "the hand-over ends");
    }

    [Fact]
    public async Task A_follower_that_waits_for_a_leader_which_is_gone_asks_the_next_one()
    {
        await using var cluster = new EngineCluster(3);
        var leader = await cluster.LeaderAsync();
        await leader.GrantAsync(1, 60);
        var follower = cluster.Engines.First(engine => engine != leader)!;
        cluster.Cut.Add(leader.Context.MemberId);

        var renewal = follower.Leases.RenewAsync(1, default);
        await cluster.PassUntilAsync(() => renewal.IsCompleted);

        Assert.Equal(60, await renewal);
    }

    [Fact]
    public async Task Leases_are_listed_in_the_order_of_their_end_by_the_leader()
    {
        await using var cluster = new EngineCluster(1);
        var engine = await cluster.LeaderAsync();
        await engine.GrantAsync(1, 100);
        await engine.GrantAsync(2, 10);
        await engine.GrantAsync(3, 50);

        Assert.Equal([2L, 3, 1], engine.Leases.List());
    }

    [Fact]
    public async Task A_revoked_lease_leaves_no_timer_behind()
    {
        await using var cluster = new EngineCluster(1);
        var engine = await cluster.LeaderAsync();
        await engine.GrantAsync(1, 1_000);
        Assert.Equal(StoreError.None, (await engine.Store.ProposeOwnAsync(Command.NewLeaseRevoke(1), default)).Error);
        await engine.GrantAsync(1, 10);

        Assert.Equal([1L], engine.Leases.List());
        Assert.Equal(9, await LeftSoonAsync(cluster, engine));
        cluster.Clock.Advance(TimeSpan.FromSeconds(10));
        await cluster.PassUntilAsync(() => engine.Store.State.LeaseCount == 0);
        Assert.Empty(engine.Leases.List());
    }

    /// <summary>Grants lease 1 once all members have caught up.</summary>
    private static async Task<(NodeEngine Leader, NodeEngine Follower)> WithLeaseAsync(EngineCluster cluster, long ttl)
    {
        var leader = await cluster.LeaderAsync();
        await cluster.PassUntilAsync(() => cluster.Engines.All(engine => engine!.Store.State.AppliedTerm == leader.Leadership.Term));
        await leader.GrantAsync(1, ttl);
        return (leader, cluster.Engines.First(engine => engine != leader)!);
    }

    private static async Task<long> LeftSoonAsync(EngineCluster cluster, NodeEngine engine)
    {
        cluster.Clock.Advance(TimeSpan.FromMilliseconds(100));
        return await engine.LeftAsync(1);
    }

    private static async Task<NodeEngine> RestartAsync(EngineCluster cluster)
    {
        await cluster.StopAsync(0);
        cluster.Start(0);
        return await cluster.LeaderAsync();
    }

    /// <summary>Returns the hash of one engine's state when it has reached the revision of the other.</summary>
    private static async Task<ulong> HashAtAsync(EngineCluster cluster, NodeEngine one, NodeEngine other)
    {
        await cluster.PassUntilAsync(() => one.Store.State.AppliedIndex == other.Store.State.AppliedIndex);
        return one.Store.State.StateHash();
    }
}
