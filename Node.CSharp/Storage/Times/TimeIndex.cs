using Kv.Node.Diagnostics;
using Kv.Node.Platform;

namespace Kv.Node.Storage.Times;

/// <summary>What a member knows about times: when revisions were current, for compaction and reads of the
/// past, and when log entries were written, for backups. Both share one limit and one file.</summary>
internal sealed class TimeIndex(TimesFile file, TimeProvider clock, ILogger logger)
{
    /// <summary>The number of seconds with changes that are kept: at least a day and a half.</summary>
    public const int SecondsMax = 131_072;

    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>Interval in milliseconds at which a point is written to the file even if the revision has not
    /// changed.</summary>
    private const long IdleWrite = 60_000;

    /// <summary>A time before all points counts as wrong for this long. After that, the points do.</summary>
    private static readonly TimeSpan ClockTimeout = TimeSpan.FromHours(1);

    private readonly Lock _lock = new();
    private long _plausibleAt = clock.GetTimestamp();
    private long _written = file.Points is [.., var last] ? last.Time : 0;
    private bool _hasFailed;
    private bool _lacksMarks;

    public RevisionTimes Revisions { get; } = new(file.Points);

    public AppendTimes Entries { get; } = Load(file, clock);

    /// <summary>Call this at every <see cref="Interval"/> while there is a leader. Without one, this member
    /// may lag behind, and would record old revisions as new.</summary>
    public void Record(long revision)
    {
        lock (_lock)
        {
            var now = clock.GetUtcNow().ToUnixTimeMilliseconds();
            if (now < Revisions.Span?.First && clock.GetElapsedTime(_plausibleAt) < ClockTimeout)
            {
                return;
            }

            _plausibleAt = clock.GetTimestamp();
            if (Revisions.ForgetAfter(now) || file.IsOversized)
            {
                Rewrite();
            }

            var points = Revisions.Add(new RevisionPoint(now, revision));
            if (points.Length > 0)
            {
                Write(points);
            }
            else if (now - _written >= IdleWrite)
            {
                WriteNewest();
            }
        }
    }

    /// <summary>Writes the latest point to the file.</summary>
    public void Flush()
    {
        lock (_lock)
        {
            WriteNewest();
        }
    }

    /// <summary>Writes the new times of entries. The Raft loop does not wait for that.</summary>
    public void SaveEntries(bool syncs)
    {
        lock (_lock)
        {
            var marks = Entries.TakeUnsaved();
            if (marks.Count == 0 && !_lacksMarks)
            {
                return;
            }

            try
            {
                file.Append([], marks);
                if (syncs)
                {
                    file.Sync();
                }

                _lacksMarks = false;
            }
            catch (DiskFailureException)
            {
                // After a failed sync, only a new file can be trusted.
                Rewrite();
                throw;
            }
        }
    }

    private static AppendTimes Load(TimesFile file, TimeProvider clock)
    {
        var entries = new AppendTimes(clock);
        foreach (var mark in file.Marks)
        {
            entries.Add(mark);
        }

        entries.TakeUnsaved();
        return entries;
    }

    private void Rewrite()
    {
        file.Replace(Revisions.ToArray(), Entries.TakeUnsaved(all: true));
        (_written, _lacksMarks) = (Revisions.Newest?.Time ?? 0, true);
    }

    private void WriteNewest()
    {
        if (Revisions.Newest is { } newest && newest.Time > _written)
        {
            Write([newest]);
        }
    }

    private void Write(RevisionPoint[] points)
    {
        try
        {
            file.Append(Array.FindAll(points, point => point.Time > _written));
            _written = points[^1].Time;
            _hasFailed = false;
        }
        catch (DiskFailureException failure)
        {
            // Do not stop the node, because only queries by time depend on this file.
            if (!_hasFailed)
            {
                _hasFailed = true;
                logger.RevisionTimesNotWritten(failure.Message);
            }
        }
    }
}
