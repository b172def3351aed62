using Microsoft.Extensions.Logging;

namespace Kv.Client;

/// <summary>The client's log messages. They contain no values or credentials.</summary>
internal static partial class Log
{
    [LoggerMessage(1, LogLevel.Information, "Using the member at {Endpoint}")]
    public static partial void MemberChosen(this ILogger logger, string endpoint);

    [LoggerMessage(2, LogLevel.Warning, "The member at {Endpoint} failed: {Reason}")]
    public static partial void MemberFailed(this ILogger logger, string endpoint, string reason);

    [LoggerMessage(3, LogLevel.Warning, "Cannot renew lease {Lease:x}; retrying: {Reason}")]
    public static partial void RenewalFailed(this ILogger logger, long lease, string reason);

    [LoggerMessage(4, LogLevel.Warning, "Lease {Lease:x} is lost: {Reason}")]
    public static partial void LeaseLost(this ILogger logger, long lease, string reason);

    [LoggerMessage(5, LogLevel.Warning, "Cannot revoke lease {Lease:x}; it will expire: {Reason}")]
    public static partial void RevokeFailed(this ILogger logger, long lease, string reason);

    [LoggerMessage(6, LogLevel.Debug, "Resuming a watch at revision {Revision}")]
    public static partial void WatchResuming(this ILogger logger, long revision);

    [LoggerMessage(7, LogLevel.Warning, "Reloading a view: {Reason}")]
    public static partial void ViewReloading(this ILogger logger, string reason);

    [LoggerMessage(8, LogLevel.Warning, "Cannot check that a watch is up to date: {Reason}")]
    public static partial void WatchUnchecked(this ILogger logger, string reason);

    // Structured logs also get the name and the key as properties.
#pragma warning disable SYSLIB1015
    [LoggerMessage(9, LogLevel.Warning, "{Explanation}")]
    public static partial void LockBlocked(this ILogger logger, string name, string key, string explanation);
#pragma warning restore SYSLIB1015

    [LoggerMessage(10, LogLevel.Warning, "Cannot join the queue of a lock; retrying: {Reason}")]
    public static partial void LockDelayed(this ILogger logger, string reason);

    [LoggerMessage(11, LogLevel.Warning, "Lease {Lease:x} has not been revoked yet, because the cluster is unavailable; its keys remain until it is revoked or expires")]
    public static partial void RevokeDelayed(this ILogger logger, long lease);

    [LoggerMessage(12, LogLevel.Warning,
        "Cluster {Replaced:x} was restored or repaired; continuing with its successor {Successor:x}")]
    public static partial void ClusterReplaced(this ILogger logger, ulong replaced, ulong successor);

    [LoggerMessage(13, LogLevel.Warning,
        "A watch found that cluster {Before:x} was restored or replaced; the cluster's id is now {After:x}")]
    public static partial void WatchedClusterRestored(this ILogger logger, ulong before, ulong after);
}
