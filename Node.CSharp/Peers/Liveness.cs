namespace Kv.Node.Peers;

/// <summary>Decides whether a peer is alive. An open connection does not show that, because the kernel of a
/// frozen process still accepts data. Thread-safe.</summary>
internal sealed class Liveness(TimeSpan silenceMax, TimeProvider clock)
{
    private const long Never = long.MinValue;

    private long _heardAt = Never;

    /// <summary>When the peer's latest silence ended.</summary>
    private long _since;

    /// <summary>Records that data from the peer has arrived.</summary>
    public void Heard()
    {
        var now = clock.GetTimestamp();
        if (IsSilent(now))
        {
            Volatile.Write(ref _since, now);
        }

        Volatile.Write(ref _heardAt, now);
    }

    /// <summary>Returns how long the peer has been both connected and responding; null if it is not
    /// alive.</summary>
    /// <param name="connectedAt">The timestamp at which the connection was opened; 0 without one.</param>
    public TimeSpan? AliveFor(long connectedAt)
    {
        if (connectedAt == 0 || IsSilent(clock.GetTimestamp()))
        {
            return null;
        }

        return clock.GetElapsedTime(Math.Max(connectedAt, Volatile.Read(ref _since)));
    }

    private bool IsSilent(long now)
    {
        var heardAt = Volatile.Read(ref _heardAt);
        return heardAt == Never || clock.GetElapsedTime(heardAt, now) > silenceMax;
    }
}
