using Kv.Client.Core.Locks;
using Kv.Client.Core.Text;

namespace Kv.Client;

/// <summary>A held lock, or the leadership of an election. Disposing it releases it.</summary>
public sealed class KvLock : IAsyncDisposable
{
    private readonly KvLease _lease;

    internal KvLock(KvLease lease, byte[] key, long created) =>
        (_lease, Key, FencingToken, IsHeld) =
            (lease, KvText.Decode(key), created, KvCondition.CreatedAt(key, created));

    /// <summary>The key that exists while the lock is held.</summary>
    public string Key { get; }

    /// <summary>A number that is higher for each later holder. Other systems can use it to reject a former one.</summary>
    public long FencingToken { get; }

    /// <summary>The condition that makes a transaction run only while the lock is held.</summary>
    public KvCondition IsHeld { get; }

    /// <summary>Canceled shortly before the lock can expire, after its key is deleted, or when it or its client is disposed. The loss
    /// is final.</summary>
    public CancellationToken Lost => _lease.Lost;

    /// <summary>The claim in the cluster; null for a fake.</summary>
    internal Claim? Claim { get; init; }

    /// <summary>Releases the lock. If it is lost or the cluster is unavailable, that continues in the background.</summary>
    public ValueTask DisposeAsync() => _lease.DisposeAsync();

    /// <summary>Returns whether the lock has been held until now. <see cref="Lost"/> may not have reported a
    /// recent deletion yet.</summary>
    internal async Task<bool> ConfirmAsync() =>
        !Lost.IsCancellationRequested && (Claim is null || await Claim.ConfirmAsync().ConfigureAwait(false));
}
