namespace Kv.Node.Api.Http2;

/// <summary>Closes connections that send almost only frames that cause work without a request (immediate resets, settings, pings,
/// priorities and empty frames), or that send pings too often. Requires the writer's lock.</summary>
/// <param name="pingMinTime">Minimum time between two pings; zero means no limit.</param>
internal sealed class FloodGuard(TimeSpan pingMinTime, TimeProvider clock)
{
    /// <summary>Maximum burst: a client with this many open calls may cancel all of them.</summary>
    private const int FramesMax = 20_000;

    private const int FramesPerSecond = 1_000;

    /// <summary>Maximum number of premature pings in a row, as in gRPC's keep-alive enforcement (gRFC A8).</summary>
    private const int EarlyPingsMax = 2;

    private int _framesLeft = FramesMax;
    private long _filled = clock.GetTimestamp();
    private long _lastPing;
    private int _earlyPings;
    private bool _mayPing;

    /// <summary>Allows a ping at any time after something was sent, because clients then use pings to measure the
    /// connection.</summary>
    public void OnSent() => _mayPing = true;

    /// <summary>Allows one more frame after each response.</summary>
    public void OnResponse()
    {
        _mayPing = true;
        _framesLeft = Math.Min(_framesLeft + 1, FramesMax);
    }

    /// <summary>Counts a frame that requests nothing.</summary>
    /// <exception cref="Http2Exception">The client has sent too many.</exception>
    public void CountIdle()
    {
        if (--_framesLeft > 0)
        {
            return;
        }

        var now = clock.GetTimestamp();
        _framesLeft = (int)Math.Min(clock.GetElapsedTime(_filled, now).TotalSeconds * FramesPerSecond, FramesMax);
        _filled = now;
        if (_framesLeft == 0)
        {
            throw new Http2Exception(Http2Error.EnhanceYourCalm, "too many control or empty frames");
        }
    }

    /// <exception cref="Http2Exception">The client has sent too many.</exception>
    public void CountPing()
    {
        CountIdle();
        var now = clock.GetTimestamp();
        if (_mayPing)
        {
            _earlyPings = 0;
        }
        else if (_lastPing != 0 && clock.GetElapsedTime(_lastPing, now) < pingMinTime)
        {
            _earlyPings++;
        }

        (_mayPing, _lastPing) = (false, now);
        if (_earlyPings > EarlyPingsMax)
        {
            // gRPC clients recognize this text, and then send pings less often.
            throw new Http2Exception(Http2Error.EnhanceYourCalm, "too_many_pings");
        }
    }
}
