// Messages about changes and the records of revisions (event IDs 760 to 769).
namespace Kv.Node.Diagnostics;

internal static partial class Log
{
    [LoggerMessage(
        760, LogLevel.Information,
        "enabled large changes and the records of revisions; members before Kv 0.7.0 are now refused")]
    public static partial void ChangesEnabled(this ILogger logger);
}
