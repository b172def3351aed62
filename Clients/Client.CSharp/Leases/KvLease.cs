namespace Kv.Client;

/// <summary>A lease that renews itself until it is disposed or lost. Its keys are deleted when it ends.</summary>
public sealed class KvLease : IAsyncDisposable
{
    private readonly Func<CancellationToken> _lost;
    private readonly Func<ValueTask> _release;

    internal KvLease(LeaseKeeper keeper)
        : this(keeper.Id, keeper.TimeToLive, () => keeper.Lost, keeper.DisposeAsync)
    {
    }

    internal KvLease(long id, TimeSpan timeToLive, Func<CancellationToken> lost, Func<ValueTask> release) =>
        (Id, TimeToLive, _lost, _release) = (id, timeToLive, lost, release);

    /// <summary>The lease's id.</summary>
    public long Id { get; }

    /// <summary>The granted time to live. The server may raise a short one.</summary>
    public TimeSpan TimeToLive { get; }

    /// <summary>Canceled shortly before the lease can expire, when a renewal finds it revoked, or when it or its client is disposed.
    /// The loss is final.</summary>
    public CancellationToken Lost => _lost();

    /// <summary>Revokes the lease. If it is lost or the cluster is unavailable, that continues in the background.</summary>
    public ValueTask DisposeAsync() => _release();
}
