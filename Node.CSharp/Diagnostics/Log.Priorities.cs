// Messages about the priorities of leaders (event IDs 740 to 749).
namespace Kv.Node.Diagnostics;

internal static partial class Log
{
    [LoggerMessage(740, LogLevel.Information,
        "transferring leadership to {Member}, which has a higher --leader-priority")]
    public static partial void HandingOverByPriority(this ILogger logger, string member);

    [LoggerMessage(742, LogLevel.Warning, "member {Member} did not take over the leadership in time")]
    public static partial void HandoverFailed(this ILogger logger, string member);
}
