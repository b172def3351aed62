using Kv.Core.Apply;
using Kv.Core.Rules;

namespace Kv.Node.Engine.Clocks;

/// <summary>The clock for data that the members share. It shows this member's time of day, unless a majority
/// of the voters contradicts that time. Timestamps and timers are always this member's.
/// Thread-safe.</summary>
internal sealed class ClusterClock(ulong self, TimeProvider own, IPeerNetwork network, Func<StoreState> state)
    : TimeProvider
{
    private long _correctionMs;

    public override long TimestampFrequency => own.TimestampFrequency;

    public override TimeZoneInfo LocalTimeZone => own.LocalTimeZone;

    /// <summary>Returns the time with which to date data. To delete data, use
    /// <see cref="GetConfirmedTime"/>.</summary>
    public override DateTimeOffset GetUtcNow()
    {
        var now = own.GetUtcNow();
        return now - TimeSpan.FromMilliseconds(ErrorMs(now));
    }

    /// <summary>Like <see cref="GetUtcNow"/> in milliseconds since 1970, but cheap enough for every write,
    /// because it uses the result of the last <see cref="UpdateCorrection"/>.</summary>
    public long GetWriteTime() =>
        Math.Max(1, own.GetUtcNow().ToUnixTimeMilliseconds() - Volatile.Read(ref _correctionMs));

    public void UpdateCorrection() => Volatile.Write(ref _correctionMs, ErrorMs(own.GetUtcNow()));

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

    private long ErrorMs(DateTimeOffset now)
    {
        var (readings, voters) = Read(now);
        var clock = Array.Find(readings, reading => reading.Member == self);
        return ClockRules.ErrorMs(clock, readings, voters);
    }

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
