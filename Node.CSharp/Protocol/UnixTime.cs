namespace Kv.Node.Protocol;

/// <summary>Converts times to the format of the v2 API.</summary>
internal static class UnixTime
{
    public static long ToUnixTimeNanoseconds(this DateTimeOffset time) => (time - DateTimeOffset.UnixEpoch).Ticks * 100;
}
