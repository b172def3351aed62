using Kv.Node.Engine;
using Kv.Node.Tests.Leases;
using Xunit;

namespace Kv.Node.Tests.Engine;

public sealed class HeartbeatWatchTests
{
    [Fact]
    public void Only_heartbeats_of_the_leader_past_twice_the_interval_are_late()
    {
        var clock = new ManualClock();
        var watch = new HeartbeatWatch(clock, TimeSpan.FromMilliseconds(100));
        Beat(5_000, isLeader: false);
        Beat(5_000, isLeader: true);
        Beat(200, isLeader: true);
        Assert.Equal(0, watch.Late);

        Beat(201, isLeader: true);
        Beat(900, isLeader: true);
        Beat(900, isLeader: false);
        Assert.Equal(2, watch.Late);

        void Beat(int afterMs, bool isLeader)
        {
            clock.Advance(TimeSpan.FromMilliseconds(afterMs));
            watch.Beat(isLeader, isLeader);
        }
    }

    [Fact]
    public void A_process_is_known_to_have_been_stopped_until_it_has_caught_up()
    {
        var clock = new ManualClock();
        clock.Advance(TimeSpan.FromHours(1));
        var watch = new HeartbeatWatch(clock, TimeSpan.FromMilliseconds(100));
        watch.Begin();
        clock.Advance(TimeSpan.FromMilliseconds(150));
        Assert.Equal(TimeSpan.Zero, watch.SuspendedFor);

        // Both before and after the first heartbeat.
        clock.Advance(TimeSpan.FromSeconds(3));
        Assert.Equal(3.15, watch.SuspendedFor.TotalSeconds);
        watch.Beat(isLeader: false, isLed: false);
        Assert.Equal(3.15, watch.SuspendedFor.TotalSeconds);

        // A busy machine reads the messages of that time slowly, and may be late again.
        clock.Advance(TimeSpan.FromMilliseconds(900));
        watch.Beat(isLeader: false, isLed: false);
        Assert.Equal(4.05, watch.SuspendedFor.TotalSeconds);
        Assert.Equal(4.05, watch.SuspendedSince(0).TotalSeconds);
        Assert.Equal(4.05, watch.SuspendedSince(clock.GetTimestamp() - (clock.TimestampFrequency / 2)).TotalSeconds);
        Assert.Equal(TimeSpan.Zero, watch.SuspendedSince(clock.GetTimestamp()));
        for (var i = 0; i < 10; i++)
        {
            clock.Advance(TimeSpan.FromMilliseconds(100));
            watch.Beat(isLeader: false, isLed: false);
        }

        Assert.Equal(TimeSpan.Zero, watch.SuspendedFor);
    }

    [Fact]
    public void The_time_without_a_leader_begins_when_it_was_last_heard()
    {
        var clock = new ManualClock();
        clock.Advance(TimeSpan.FromHours(1));
        var watch = new HeartbeatWatch(clock, TimeSpan.FromMilliseconds(100));
        watch.Beat(isLeader: false, isLed: false);
        Assert.Equal(TimeSpan.MaxValue, watch.SinceLeader);

        watch.Beat(isLeader: false, isLed: true);
        clock.Advance(TimeSpan.FromSeconds(1));
        watch.Beat(isLeader: false, isLed: false);
        Assert.Equal(TimeSpan.FromSeconds(1), watch.SinceLeader);
    }
}
