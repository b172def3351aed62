// Messages about startup and shutdown (event IDs 100 to 199).
namespace Kv.Node.Diagnostics;

internal static partial class Log
{
    [LoggerMessage(100, LogLevel.Information, "starting kvnode {Version} (compatible with etcd {EtcdVersion})")]
    public static partial void Starting(this ILogger logger, string version, string etcdVersion);

    [LoggerMessage(110, LogLevel.Information, "settings that differ from the defaults: {Settings}")]
    public static partial void ChangedSettings(this ILogger logger, string settings);

    [LoggerMessage(101, LogLevel.Debug, "effective configuration: {Configuration}")]
    public static partial void EffectiveConfiguration(this ILogger logger, string configuration);

    [LoggerMessage(102, LogLevel.Warning, "{Warning}")]
    public static partial void ConfigurationWarning(this ILogger logger, string warning);

    [LoggerMessage(103, LogLevel.Information, "ready to serve client requests on {Addresses}")]
    public static partial void Ready(this ILogger logger, string addresses);

    [LoggerMessage(722, LogLevel.Information, "received {Signal}, shutting down")]
    public static partial void StopSignalReceived(this ILogger logger, string signal);

    [LoggerMessage(723, LogLevel.Warning,
        "ignoring SIGHUP: certificates are reloaded automatically, and other settings require a restart")]
    public static partial void HangUpIgnored(this ILogger logger);

    [LoggerMessage(104, LogLevel.Information, "stopping")]
    public static partial void Stopping(this ILogger logger);

    [LoggerMessage(105, LogLevel.Information, "stopped")]
    public static partial void Stopped(this ILogger logger);

    [LoggerMessage(107, LogLevel.Warning,
        "member {Member} has been removed from the cluster, shutting down; keep {DataDirectory} until you have checked that the cluster has all data")]
    public static partial void RemovedFromCluster(this ILogger logger, string member, string dataDirectory);

    [LoggerMessage(108, LogLevel.Warning, "{Rights}")]
    public static partial void DataDirectoryOpen(this ILogger logger, string rights);

    [LoggerMessage(106, LogLevel.Critical, "{Reason}")]
    public static partial void StartFailed(this ILogger logger, string reason);
}
