using Kv.Node.Diagnostics;
using Kv.Node.Platform;

namespace Kv.Node.Storage.Times;

/// <summary>Records the store's latest revision once per second. Do not record while there is no leader: this member
/// may then lag behind and would record old revisions as new.</summary>
internal sealed class RevisionRecorder(RevisionTimesFile file, TimeProvider clock, ILogger logger)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>Interval in milliseconds at which a point is written to the file even if the revision has not changed.</summary>
    private const long IdleWrite = 60_000;

    /// <summary>A time before all points counts as wrong for this long. After that, the points do.</summary>
    private static readonly TimeSpan ClockPatience = TimeSpan.FromHours(1);

    private readonly Lock _lock = new();
    private long _plausibleAt = clock.GetTimestamp();
    private long _written = file.Points is [.., var last] ? last.Time : 0;
    private bool _hasFailed;

    public RevisionTimes Times { get; } = new(file.Points);

    public void Record(long revision)
    {
        lock (_lock)
        {
            var now = clock.GetUtcNow().ToUnixTimeMilliseconds();
            if (now < Times.Span?.First && clock.GetElapsedTime(_plausibleAt) < ClockPatience)
            {
                return;
            }

            _plausibleAt = clock.GetTimestamp();
            if ((Times.ForgetAfter(now) ?? (file.IsOversized ? Times.ToArray() : null)) is { } left)
            {
                file.Replace(left);
                _written = left is [.., var newest] ? newest.Time : 0;
            }

            var points = Times.Add(new RevisionPoint(now, revision));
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

    private void WriteNewest()
    {
        if (Times.Newest is { } newest && newest.Time > _written)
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
