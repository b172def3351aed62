using Kv.Client.Core.Leases;
using Kv.Client.Transport;

namespace Kv.Client;

/// <summary>A lease that renews itself until it is disposed or lost. Its keys are deleted when it ends.</summary>
public sealed class KvLease : IAsyncDisposable
{
    private readonly Func<CancellationToken> _lost;
    private readonly Func<ValueTask> _release;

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

    /// <param name="timeLimit">How long a release waits for the cluster.</param>
    internal static KvLease Of(LeaseKeeper keeper, TimeSpan timeLimit)
    {
        var lost = new CancellationTokenSource();
        keeper.OnEnd(() => Cancel(lost));
        return new(keeper.Id, keeper.TimeToLive, ReadLost, () => new(keeper.ReleaseAsync(timeLimit)));

        // Asking the keeper cancels the token if the lease has expired during a pause of the process.
        CancellationToken ReadLost()
        {
            _ = keeper.HasEnded;
            return lost.Token;
        }
    }

    private static void Cancel(CancellationTokenSource lost)
    {
        try
        {
            // Callbacks may block or throw, and must not wait for the pool. The handle is set before the
            // first one runs.
            Background.RunOnThread(lost.Cancel);
            lost.Token.WaitHandle.WaitOne();
        }
        catch (TaskSchedulerException)
        {
            // The process cannot have more threads.
            _ = lost.CancelAsync();
        }
    }
}
