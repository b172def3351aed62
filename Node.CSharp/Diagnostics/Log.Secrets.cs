// Messages about secrets (event IDs 780 to 789).
namespace Kv.Node.Diagnostics;

internal static partial class Log
{
    [LoggerMessage(
        780, LogLevel.Information,
        "created the data key {Id} for secrets; the restore of later snapshots needs a new copy of the keys")]
    public static partial void DataKeyCreated(this ILogger logger, string id);

    [LoggerMessage(781, LogLevel.Warning, "cannot store a data key for secrets: {Problem}")]
    public static partial void DataKeyNotStored(this ILogger logger, string problem);

    [LoggerMessage(
        785, LogLevel.Warning,
        "the backup in {Destination} is not encrypted, so it has no data keys; a restore of its secrets on "
        + "other machines also needs the file from \"kvctl data-key save FILE\"")]
    public static partial void BackupLacksDataKeys(this ILogger logger, string destination);
}
