using Kv.Client.Core.Host;

namespace Kv.Client.Core.Locks;

/// <summary>A <see cref="ClientObserver"/> that also learns who blocks a lock.</summary>
internal interface ILockObserver
{
    /// <param name="queue">The keys ahead of the waiter; null when the wait has ended.</param>
    void LockWaiting(LockWait wait, LockState? queue);

    /// <summary>The first key of an election is not a claim.</summary>
    void ElectionBlocked(LockState queue);
}
