using Kv.Client.Core.Locks;
using Kv.Client.Core.Text;

namespace Kv.Client;

/// <summary>The holders and waiters of a lock or election at one revision.</summary>
public sealed class KvLockState
{
    private readonly LockState _state;

    internal KvLockState(LockState state)
    {
        _state = state;
        Holders = [.. state.Holders.Select(entry => new KvLockClaim(entry))];
        Waiters = [.. state.Waiters.Select(entry => new KvLockClaim(entry))];
        BlockingKeys = [.. state.Blockers.Select(entry => KvText.Decode(entry.Key))];
    }

    /// <summary>The clients that hold the lock, oldest first.</summary>
    public IReadOnlyList<KvLockClaim> Holders { get; }

    /// <summary>The clients that wait, in the order in which they get the lock.</summary>
    public IReadOnlyList<KvLockClaim> Waiters { get; }

    /// <summary>The other keys with a lease below the lock's name, oldest first. Each of these keys blocks
    /// all clients that ask for the lock after the key was created.</summary>
    public IReadOnlyList<string> BlockingKeys { get; }

    /// <summary>How many clients may hold the lock now; 1 for an unused lock.</summary>
    public int MaxHolders => _state.MaxHolders;

    /// <summary>Names the holders and the oldest blocking key; empty for an unused lock.</summary>
    public override string ToString() => KeyText.Printable(_state.DescribeWait());
}
