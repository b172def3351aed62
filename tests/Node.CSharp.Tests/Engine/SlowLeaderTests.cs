using Kv.Node.Engine.Replication;
using Xunit;

namespace Kv.Node.Tests.Engine;

public sealed class SlowLeaderTests
{
    private const int ElectionTicks = 10;

    private readonly SlowLeader _leader = new(ElectionTicks);

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 0)]
    [InlineData(3, ElectionTicks)]
    [InlineData(50, ElectionTicks)]
    public void A_late_message_adds_one_election_timeout(int lateTicks, int added)
    {
        HearAfter(lateTicks);

        Assert.Equal(added, SkippedOf(100));
    }

    [Fact]
    public void Punctual_heartbeats_restore_the_timeout_after_sixty_timeouts()
    {
        HearAfter(3);
        for (var i = 0; i < 60 * ElectionTicks; i++)
        {
            Assert.Equal(0, SkippedOf(1));
            _leader.Heard();
        }

        Assert.Equal(0, SkippedOf(100));
    }

    [Fact]
    public void A_closed_connection_ends_the_extra_wait()
    {
        HearAfter(3);
        Assert.Equal(3, SkippedOf(5));

        _leader.Forget();

        Assert.Equal(0, SkippedOf(100));
    }

    private void HearAfter(int ticks)
    {
        SkippedOf(ticks);
        _leader.Heard();
    }

    private int SkippedOf(int ticks) => Enumerable.Range(0, ticks).Count(_ => !_leader.Tick());
}
