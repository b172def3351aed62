using Kv.Client.Core.Host;
using Kv.Client.Core.Locks;

namespace Kv.Client;

/// <summary>How a call acquires a lock.</summary>
public sealed class KvLockOptions
{
    /// <summary>How many clients may hold the lock at the same time, from 1 to 1,000. All clients that set a
    /// limit must set the same one. Without a limit, the caller holds the lock alone.</summary>
    public int? MaxHolders
    {
        get;
        init => field = value is null or (>= 1 and <= LockNote.HoldersMax)
            ? value
            : throw new ArgumentOutOfRangeException(
                nameof(MaxHolders), value, $"MaxHolders must be between 1 and {LockNote.HoldersMax}");
    }

    /// <summary>How long to wait behind other holders. With zero, the call acquires only a free lock. By
    /// default, there is no limit.</summary>
    public TimeSpan Timeout
    {
        get;
        init => field = value == System.Threading.Timeout.InfiniteTimeSpan || value == Durations.Clamp(value)
            ? value
            : throw new ArgumentOutOfRangeException(
                nameof(Timeout), value, "Timeout must be between zero and 24 days, or infinite");
    } = System.Threading.Timeout.InfiniteTimeSpan;

    /// <summary>What other clients see about the caller, such as its reason.</summary>
    public KvLockHolder? Holder { get; init; }
}
