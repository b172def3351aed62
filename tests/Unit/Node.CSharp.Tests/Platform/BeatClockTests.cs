using System.Collections.Concurrent;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Xunit;

namespace Kv.Node.Tests.Platform;

/// <summary>Tests periodic timers with their own threads.</summary>
public sealed class BeatClockTests
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(1);

    private readonly BeatClock _clock = new();

    [Fact]
    public void Beats_come_again_and_again_and_not_from_the_pool()
    {
        using var beats = new BlockingCollection<bool>();
        using var timer = _clock.CreateTimer(_ => beats.Add(Thread.CurrentThread.IsThreadPoolThread), null, Period, Period);

        Assert.Equal([false, false, false], beats.GetConsumingEnumerable().Take(3));
    }

    [Fact]
    public void Whoever_has_disposed_of_a_beat_sees_no_more_of_it()
    {
        using var began = new ManualResetEventSlim();
        var (running, beats) = (false, 0);
        var timer = _clock.CreateTimer(
            _ =>
            {
                running = true;
                beats++;
                began.Set();
                Thread.Yield();
                running = false;
            },
            null, TimeSpan.Zero, Period);
        began.Wait();

        timer.Dispose();

        Assert.False(running);
        Assert.False(timer.Change(TimeSpan.Zero, Period));
        var before = beats;
        using var later = new CountdownEvent(3);
        using var other = _clock.CreateTimer(_ => _ = later.IsSet || later.Signal(), null, Period, Period);
        later.Wait();
        Assert.Equal(before, beats);
    }

    [Fact]
    public void A_beat_may_dispose_of_itself()
    {
        using var done = new ManualResetEventSlim();
        ITimer? timer = null;
        using var known = new ManualResetEventSlim();
        timer = _clock.CreateTimer(
            _ =>
            {
                known.Wait();
                timer!.Dispose();
                done.Set();
            },
            null, TimeSpan.Zero, Period);
        known.Set();

        done.Wait();
    }

    [Fact]
    public async Task What_comes_once_comes_as_elsewhere()
    {
        var before = _clock.GetTimestamp();

        await Task.Delay(Period, _clock);

        Assert.True(_clock.GetElapsedTime(before) >= Period);
    }

    [Fact]
    public void A_beat_that_waits_for_ever_can_be_told_to_begin()
    {
        using var beats = new BlockingCollection<int>();
        using var timer = _clock.CreateTimer(_ => beats.Add(1), null, Timeout.InfiniteTimeSpan, Period);

        Assert.True(timer.Change(TimeSpan.Zero, Period));

        Assert.Equal(1, beats.Take());
    }
}
