using System.Diagnostics;

namespace Kv.Node.Peers;

/// <summary>An estimate of a peer's monotonic clock, valid for one message stream. After that, another process or
/// even another machine may respond as this peer.</summary>
internal sealed class PeerClock
{
    private const long Unknown = long.MinValue;

    private const long NotReported = long.MaxValue;

    /// <summary>The estimate lags by up to a round trip, so a longer one is ignored unless it is usual for the link.</summary>
    private static readonly TimeSpan RoundTripMax = TimeSpan.FromSeconds(1);

    private TimeSpan _lastRoundTrip;

    /// <summary>Lower bound of the difference between the peer's clock and this member's clock, in milliseconds.</summary>
    private long _ahead = Unknown;

    /// <summary>Lower bound of the peer's current clock in milliseconds. Null if not known yet, 0 if the peer does
    /// not report its clock.</summary>
    public ulong? Now => Volatile.Read(ref _ahead) switch
    {
        Unknown => null,
        NotReported => 0,
        var ahead => (ulong)(OwnNow + ahead),
    };

    private static long OwnNow => (long)Stopwatch.GetElapsedTime(0).TotalMilliseconds;

    /// <summary>Updates the estimate from a probe response.</summary>
    public void Set(PeerProbe answer)
    {
        var isUsual = answer.RoundTrip < 2 * _lastRoundTrip;
        _lastRoundTrip = answer.RoundTrip;
        if (answer.RoundTrip < RoundTripMax || isUsual || Now is null)
        {
            Volatile.Write(ref _ahead, answer.Clock is { } clock ? (long)clock - OwnNow : NotReported);
        }
    }
}
