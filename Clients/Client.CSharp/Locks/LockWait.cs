using Google.Protobuf;
using Kv.Client.Transport;

namespace Kv.Client;

/// <summary>One call's wait for a lock. It outlasts outages until its timeout, and joins the queue again if it loses its
/// place.</summary>
internal sealed class LockWait(Connection connection, ByteString name, ByteString value, long seconds, TimeSpan timeout)
{
    private KvUnavailableException? _failure;
    private LockState? _lastWait;

    public bool IsElection { get; init; }

    /// <summary>Creates the error for a waiting claim that another client has released. Without this
    /// function, the call joins the queue again.</summary>
    public Func<KvException>? IfReleased { get; init; }

    private string Outcome => KeyText.Printable(
        (IsElection
            ? $"The election '{name.ToStringUtf8()}' was not won in time. "
            : $"The lock '{name.ToStringUtf8()}' could not be acquired in time. ")
        + _lastWait?.DescribeWait());

    /// <exception cref="KvLockTimeoutException">The time ran out behind another holder.</exception>
    public async Task<KvLock> RequireAsync(CancellationToken stop) =>
        await RunAsync(stop).ConfigureAwait(false) ?? throw new KvLockTimeoutException(Outcome);

    /// <summary>Returns null if the time ran out behind another holder.</summary>
    /// <exception cref="KvUnavailableException">The time ran out before the cluster reported a holder.</exception>
    public Task<KvLock?> RunAsync(CancellationToken stop) =>
        connection.Telemetry?.WaitAsync(IsElection ? "Campaign" : "Lock", connection, () => WaitAsync(stop))
        ?? WaitAsync(stop);

    private async Task<KvLock?> WaitAsync(CancellationToken stop)
    {
        using var patience = new CancellationTokenSource(timeout, connection.Time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var limiting = LimitAsync(end);
        try
        {
            KvLock? held;
            do
            {
                held = await QueueAsync(end.Token, patience.Token).ConfigureAwait(false);
            }
            while (held is null && !(patience.IsCancellationRequested && _lastWait is not null));

            return held;
        }
        catch (OperationCanceledException problem)
            when (stop.IsCancellationRequested && _lastWait is not null)
        {
            // For most callers, the token is their timeout.
            throw new OperationCanceledException(Outcome, problem, stop);
        }
        catch (OperationCanceledException)
        {
            connection.ThrowIfStopped(stop);
            return _lastWait is not null ? null : throw _failure ?? connection.Unavailable();
        }
        finally
        {
            await end.CancelAsync().ConfigureAwait(false);
            await limiting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static async Task WatchAsync(LeaseKeeper lease, Claim claim)
    {
        var reason = Claim.Deleted;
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
            lease.End(reason);
        }
    }

    /// <summary>Ends the calls at the timeout. Even a free lock takes several, so a short timeout is extended while they succeed, up to
    /// the limit of any call.</summary>
    private async Task LimitAsync(CancellationTokenSource end)
    {
        var (begun, settings) = (connection.Time.GetTimestamp(), connection.Settings);
        await Task.Delay(timeout == TimeSpan.Zero ? settings.CommandTimeout : timeout, connection.Time, end.Token).ConfigureAwait(false);
        while (connection.Time.GetElapsedTime(begun) is var elapsed && elapsed < settings.CommandTimeout
            && Background.Shorter(elapsed, connection.SinceSuccess) < settings.FailoverTimeout * 2)
        {
            await connection.PauseAsync(end.Token).ConfigureAwait(false);
        }

        await end.CancelAsync().ConfigureAwait(false);
    }

    private async Task<KvLock?> QueueAsync(CancellationToken stop, CancellationToken patience)
    {
        // Callers that shared a lease would share the lock.
        var lease = await GrantAsync(stop).ConfigureAwait(false);
        var claim = new Claim(connection, lease, name);
        try
        {
            if (await claim.AcquireAsync(value, stop, patience).ConfigureAwait(false) is null)
            {
                return claim.WasReleased && IfReleased is not null ? throw IfReleased() : null;
            }

            lease.Held = claim;
            _ = Background.Run(() => WatchAsync(lease, claim));
            return new KvLock(new KvLease(lease), claim.Key, claim.Created) { Claim = claim };
        }
        finally
        {
            if (lease.Held is null)
            {
                await claim.RefreshWaitAsync(connection.Settings.FailoverTimeout / 2).ConfigureAwait(false);
                _lastWait = claim.LastWait ?? _lastWait;
                // Usually long enough that a program that exits now leaves no key in the queue.
                await lease.ReleaseAsync(connection.Settings.FailoverTimeout / 2).ConfigureAwait(false);
            }
        }
    }

    private async Task<LeaseKeeper> GrantAsync(CancellationToken stop)
    {
        while (true)
        {
            try
            {
                return await LeaseKeeper.GrantAsync(connection, seconds, stop).ConfigureAwait(false);
            }
            // An endless wait would hide a wrong endpoint or certificate.
            catch (KvUnavailableException problem) when (timeout != Timeout.InfiniteTimeSpan || connection.Latest is not null)
            {
                _failure = problem;
                connection.Settings.Logger?.LockDelayed(problem.Message);
                await connection.PauseAsync(stop).ConfigureAwait(false);
            }
        }
    }
}
