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
}
