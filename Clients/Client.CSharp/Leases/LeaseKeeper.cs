using Grpc.Core;
using Kv.Client.Transport;
using Kv.Node.Net;
using Kv.Node.Protos;

namespace Kv.Client;

/// <summary>Renews a lease, reports its loss, and revokes it at the end.</summary>
internal sealed class LeaseKeeper : IAsyncDisposable
{
    private static readonly TimeSpan RevokePause = TimeSpan.FromSeconds(1);

    private readonly Connection _connection;
    private readonly TimeSpan _life;
    private readonly CancellationTokenSource _lost = new();
    private readonly CancellationTokenSource _ended = new();
    private readonly Lock _gate = new();
    private string? _loss;
    private long _renewed;
    private bool _isReleased;

    private LeaseKeeper(Connection connection, LeaseGrantResponse lease, long sent)
    {
        (_connection, _life, _renewed) = (connection, LeaseCalls.Life(lease.TTL), sent);
        (Id, TimeToLive) = (lease.ID, TimeSpan.FromSeconds(lease.TTL));
        connection.Guard.Add(this);
        _ = Background.Run(RenewAsync);
    }

    public long Id { get; }

    public TimeSpan TimeToLive { get; }

    /// <summary>The lock whose key must exist for the lease to count as held.</summary>
    public Claim? Held { get; set; }

    /// <summary>The token for the application.</summary>
    public CancellationToken Lost
    {
        get
        {
            // After a pause of the process, the caller may run before the guard.
            EndIfExpired();
            return _lost.Token;
        }
    }

    /// <summary>The token for the client's own work, which the application's callbacks cannot delay.</summary>
    public CancellationToken Ended => _ended.Token;

    public bool HasEnded => _ended.IsCancellationRequested;

    public bool IsDue => SinceRenewal >= ClientRules.RenewalInterval(_life);

    public bool IsOverdue => SinceRenewal >= _life / 2;

    public TimeSpan Remaining => Background.Clamp(ClientRules.SafeLife(_life) - SinceRenewal);

    private TimeSpan SinceRenewal => _connection.Time.GetElapsedTime(Volatile.Read(ref _renewed));

    public static async Task<LeaseKeeper> GrantAsync(Connection connection, long seconds, CancellationToken stop)
    {
        var (response, sent) = await LeaseCalls.GrantAsync(connection, seconds, stop).ConfigureAwait(false);
        return new(connection, response, sent);
    }

    public ValueTask DisposeAsync() => ReleaseAsync(_connection.Settings.CommandTimeout);

    /// <summary>Revokes the lease in the background. Waits for that only if the lease was still held.</summary>
    public async ValueTask ReleaseAsync(TimeSpan patience)
    {
        if (Interlocked.Exchange(ref _isReleased, true))
        {
            return;
        }

        var wasHeld = !Lost.IsCancellationRequested;
        End(null);
        var revoking = Background.Run(RevokeAsync);
        if (wasHeld)
        {
            await revoking.WaitAsync(Background.Shorter(patience, Remaining)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!revoking.IsCompleted)
            {
                _connection.Settings.Logger?.RevokeDelayed(Id);
            }
        }
    }

    /// <summary>Records the result of a renewal.</summary>
    public void Apply(LeaseKeepAliveResponse response, long sent)
    {
        if (response.TTL <= 0)
        {
            End("it has expired or was revoked");
            return;
        }

        lock (_gate)
        {
            Volatile.Write(ref _renewed, Math.Max(_renewed, sent));
        }
    }

    public void EndIfExpired()
    {
        if (Remaining == TimeSpan.Zero)
        {
            End("no renewal succeeded in time");
        }
        else if (_connection.Closed.IsCancellationRequested)
        {
            End(null);
        }
    }

    /// <summary>Stops the renewals and cancels <see cref="Lost"/>. Runs no code of the application, not even its logger.</summary>
    /// <param name="loss">The reason to log; null if the end is intended.</param>
    public void End(string? loss)
    {
        lock (_gate)
        {
            if (HasEnded)
            {
                return;
            }

            _loss = loss;
            _ = _ended.CancelAsync();
            try
            {
                // Callbacks may block or throw, and must not wait for the pool. The handle is set before the first one runs.
                Background.RunOnThread(_lost.Cancel);
                _lost.Token.WaitHandle.WaitOne();
            }
            catch (TaskSchedulerException)
            {
                // The process cannot have more threads.
                _ = _lost.CancelAsync();
            }
        }
    }

    private async Task RenewAsync()
    {
        // The guard sleeps by the system's clock, so a test's clock needs a timer.
        using var expiry = _connection.Time.CreateTimer(_ => EndIfExpired(), null, Remaining, Timeout.InfiniteTimeSpan);
        using var closing = _connection.Closed.Register(() => End(null));
        try
        {
            while (true)
            {
                var pause = Background.Clamp(ClientRules.RenewalInterval(_life) - SinceRenewal);
                await Task.Delay(pause, _connection.Time, Ended).ConfigureAwait(false);
                EndIfExpired();
                try
                {
                    var (response, sent) = await LeaseCalls.RenewAsync(_connection, Id, _life, Ended).ConfigureAwait(false);
                    Apply(response, sent);
                    expiry.Change(Remaining, Timeout.InfiniteTimeSpan);
                }
                catch (KvException problem)
                {
                    // Even a refusal may pass, for example once the password file is updated.
                    _connection.Settings.Logger?.RenewalFailed(Id, problem.Message);
                    await _connection.PauseAsync(Ended).ConfigureAwait(false);
                }
            }
        }
        catch (Exception problem) when (problem is OperationCanceledException or ObjectDisposedException)
        {
            End(null);
            if (_loss is { } loss)
            {
                _connection.Telemetry?.NoteLostLease();
                _connection.Settings.Logger?.LeaseLost(Id, loss);
            }
        }
    }

    /// <summary>Continues past the time to live, because a new leader starts that time again.</summary>
    private async Task RevokeAsync()
    {
        while (true)
        {
            try
            {
                await _connection.ReadAsync(Rpc.LeaseRevoke, new LeaseRevokeRequest { ID = Id }).ConfigureAwait(false);
                return;
            }
            catch (KvUnavailableException)
            {
                await Task.Delay(RevokePause, _connection.Time).ConfigureAwait(false);
            }
            catch (Exception problem) when (problem is KvException or ObjectDisposedException)
            {
                if (problem is not KvException { StatusCode: StatusCode.NotFound })
                {
                    _connection.Settings.Logger?.RevokeFailed(Id, problem.Message);
                }

                return;
            }
        }
    }
}
