using Grpc.Core;
using Kv.Client.Transport;
using Kv.Node.Protos;

namespace Kv.Client;

/// <summary>A lease that renews itself until it is disposed or lost. Its keys are deleted when it ends.</summary>
public sealed class KvLease : IAsyncDisposable
{
    /// <summary>The share of the time to live that the client relies on. The rest covers clock drift and the time to stop.</summary>
    private const double SafeShare = 0.9;

    private const string Expired = "no renewal succeeded in time";

    private readonly Connection _connection;
    private readonly TimeSpan _life;
    private readonly CancellationTokenSource _lost = new();
    private readonly Task _renewing;
    private long _renewed;
    private bool _isDisposed;

    private KvLease(Connection connection, LeaseGrantResponse lease, long sent)
    {
        (_connection, _life, _renewed) = (connection, LeaseCalls.Life(lease.TTL), sent);
        (Id, TimeToLive) = (lease.ID, TimeSpan.FromSeconds(lease.TTL));
        _renewing = Background.Run(RenewAsync);
    }

    /// <summary>The lease's id.</summary>
    public long Id { get; }

    /// <summary>The granted time to live. The server may raise a short one.</summary>
    public TimeSpan TimeToLive { get; }

    /// <summary>Canceled shortly before the lease can expire, when a renewal finds it revoked, or when it or its client is disposed.
    /// The loss is final.</summary>
    public CancellationToken Lost
    {
        get
        {
            // After a pause of the process, the caller may run before the timer.
            if (Remaining == TimeSpan.Zero)
            {
                End(Expired);
            }
            else if (_connection.Closed.IsCancellationRequested)
            {
                End(null);
            }

            return _lost.Token;
        }
    }

    private TimeSpan SinceRenewal => _connection.Time.GetElapsedTime(Volatile.Read(ref _renewed));

    private TimeSpan Remaining => Background.Clamp((_life * SafeShare) - SinceRenewal);

    /// <summary>Revokes the lease. If the cluster is unavailable, logs a warning and lets it expire.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, true))
        {
            return;
        }

        End(null);
        await _renewing.ConfigureAwait(false);
        var limit = TimeSpan.FromTicks(Math.Min(Remaining.Ticks, _connection.Settings.CommandTimeout.Ticks));
        try
        {
            if (limit > TimeSpan.Zero)
            {
                await _connection.ReadAsync(Rpc.LeaseRevoke, new LeaseRevokeRequest { ID = Id }, limit).ConfigureAwait(false);
            }
        }
        catch (KvException problem) when (problem.StatusCode == StatusCode.NotFound)
        {
            // It has already ended.
        }
        catch (Exception problem) when (problem is KvException or ObjectDisposedException)
        {
            _connection.Settings.Logger?.RevokeFailed(Id, problem.Message);
        }
    }

    internal static async Task<KvLease> GrantAsync(Connection connection, long seconds, CancellationToken stop)
    {
        var (response, sent) = await LeaseCalls.GrantAsync(connection, seconds, stop).ConfigureAwait(false);
        return new(connection, response, sent);
    }

    /// <summary>Stops the renewals and cancels <see cref="Lost"/>. Its callbacks run elsewhere, since they may block or
    /// throw.</summary>
    /// <param name="loss">The reason to log; null if the end is intended.</param>
    internal void End(string? loss)
    {
        var isFirst = !_lost.IsCancellationRequested;
        _ = _lost.CancelAsync();
        if (isFirst && loss is not null)
        {
            _connection.Settings.Logger?.LeaseLost(Id, loss);
        }
    }

    private async Task RenewAsync()
    {
        // The timer also fires while a renewal hangs.
        using var expiry = _connection.Time.CreateTimer(_ => End(Expired), null, Remaining, Timeout.InfiniteTimeSpan);
        using var closing = _connection.Closed.Register(() => End(null));
        try
        {
            while (true)
            {
                await Task.Delay(Background.Clamp((_life / 3) - SinceRenewal), _connection.Time, _lost.Token).ConfigureAwait(false);
                try
                {
                    var (response, sent) = await LeaseCalls.RenewAsync(_connection, Id, _life, Lost).ConfigureAwait(false);
                    if (response.TTL <= 0)
                    {
                        return;
                    }

                    Volatile.Write(ref _renewed, sent);
                    expiry.Change(Remaining, Timeout.InfiniteTimeSpan);
                }
                catch (KvException problem)
                {
                    // Even a refusal may pass, for example once the password file is updated.
                    _connection.Settings.Logger?.RenewalFailed(Id, problem.Message);
                    await _connection.PauseAsync(_lost.Token).ConfigureAwait(false);
                }
            }
        }
        catch (Exception problem) when (problem is OperationCanceledException or ObjectDisposedException)
        {
            End(null);
        }
        finally
        {
            End("it has expired or was revoked");
        }
    }
}
