using Microsoft.Extensions.Logging;

namespace Kv.Client.Hosting;

internal static partial class Log
{
    [LoggerMessage(101, LogLevel.Information, "This instance leads {Election} with the fencing token {FencingToken}")]
    public static partial void Leading(this ILogger logger, string election, long fencingToken);

    [LoggerMessage(102, LogLevel.Information, "This instance no longer leads {Election}")]
    public static partial void NoLongerLeading(this ILogger logger, string election);

    [LoggerMessage(103, LogLevel.Warning, "Cannot compete in {Election}; retrying: {Reason}")]
    public static partial void CampaignFailed(this ILogger logger, string election, string reason);

    [LoggerMessage(104, LogLevel.Error, "The leader service of {Election} failed")]
    public static partial void LeaderServiceFailed(this ILogger logger, Exception problem, string election);

    [LoggerMessage(105, LogLevel.Warning, "Cannot load the settings under {Prefix}; retrying: {Reason}")]
    public static partial void SettingsUnavailable(this ILogger logger, string prefix, string reason);

    [LoggerMessage(
        106, LogLevel.Error,
        "The application failed to apply the settings of revision {Revision} under {Prefix}: {Reason}")]
    public static partial void SettingsRejected(
        this ILogger logger, long revision, string prefix, string reason);

    [LoggerMessage(107, LogLevel.Warning, "The settings under {Prefix} may not bind as intended: {Reason}")]
    public static partial void SettingsAmbiguous(this ILogger logger, string prefix, string reason);

    [LoggerMessage(108, LogLevel.Error, "Ignoring the settings under {Prefix} until they are corrected: {Reason}")]
    public static partial void SettingsInvalid(this ILogger logger, string prefix, string reason);

    [LoggerMessage(109, LogLevel.Warning, "Starting without the settings under {Prefix} after {Seconds} s")]
    public static partial void StartingWithoutSettings(this ILogger logger, string prefix, double seconds);

    [LoggerMessage(
        110, LogLevel.Information, "Running the task {Task} for {Occurrence:u}, attempt {Attempt}")]
    public static partial void TaskStarted(
        this ILogger logger, string task, DateTimeOffset occurrence, int attempt);

    [LoggerMessage(111, LogLevel.Information, "The task {Task} succeeded for {Occurrence:u}")]
    public static partial void TaskSucceeded(this ILogger logger, string task, DateTimeOffset occurrence);

    [LoggerMessage(112, LogLevel.Error, "The task {Task} failed or was interrupted")]
    public static partial void TaskFailed(this ILogger logger, Exception problem, string task);

    [LoggerMessage(113, LogLevel.Warning, "Cannot check whether the task {Task} is due; retrying: {Reason}")]
    public static partial void TaskCallFailed(this ILogger logger, string task, string reason);

    [LoggerMessage(
        114, LogLevel.Warning,
        "The cluster is unavailable. Starting with the cached settings under {Prefix}, from {Origin}")]
    public static partial void StartingFromCache(this ILogger logger, string prefix, string origin);

    [LoggerMessage(
        115, LogLevel.Information,
        "The cluster is available. Revision {Revision} has replaced the cached settings under {Prefix}")]
    public static partial void LeavingCache(this ILogger logger, string prefix, long revision);

    [LoggerMessage(116, LogLevel.Warning, "The settings under {Prefix} have no working cache: {Reason}")]
    public static partial void CacheFailed(this ILogger logger, string prefix, string reason);

    [LoggerMessage(
        117, LogLevel.Warning,
        "Deleted the cache of the settings under {Prefix}, because access was refused")]
    public static partial void CacheDeleted(this ILogger logger, string prefix);

    [LoggerMessage(
        118, LogLevel.Warning,
        "Skipping the optional settings under {Prefix}, because ConnectionStrings:{Name} is not set")]
    public static partial void SkippingSettings(this ILogger logger, string prefix, string name);
}
