using System.Diagnostics.CodeAnalysis;
using Kv.Client.Core.Calls;
using Kv.Client.Core.Host;
using Kv.Client.Core.Messages;

namespace Kv.Client.Core.Leases;

/// <summary>Renews a lease, reports its loss, and revokes it at the end. A loss is final.</summary>
[SuppressMessage("Design", "CA1001", Justification = "Callers use the token after the lease has ended.")]
internal sealed class LeaseKeeper
{
    private static readonly TimeSpan RevokePause = TimeSpan.FromSeconds(1);

    private readonly ClusterClient _client;
    private readonly CancellationTokenSource _ended = new();
    private readonly object _gate = new();
    private LeaseState _state;
    private DateTime _renewedOnWallClock;
    private Action? _onEnd;
    private string? _loss;
    private volatile bool _hasEnded;
    private int _isReleased;

    private LeaseKeeper(ClusterClient client, Renewal grant, ClientObserver observer)
    {
        (_client, Lease, Observer) = (client, grant.Response, observer);
        (_state, _renewedOnWallClock) = (LeaseState.Of(grant), client.Runtime.UtcNow);
    }

    /// <summary>The lease as granted.</summary>
    public LeaseResponse Lease { get; }

    public long Id => Lease.Id;

    public TimeSpan TimeToLive => TimeSpan.FromSeconds(Lease.Ttl);

    public ClientObserver Observer { get; }

    /// <summary>The lock whose key must exist for the lease to count as held.</summary>
    public IHeldKey? Held { get; set; }

    /// <summary>Canceled soon after the end, on another thread.</summary>
    public CancellationToken Ended => _ended.Token;

    /// <summary>True if the lease was released, has ended, or may have ended.</summary>
    public bool HasEnded
    {
        get
        {
            // After a pause of the process, the caller may run before the timer.
            EndIfExpired();
            return _hasEnded;
        }
    }

    /// <summary>True if the renewals were too late, so that an end need not be another client's
    /// act.</summary>
    public bool MayHaveExpired =>
        Remaining == TimeSpan.Zero
            || _client.Runtime.UtcNow - _renewedOnWallClock >= LeaseState.SafeLife(State.Life);

    public bool IsDue => Now >= State.RenewalTime;

    public bool IsOverdue => Now - State.Renewed >= State.Life.Times(0.5);

    public TimeSpan Remaining => Durations.Clamp(State.LossTime - Now);

    private TimeSpan Now => _client.Runtime.Now;

    private LeaseState State
    {
        get
        {
            lock (_gate)
            {
                return _state;
            }
        }
    }

    /// <param name="id">With 0, the server chooses an id. A grant with an id is not repeated.</param>
    public static async Task<LeaseKeeper> GrantAsync(
        ClusterClient client, long seconds, Call call, long id = 0)
    {
        var grant = await client.GrantAsync(seconds, call, () => id, isRepeatable: id == 0)
            .ConfigureAwait(false);
        var keeper = new LeaseKeeper(client, grant, client.ObserverOf(call));
        (keeper.Observer as ILeaseObserver)?.LeaseStarted(keeper);
        _ = client.Runtime.Run(keeper.KeepAsync);
        return keeper;
    }

    /// <summary>Sets an action that has run before any caller sees the end. It must return quickly.</summary>
    public void OnEnd(Action action)
    {
        lock (_gate)
        {
            _onEnd = action;
            if (_hasEnded)
            {
                action();
            }
        }
    }

    /// <summary>Returns whether the lease is still valid, including a revocation since the last
    /// renewal.</summary>
    public async Task<bool> ConfirmAsync(Call call)
    {
        try
        {
            Apply(await _client.RenewAsync(Id, call).ConfigureAwait(false));
        }
        catch (Exception problem) when (problem is IFailed)
        {
            // The lease outlasts an outage for as long as its last renewal is valid.
        }

        return !HasEnded;
    }

    /// <summary>Revokes the lease in the background. Waits for that only if the lease was still
    /// held.</summary>
    public async Task ReleaseAsync(TimeSpan timeLimit)
    {
        if (Interlocked.Exchange(ref _isReleased, 1) == 1)
        {
            return;
        }

        var wasHeld = !HasEnded;
        End(null);
        var revoking = _client.Runtime.Run(RevokeAsync);
        if (wasHeld && !await _client.Runtime.EndsWithinAsync(revoking, Durations.Min(timeLimit, Remaining))
            .ConfigureAwait(false))
        {
            Observer.RevokeDelayed(Id);
        }
    }

    public void Apply(Renewal renewal)
    {
        lock (_gate)
        {
            EndIfExpired();
            if (renewal.Response.Ttl <= 0)
            {
                End("it has expired or was revoked");
            }
            else if (!_hasEnded)
            {
                (_state, _renewedOnWallClock) = (_state.After(renewal), _client.Runtime.UtcNow);
            }
        }
    }

    /// <summary>Stops the renewals, after which the lease expires. Does not call the observer.</summary>
    /// <param name="loss">The reason to report; null if the end is intended.</param>
    public void End(string? loss)
    {
        lock (_gate)
        {
            if (!_hasEnded)
            {
                _onEnd?.Invoke();
                (_loss, _hasEnded) = (loss, true);
                _client.Runtime.CancelLater(_ended);
            }
        }
    }

    private void EndIfExpired()
    {
        if (Remaining == TimeSpan.Zero)
        {
            End("no renewal succeeded in time");
        }
        else if (_client.IsClosed)
        {
            End(null);
        }
    }

    private async Task KeepAsync()
    {
        using var scope = new Scope(Ended, _client.Closed);
        _ = RenewAsync(new(scope.Token) { Observer = Observer, IsBackground = true }).Observed();
        while (!HasEnded)
        {
            await Task.WhenAny(_client.Runtime.SleepAsync(Remaining, scope.Token)).ConfigureAwait(false);
        }

        if (_loss is { } loss)
        {
            Observer.LeaseLost(Id, loss);
        }
    }

    private async Task RenewAsync(Call call)
    {
        var hasFailed = false;
        while (!HasEnded)
        {
            await _client.Runtime.SleepAsync(State.RenewalTime - Now, call.Stop).ConfigureAwait(false);
            try
            {
                Apply(await _client.RenewAsync(Id, call, State.Life).ConfigureAwait(false));
                if (hasFailed && !_hasEnded)
                {
                    hasFailed = false;
                    Observer.RenewalRecovered(Id);
                }
            }
            catch (Exception problem) when (problem is IFailed)
            {
                // Even a refusal may pass, for example once the password file is updated.
                hasFailed = true;
                Observer.RenewalFailed(Id, problem.Message);
                await _client.PauseAsync(call.Stop).ConfigureAwait(false);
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
                await _client.RevokeAsync(Id, new() { Observer = Observer, IsBackground = true })
                    .ConfigureAwait(false);
                return;
            }
            catch (Exception problem) when (problem.Is(FailureKind.Unavailable))
            {
                await _client.Runtime.SleepAsync(RevokePause, CancellationToken.None).ConfigureAwait(false);
            }
            catch (Exception problem) when (problem is IFailed || _client.IsClosed)
            {
                Observer.RevokeFailed(Id, problem.Message);
                return;
            }
        }
    }
}
