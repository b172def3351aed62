namespace Kv.Node.Storage.Times;

/// <summary>Maps times to revisions, based on samples of the latest revision taken once per second. Has a maximum
/// size and is thread-safe.</summary>
/// <remarks>Revisions only increase, so two samples with the same revision determine it for the whole time between
/// them. Two samples with different revisions do so only if they are close together. The revisions in a longer gap
/// (while the node was stopped or had no leader) are treated as unknown.</remarks>
internal sealed class RevisionTimes
{
    /// <summary>Older points are thinned out.</summary>
    public const int PointsMax = TimeIndex.SecondsMax;

    /// <summary>Maximum time in milliseconds between two samples for which the revision between them is considered
    /// known.</summary>
    public const long GapMax = 2_000;

    private const int TrimCount = PointsMax / 8;

    /// <summary>Of old points, one remains per this fraction of their age: under 2,000 for ten
    /// years.</summary>
    private const int AgeFraction = 128;

    private readonly Lock _lock = new();
    private readonly List<RevisionPoint> _points = [];

    /// <param name="points">Previously recorded points in time order.</param>
    public RevisionTimes(IEnumerable<RevisionPoint> points)
    {
        foreach (var point in points)
        {
            Add(point);
        }
    }

    /// <summary>The times of the first and last point; null if there are none.</summary>
    public (long First, long Last)? Span
    {
        get
        {
            lock (_lock)
            {
                return _points.Count == 0 ? null : (_points[0].Time, _points[^1].Time);
            }
        }
    }

    /// <summary>Adds a sample. Ignores it if the clock or the revision went backwards.</summary>
    /// <returns>The points to write to the file, in order. They are final.</returns>
    public RevisionPoint[] Add(RevisionPoint point)
    {
        lock (_lock)
        {
            if (_points.Count == 0)
            {
                _points.Add(point);
                return [point];
            }

            var last = _points[^1];
            if (point.Time <= last.Time || point.Revision < last.Revision)
            {
                return [];
            }

            var lastCloses = _points.Count > 1 && _points[^2].Revision == last.Revision;
            if (point.Revision == last.Revision)
            {
                if (lastCloses)
                {
                    _points[^1] = point;
                }
                else
                {
                    _points.Add(point);
                }

                return [];
            }

            _points.Add(point);
            Thin(_points);
            return lastCloses ? [last, point] : [point];
        }
    }

    /// <summary>Deletes points that are later than the current time. The clock was ahead when they were recorded, so
    /// they would assign a wrong revision to the time until then.</summary>
    /// <returns>False if none was deleted.</returns>
    public bool ForgetAfter(long time)
    {
        lock (_lock)
        {
            var kept = FirstAfter(time);
            if (_points.Count == 0 || _points[^1].Time - time <= GapMax)
            {
                return false;
            }

            _points.RemoveRange(kept, _points.Count - kept);
            return true;
        }
    }

    /// <summary>The latest point, which <see cref="Add"/> may not have returned yet.</summary>
    public RevisionPoint? Newest
    {
        get
        {
            lock (_lock)
            {
                return _points.Count == 0 ? null : _points[^1];
            }
        }
    }

    /// <summary>Returns the revision at a time in milliseconds since 1970; null if unknown.</summary>
    public long? At(long time)
    {
        lock (_lock)
        {
            var after = FirstAfter(time);
            if (after == 0)
            {
                return null;
            }

            var before = _points[after - 1];
            if (after == _points.Count)
            {
                return time - before.Time <= GapMax ? before.Revision : null;
            }

            var next = _points[after];
            return next.Revision == before.Revision || next.Time - before.Time <= GapMax || time == before.Time
                ? before.Revision
                : null;
        }
    }

    /// <summary>Returns the latest revision that is known to have existed at a time; 0 if none is.</summary>
    public long KnownAt(long time)
    {
        lock (_lock)
        {
            return FirstAfter(time) is > 0 and var after ? _points[after - 1].Revision : 0;
        }
    }

    /// <summary>Returns the revision of the first sample after a time; null if there is none yet.</summary>
    public long? SampledAfter(long time)
    {
        lock (_lock)
        {
            return FirstAfter(time) is var after && after < _points.Count ? _points[after].Revision : null;
        }
    }

    public RevisionPoint[] ToArray()
    {
        lock (_lock)
        {
            return [.. _points];
        }
    }

    /// <summary>Returns when a revision was first known to exist, in milliseconds since 1970; null if unknown. The
    /// revision was created up to <see cref="GapMax"/> earlier.</summary>
    public long? TimeOf(long revision)
    {
        lock (_lock)
        {
            var first = First(point => point.Revision >= revision);
            return first > 0 && first < _points.Count && _points[first].Time - _points[first - 1].Time <= GapMax
                ? _points[first].Time
                : null;
        }
    }

    /// <summary>Returns the milliseconds for which a revision is known to have existed. If the record has a gap there, the
    /// result is not exact, and the revision may be much older.</summary>
    public (long Age, bool IsExact) AgeOf(long revision, long now)
    {
        lock (_lock)
        {
            var first = First(point => point.Revision >= revision);
            var seen = first < _points.Count ? _points[first].Time : now;
            return (Math.Max(0, now - seen), first > 0 && seen - _points[first - 1].Time <= GapMax);
        }
    }

    private int FirstAfter(long time) => First(point => point.Time > time);

    /// <summary>Binary search for the first point that satisfies a condition. The condition must also hold for all
    /// later points.</summary>
    private int First(Predicate<RevisionPoint> isTrue)
    {
        var (low, high) = (0, _points.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (!isTrue(_points[middle]))
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }

    /// <summary>Enforces <see cref="PointsMax"/>. A long retention needs old points, but only few.</summary>
    public static void Thin(List<RevisionPoint> points)
    {
        if (points.Count <= PointsMax)
        {
            return;
        }

        var (old, kept) = (points.Count - PointsMax + TrimCount, 1);
        for (var i = 1; i < old; i++)
        {
            var gapWithoutIt = points[i + 1].Time - points[kept - 1].Time;
            if (gapWithoutIt > (points[^1].Time - points[i].Time) / AgeFraction)
            {
                points[kept++] = points[i];
            }
        }

        points.RemoveRange(kept, old - kept);
    }
}

/// <summary>The latest revision at a point in time.</summary>
/// <param name="Time">Milliseconds since 1970 (UTC).</param>
internal readonly record struct RevisionPoint(long Time, long Revision);
