namespace Kv.Client.Core.Security;

/// <summary>Converts the times of an audit search, which are microseconds since 1970.</summary>
internal static class AuditTime
{
    private const long TicksPerUnit = 10;

    private static readonly DateTime Epoch = new(1970, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    /// <summary>Returns 0 for no time.</summary>
    public static long Of(DateTime? utc) => ((utc ?? Epoch) - Epoch).Ticks / TicksPerUnit;

    public static DateTime ToUtc(long time) => Epoch.AddTicks(time * TicksPerUnit);
}
