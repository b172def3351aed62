using Google.Protobuf;
using Kv.Client.Transport;

namespace Kv.Client;

/// <summary>A held lock, or the leadership of an election. Disposing it releases it.</summary>
public sealed class KvLock : IAsyncDisposable
{
    private readonly KvLease _lease;
    private readonly Task _watching;

    private KvLock(KvLease lease, Claim claim)
    {
        _lease = lease;
        (Key, FencingToken, IsHeld) = (claim.Key.ToStringUtf8(), claim.Created, KvCondition.CreatedAt(claim.Key, claim.Created));
        _watching = Background.Run(() => WatchAsync(claim));
    }

    /// <summary>The key that exists while the lock is held.</summary>
    public string Key { get; }

    /// <summary>A number that is higher for each later holder. Other systems can use it to reject a former one.</summary>
    public long FencingToken { get; }

    /// <summary>The condition that makes a transaction run only while the lock is held.</summary>
    public KvCondition IsHeld { get; }

    /// <summary>Canceled shortly before the lock can expire, after its key is deleted, or when it or its client is disposed. The loss
    /// is final.</summary>
    public CancellationToken Lost => _lease.Lost;

    /// <summary>Releases the lock. If the cluster is unavailable, logs a warning and lets it expire.</summary>
    public async ValueTask DisposeAsync()
    {
        await _lease.DisposeAsync().ConfigureAwait(false);
        await _watching.ConfigureAwait(false);
    }

    /// <summary>Returns null after the timeout. A waiter that loses its place joins the queue again.</summary>
    internal static async Task<KvLock?> AcquireAsync(
        Connection connection, ByteString name, ByteString value, long seconds, TimeSpan timeout, CancellationToken stop)
    {
        using var patience = new CancellationTokenSource(timeout, connection.Time);
        KvLock? held = null;
        do
        {
            // Callers that shared a lease would share the lock.
            var lease = await KvLease.GrantAsync(connection, seconds, stop).ConfigureAwait(false);
            try
            {
                var claim = new Claim(connection, lease, name);
                held = await claim.AcquireAsync(value, stop, patience.Token).ConfigureAwait(false) is null ? null : new KvLock(lease, claim);
            }
            finally
            {
                if (held is null)
                {
                    await lease.DisposeAsync().ConfigureAwait(false);
                }
            }
        }
        while (held is null && !patience.IsCancellationRequested);

        return held;
    }

    private async Task WatchAsync(Claim claim)
    {
        var reason = "the key of its lock was deleted";
        try
        {
            await claim.WhenLostAsync(CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception problem) when (problem is KvException or ObjectDisposedException)
        {
            reason = $"the key of its lock cannot be watched: {problem.Message}";
        }
        finally
        {
            _lease.End(reason);
        }
    }
}
