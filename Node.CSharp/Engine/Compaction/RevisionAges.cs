using System.Text.Json.Serialization;
using Kv.Node.Engine.Requests;
using Kv.Node.Storage.Times;

namespace Kv.Node.Engine.Compaction;

/// <summary>Finds the revisions that are older than a retention, by this member's clock and records. The
/// <see cref="RevisionTimes"/> are on disk, so revisions also age while the member is off.
/// Thread-safe.</summary>
internal sealed class RevisionAges(RevisionTimes times, TimeProvider clock)
{
    private const int JumpsMax = 64;

    /// <summary>Smaller steps of the clock are ordinary corrections.</summary>
    private static readonly TimeSpan JumpMin = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();

    /// <summary>The forward jumps of the clock, oldest first. They make no revision older.</summary>
    private readonly List<(long At, TimeSpan Length)> _jumps = [];

    /// <summary>The time of day at which the monotonic clock showed zero.</summary>
    private DateTimeOffset _origin = clock.GetUtcNow() - clock.GetElapsedTime(0);

    /// <summary>Returns the latest revision that is older than the retention; 0 if none is known.</summary>
    /// <param name="nowMax">Another member's time in milliseconds since 1970, by which the revision must
    /// also be that old.</param>
    public long LatestOlderThan(TimeSpan retention, long nowMax = long.MaxValue)
    {
        lock (_lock)
        {
            var now = Math.Min(nowMax, Observe().ToUnixTimeMilliseconds());
            var jumped = _jumps.Where(jump => clock.GetElapsedTime(jump.At) <= retention)
                .Sum(jump => jump.Length.TotalMilliseconds);
            return times.KnownAt(now - (long)(retention.TotalMilliseconds + jumped));
        }
    }

    /// <summary>Returns how long this member has known a revision, including jumps of its clock.</summary>
    public TimeSpan AgeOf(long revision) =>
        TimeSpan.FromMilliseconds(times.AgeOf(revision, clock.GetUtcNow().ToUnixTimeMilliseconds()).Age);

    /// <summary>Call this regularly, also on followers.</summary>
    public void NoteJumps()
    {
        lock (_lock)
        {
            Observe();
        }
    }

    /// <summary>Returns the time of day, and notes a jump that has led to it.</summary>
    private DateTimeOffset Observe()
    {
        var now = clock.GetUtcNow();
        var origin = now - clock.GetElapsedTime(0);
        if (origin - _origin > JumpMin)
        {
            _jumps.Add((clock.GetTimestamp(), origin - _origin));
        }

        // The oldest jump still counts, as a part of the next one.
        if (_jumps.Count > JumpsMax)
        {
            _jumps[1] = (_jumps[1].At, _jumps[0].Length + _jumps[1].Length);
            _jumps.RemoveAt(0);
        }

        _origin = origin;
        return now;
    }
}

/// <summary>A request for the latest revision that is older than the leader's retention.</summary>
internal sealed record ExpiryQuery([property: JsonPropertyName("retention")] TimeSpan Retention)
    : IPeerDocument
{
    [JsonIgnore]
    public bool IsValid => Retention > TimeSpan.Zero;
}

internal sealed record ExpiryReport([property: JsonPropertyName("revision")] long Revision);
