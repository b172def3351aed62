using Kv.Node.Tests.Leases;
using Xunit;

namespace Kv.Node.Tests.Engine;

public sealed class HandoverTests
{
    [Fact]
    public async Task A_leader_that_stops_does_not_hand_over_to_a_preferred_member_that_has_just_stopped()
    {
        await using var cluster = new EngineCluster(
            3, options => options with { LeaderPriority = options.Name == "n3" ? 0 : 1 });
        var leader = await cluster.LeaderAsync();
        var followers = cluster.Engines.Where(engine => engine != leader).ToArray();
        var (stopped, remaining) = (followers[0]!.Context.MemberId, followers[1]!.Context.MemberId);
        await cluster.PassUntilAsync(() => leader.Priorities.PriorityOf(stopped) == 1
            && leader.Raft.State.Status.Followers.All(follower => follower.IsRecentlyActive));

        cluster.Cut.Add(stopped);
        var handing = leader.Transfer.HandOverAsync();
        await cluster.PassUntilAsync(() => handing.IsCompleted);

        Assert.Equal(remaining, leader.Leadership.Leader);
    }

    [Fact]
    public async Task Priorities_wait_while_an_operator_moves_the_leadership()
    {
        await using var cluster = new EngineCluster(
            3, options => options with { LeaderPriority = options.Name == "n3" ? 0 : 1 });
        var (target, chosen) = (cluster.Engines[0]!.Context.MemberId, cluster.Engines[2]!);
        var choosing = (await cluster.LeaderAsync()).Transfer.MoveToAsync(chosen.Context.MemberId, default);
        await cluster.PassUntilAsync(() => choosing.IsCompleted && chosen.Leadership.IsHere);
        var (clock, term) = (chosen.Context.Clock, chosen.Leadership.Term);
        var since = clock.GetTimestamp();
        await cluster.PassUntilAsync(() => clock.GetElapsedTime(since) > TimeSpan.FromSeconds(15));

        // The other preferred member is stable by now. Without its target, the move lasts until its timeout.
        cluster.Cut.Add(target);
        var moving = chosen.Transfer.MoveToAsync(target, default);
        await cluster.PassUntilAsync(() => moving.IsCompleted || chosen.Leadership.Term != term);

        Assert.True(moving.IsFaulted, "a handover by priority began during the move");
        await cluster.PassUntilAsync(() => cluster.Engines[1]!.Leadership.IsHere);
    }
}
