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
        782, LogLevel.Warning, "{File} was missing or damaged; wrote it again with the data keys in memory")]
    public static partial void DataKeysRewritten(this ILogger logger, string file);

    [LoggerMessage(783, LogLevel.Error, "secrets are at risk: {Problem}")]
    public static partial void DataKeyMissing(this ILogger logger, string problem);

    [LoggerMessage(784, LogLevel.Warning, "after the takeover of etcd, {Problem}")]
    public static partial void ReferencesWithoutSecrets(this ILogger logger, string problem);

    [LoggerMessage(
        785, LogLevel.Warning,
        "the backup in {Destination} is not encrypted, so it has no data keys; a restore of its secrets on "
        + "other machines also needs the file from \"kvctl data-key save FILE\"")]
    public static partial void BackupLacksDataKeys(this ILogger logger, string destination);
}
