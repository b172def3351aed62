using Kv.Client.Core.Host;

namespace Kv.Client.Core.Tasks;

/// <summary>Finds the moments at which the clocks of a time zone match one cron expression.</summary>
/// <remarks>It uses only the zone's offsets at times in UTC. The other methods of .NET give wrong results in
/// zones such as Europe/Dublin, whose daylight saving is negative. It assumes that a zone changes its clocks
/// at most once per day, and by at most a day.</remarks>
/// <param name="match">Finds the first matching reading of the clocks after a given reading.</param>
/// <param name="repeats">Whether a reading that occurs twice matches both times.</param>
internal sealed class WallClock(TimeZoneInfo zone, Func<DateTime, DateTime?> match, bool repeats)
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    /// <summary>Returns the first occurrence after a whole second in UTC; null if there is none.</summary>
    public DateTime? After(DateTime time)
    {
        // Each round looks at a period without a change of the clocks, which begins with this second.
        var start = time + Second;
        while (true)
        {
            var offset = zone.GetUtcOffset(start);
            // The readings that the clocks have just skipped count for the first second after the change.
            var lastReading = start - Second + Durations.Min(offset, zone.GetUtcOffset(start - Second));
            if (match(lastReading) is not { } reading)
            {
                return null;
            }

            var found = TaskTimes.Later(start, reading - offset);
            var end = TaskTimes.Earlier(found, start + Day);
            if (zone.GetUtcOffset(end) != offset)
            {
                start = FindChange(start, end, offset);
            }
            else if (end < found)
            {
                start = TaskTimes.Later(end, found - Day - Day);
            }
            else if (!repeats && IsRepetition(found, offset))
            {
                start = found + Second;
            }
            else
            {
                return found;
            }
        }
    }

    /// <summary>Returns the first second that no longer has an offset.</summary>
    private DateTime FindChange(DateTime before, DateTime after, TimeSpan offset)
    {
        while (after - before > Second)
        {
            var middle = before.AddSeconds(Math.Floor((after - before).TotalSeconds / 2));
            (before, after) = zone.GetUtcOffset(middle) == offset ? (middle, after) : (before, middle);
        }

        return after;
    }

    /// <summary>Returns whether the clocks have had the same reading before they went back.</summary>
    private bool IsRepetition(DateTime time, TimeSpan offset)
    {
        var earlier = zone.GetUtcOffset(time - Day);
        return earlier > offset && zone.GetUtcOffset(time + offset - earlier) == earlier;
    }
}
