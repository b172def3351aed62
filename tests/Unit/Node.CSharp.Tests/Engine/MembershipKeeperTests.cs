using Kv.Node.Engine.Membership;
using Kv.Node.Protocol;
using Kv.Node.Tests.Leases;
using Xunit;

namespace Kv.Node.Tests.Engine;

public sealed class MembershipKeeperTests
{
    [Fact]
    public async Task The_last_voter_is_refused_its_own_removal_at_once_even_without_strict_checks()
    {
        await using var cluster = new EngineCluster(1, options => options with { StrictReconfigCheck = false });
        var leader = await cluster.LeaderAsync();

        var removal = leader.Membership.ChangeAsync(MembershipRequest.Remove(leader.Context.MemberId), default).AsTask();

        await Eventually.Holds(() => removal.IsCompleted, "the removal ends");
        Assert.Equal(
            EtcdErrors.MemberNotEnoughStarted.Message, (await Assert.ThrowsAsync<EtcdException>(() => removal)).Message);
    }
}
