namespace Kv.Client.Core.Host;

/// <summary>Receives the events of the core on any thread, for logs and traces. No event contains a value or
/// a credential.</summary>
internal class ClientObserver
{
    /// <summary>Runs a call with all its retries.</summary>
    /// <param name="isBackground">Whether the core makes the call for itself, such as a renewal.</param>
    public virtual Task<T> TraceAsync<T>(string operation, bool isBackground, Func<Task<T>> call) => call();

    /// <summary>A call has succeeded at another endpoint than the previous call.</summary>
    /// <param name="reason">Why the client has left the previous endpoint; null at the start.</param>
    public virtual void MemberChosen(string endpoint, string? reason) { }

    /// <summary>Not repeated while a member keeps failing for the same reason.</summary>
    public virtual void MemberFailed(string endpoint, string reason) { }

    /// <summary>Replaces <see cref="MemberFailed"/> if the client has no ticket or identity token.</summary>
    public virtual void LoginDelayed(string endpoint, string reason) { }

    public virtual void LoginRepeated(string endpoint, string reason) { }

    /// <summary>A member has neither responded nor failed while a call waits.</summary>
    public virtual void ProbeDelayed(IMemberLink link) { }

    public virtual void SearchRepeated(string reason) { }

    public virtual void ClusterReplaced(ulong replaced, ulong successor) { }

    public virtual void RenewalFailed(long lease, string reason) { }

    public virtual void RenewalRecovered(long lease) { }

    public virtual void LeaseLost(long lease, string reason) { }

    public virtual void RevokeFailed(long lease, string reason) { }

    public virtual void RevokeDelayed(long lease) { }

    public virtual void WatchOpened(string endpoint, long revision) { }

    public virtual void WatchResuming(string endpoint, string reason, long revision) { }

    /// <summary>Called once for each outage.</summary>
    public virtual void WatchWaiting(string reason) { }

    public virtual void WatchUnchecked(string reason) { }

    public virtual void WatchedClusterRestored(ulong before, ulong after) { }

    public virtual void KeysReloading(Failure cause) { }

    public virtual void LockDelayed(string reason) { }

    public virtual void QueueMoved() { }
}
