using Kv.Core.Apply;
using Kv.Core.Rules;

namespace Kv.Node.Engine.Clocks;

/// <summary>The clock for data that the members share. It shows this member's time of day, unless a majority
/// of the voters contradicts that time. Timestamps and timers are always this member's.
/// Thread-safe.</summary>
internal sealed class ClusterClock(ulong self, TimeProvider own, IPeerNetwork network, Func<StoreState> state)
    : TimeProvider
{
    public override long TimestampFrequency => own.TimestampFrequency;

    public override TimeZoneInfo LocalTimeZone => own.LocalTimeZone;

    /// <summary>Returns the time with which to date data. To delete data, use
    /// <see cref="GetConfirmedTime"/>.</summary>
    public override DateTimeOffset GetUtcNow()
    {
        var now = own.GetUtcNow();
        var (readings, voters) = Read(now);
        var clock = Array.Find(readings, reading => reading.Member == self);
        return now - TimeSpan.FromMilliseconds(ClockRules.ErrorMs(clock, readings, voters));
    }

    /// <summary>Returns the latest time that has passed for a majority of the voters; the year 1970 if too
    /// few clocks are known.</summary>
    public DateTimeOffset GetConfirmedTime()
    {
        var (readings, voters) = Read(own.GetUtcNow());
        return DateTimeOffset.FromUnixTimeMilliseconds(ClockRules.ConfirmedMs(readings, voters));
    }

    public ClockDifference[] FindDifferences()
    {
        var (readings, voters) = Read(own.GetUtcNow());
        return ClockRules.Differences(readings, voters);
    }

    public override long GetTimestamp() => own.GetTimestamp();

    public override ITimer CreateTimer(
        TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        own.CreateTimer(callback, state, dueTime, period);

    private (ClockReading[] Readings, int Voters) Read(DateTimeOffset now)
    {
        var (current, ownMs) = (state(), now.ToUnixTimeMilliseconds());
        var voters = current.Configuration.Voters;
        List<ClockReading> readings = [new(self, voters.Contains(self), ownMs, ownMs)];
        foreach (var member in current.Members)
        {
            if (member.Id != self && network.TimeOfDayOf(member.Id) is var (earliest, latest))
            {
                readings.Add(new(member.Id, voters.Contains(member.Id), earliest, latest));
            }
        }

        return ([.. readings], voters.Length);
    }
}
