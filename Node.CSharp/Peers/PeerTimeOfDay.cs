using System.Text.Json;

namespace Kv.Node.Peers;

/// <summary>The time of day in a peer's response to a probe. Every release of Kv and etcd sends it.</summary>
internal sealed class PeerTimeOfDay(DateTimeOffset reported, TimeSpan roundTrip, TimeProvider clock)
{
    /// <summary>Several probes may fail before the peer's clock counts as unknown.</summary>
    public static readonly TimeSpan AgeMax = TimeSpan.FromSeconds(30);

    /// <summary>The v2 API counts nanoseconds in 64 bits, which cover only these years.</summary>
    private const int YearMin = 1_678, YearMax = 2_261;

    private readonly long _receivedAt = clock.GetTimestamp();
    private readonly DateTimeOffset _receivedOn = clock.GetUtcNow();

    /// <summary>Bounds for the peer's clock now, in milliseconds since 1970; null if the response is too
    /// old.</summary>
    public (long Earliest, long Latest)? Now
    {
        get
        {
            // The monotonic clock stands still while this machine is suspended, so more time may have passed.
            var age = clock.GetElapsedTime(_receivedAt);
            var longest = TimeSpan.FromTicks(Math.Max(age.Ticks, (clock.GetUtcNow() - _receivedOn).Ticks));
            var then = reported.ToUnixTimeMilliseconds();
            return age > AgeMax
                ? null
                : (then + (long)age.TotalMilliseconds, then + (long)(longest + roundTrip).TotalMilliseconds);
        }
    }

    /// <returns>Null if the response has no usable time.</returns>
    public static PeerTimeOfDay? Parse(byte[] response, TimeSpan roundTrip, TimeProvider clock)
    {
        try
        {
            var probe = PeerDocuments.Read(response, PeerJson.Default.ProbeResponse);
            return probe is { Now.Year: >= YearMin and <= YearMax } ? new(probe.Now, roundTrip, clock) : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

internal sealed record ProbeResponse(DateTimeOffset Now);
