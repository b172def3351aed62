// Messages about clocks (event IDs 700 to 709).
namespace Kv.Node.Diagnostics;

internal static partial class Log
{
    [LoggerMessage(
        700, LogLevel.Warning,
        "the clock of member {Member} is {Seconds} s {Comparison}: synchronize the clocks")]
    public static partial void ClockDiffers(
        this ILogger logger, string member, long seconds, string comparison);

    [LoggerMessage(
        701, LogLevel.Warning,
        "auto-compaction: too few voters confirmed the age of the history, trying again in {RetryAfter}")]
    public static partial void AutoCompactionUnconfirmed(this ILogger logger, TimeSpan retryAfter);
}
