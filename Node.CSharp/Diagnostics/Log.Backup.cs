// Messages about continuous backups (event IDs 300 to 319).
namespace Kv.Node.Diagnostics;

internal static partial class Log
{
    [LoggerMessage(300, LogLevel.Information, "this member uploads the cluster's backup to {Destination}")]
    public static partial void BackupUploading(this ILogger logger, string destination);

    [LoggerMessage(301, LogLevel.Warning, "backup failed, trying again: {Reason}")]
    public static partial void BackupFailed(this ILogger logger, string reason);

    [LoggerMessage(302, LogLevel.Information, "the backup to {Destination} works again")]
    public static partial void BackupResumed(this ILogger logger, string destination);

    [LoggerMessage(303, LogLevel.Information, "snapshot of revision {Revision} uploaded to {Destination}")]
    public static partial void BackupSnapshotTaken(this ILogger logger, string destination, long revision);

    [LoggerMessage(304, LogLevel.Warning,
        "the local log no longer has entry {Index}, which the backup needs: continuing it with a new snapshot. Points in time between the two cannot be restored")]
    public static partial void BackupLogDeleted(this ILogger logger, ulong index);

    [LoggerMessage(305, LogLevel.Warning,
        "the times of some writes after {Time} are unknown, so they can be restored only by revision or with a later time. If this repeats, check the clocks of the members")]
    public static partial void BackupTimesUnknown(this ILogger logger, string time);

    [LoggerMessage(306, LogLevel.Warning, "part {Part} of the backup was missing or damaged: {Outcome} ({Problem})")]
    public static partial void BackupPartDamaged(this ILogger logger, string part, string outcome, string problem);
}
