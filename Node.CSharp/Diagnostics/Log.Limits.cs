// Messages about the limits of what clients create (event IDs 730 to 739).
namespace Kv.Node.Diagnostics;

internal static partial class Log
{
    [LoggerMessage(730, LogLevel.Warning,
        "refusing new {Items}, to leave the rest of the store to other data; {Advice}")]
    public static partial void StorePartFull(this ILogger logger, string items, string advice);

    [LoggerMessage(731, LogLevel.Information,
        "the history of v2 events uses {Bytes} bytes, and the limit is {Limit}: dropping its oldest events")]
    public static partial void V2HistoryShortened(this ILogger logger, long bytes, long limit);

    [LoggerMessage(732, LogLevel.Warning, "{Warning}")]
    public static partial void LimitNearlyReached(this ILogger logger, string warning);
}
