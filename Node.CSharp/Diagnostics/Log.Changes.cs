// Messages about changes and the records of revisions (event IDs 760 to 769).
namespace Kv.Node.Diagnostics;

internal static partial class Log
{
    [LoggerMessage(760, LogLevel.Information, "enabled large changes and the records of revisions")]
    public static partial void ChangesEnabled(this ILogger logger);

    [LoggerMessage(
        761, LogLevel.Information, "all members run Kv {Release} or later; earlier releases are now refused")]
    public static partial void ReleasesRecorded(this ILogger logger, Version release);
}
