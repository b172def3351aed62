using Kv.Client.Core.Host;
using Kv.Client.Core.Leases;
using Kv.Client.Core.Locks;
using Microsoft.Extensions.Logging;

namespace Kv.Client.Transport;

/// <summary>Passes the core's events to the log, the telemetry and the guard of the leases.</summary>
internal sealed partial class ConnectionLog(Connection connection, ILogger logger)
    : ClientObserver, ILeaseObserver, ILockObserver
{
    public override Task<T> TraceAsync<T>(string operation, bool isBackground, Func<Task<T>> call) =>
        connection.Telemetry?.CallAsync(operation, isBackground, connection, call) ?? call();

    public override void MemberChosen(string endpoint, string? reason) => LogMemberChosen(endpoint);

    public override void MemberFailed(string endpoint, string reason)
    {
        connection.Telemetry?.NoteMemberFailure(connection.Endpoints.First(one => one.Text == endpoint));
        LogMemberFailed(endpoint, reason);
    }

    public override void ProbeDelayed(IMemberLink link)
    {
        if (link is MemberChannel { IsDialing: true } channel)
        {
            connection.Settings.OnSlowDial?.Invoke(channel.Endpoint);
        }
    }

    public void LeaseStarted(LeaseKeeper lease) => connection.Guard.Add(lease);

    public override void LeaseLost(long lease, string reason)
    {
        connection.Telemetry?.NoteLostLease();
        LogLeaseLost(lease, reason);
    }

    public override void WatchResuming(string endpoint, string reason, long revision) =>
        LogWatchResuming(revision);

    public override void KeysReloading(Failure cause) => LogViewReloading(cause.Message);

    public void LockWaiting(LockWait wait, LockState? queue) =>
        connection.Blockers.NoteWait(wait, queue);

    public void ElectionBlocked(LockState queue) => connection.Blockers.NoteQuery(queue);

    [LoggerMessage(3, LogLevel.Warning, "Cannot renew lease {Lease:x}; retrying: {Reason}")]
    public override partial void RenewalFailed(long lease, string reason);

    [LoggerMessage(5, LogLevel.Warning, "Cannot revoke lease {Lease:x}; it will expire: {Reason}")]
    public override partial void RevokeFailed(long lease, string reason);

    [LoggerMessage(8, LogLevel.Warning, "Cannot check that a watch is up to date: {Reason}")]
    public override partial void WatchUnchecked(string reason);

    [LoggerMessage(10, LogLevel.Warning, "Cannot join the queue of a lock; retrying: {Reason}")]
    public override partial void LockDelayed(string reason);

    [LoggerMessage(11, LogLevel.Warning, "Lease {Lease:x} has not been revoked yet, because the cluster is "
        + "unavailable; its keys remain until it is revoked or expires")]
    public override partial void RevokeDelayed(long lease);

    [LoggerMessage(12, LogLevel.Warning,
        "Cluster {Replaced:x} was restored or repaired; continuing with its successor {Successor:x}")]
    public override partial void ClusterReplaced(ulong replaced, ulong successor);

    [LoggerMessage(13, LogLevel.Warning,
        "A watch found that cluster {Before:x} was restored or replaced; the cluster's id is now {After:x}")]
    public override partial void WatchedClusterRestored(ulong before, ulong after);

    [LoggerMessage(14, LogLevel.Warning, "Cannot log in at {Endpoint}; retrying: {Reason}")]
    public override partial void LoginDelayed(string endpoint, string reason);

    [LoggerMessage(
        1, LogLevel.Information, "Using the member at {Endpoint}", EventName = nameof(MemberChosen))]
    private partial void LogMemberChosen(string endpoint);

    [LoggerMessage(
        2, LogLevel.Warning, "The member at {Endpoint} failed: {Reason}", EventName = nameof(MemberFailed))]
    private partial void LogMemberFailed(string endpoint, string reason);

    [LoggerMessage(4, LogLevel.Warning, "Lease {Lease:x} is lost: {Reason}", EventName = nameof(LeaseLost))]
    private partial void LogLeaseLost(long lease, string reason);

    [LoggerMessage(
        6, LogLevel.Debug, "Resuming a watch at revision {Revision}", EventName = nameof(WatchResuming))]
    private partial void LogWatchResuming(long revision);

    [LoggerMessage(7, LogLevel.Warning, "Reloading a view: {Reason}", EventName = "ViewReloading")]
    private partial void LogViewReloading(string reason);
}
