using Kv.Common.Protos;
using Kv.Core.Auth;
using Kv.Node.Api.Lease;
using Kv.Node.Engine.Leases;
using Kv.Node.Platform;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Locks;

/// <summary>The lease of a client in a queue. If the client has none, it is granted a lease of one minute, as in etcd. While the
/// client waits, this node renews that lease. Disposal revokes it, unless it was handed over to the client.</summary>
internal sealed class SessionLease : IAsyncDisposable
{
    /// <summary>Time to live in seconds of a lease granted here.</summary>
    private const long GrantedTtl = 60;

    private static readonly TimeSpan RenewalInterval = TimeSpan.FromSeconds(GrantedTtl / 3.0);

    private readonly LeaseManager _keeper;
    private readonly LeaseCalls? _granted;
    private readonly CancellationTokenSource _ended = new();
    private readonly Task _renewing;
    private bool _isHandedOver;

    private SessionLease(long id, LeaseManager keeper, LeaseCalls? granted)
    {
        (Id, _keeper, _granted) = (id, keeper, granted);
        _renewing = granted is null ? Task.CompletedTask : RenewAsync();
    }

    public long Id { get; }

    /// <param name="id">The client's lease; 0 if it has none.</param>
    /// <exception cref="EtcdException">The lease could not be granted.</exception>
    public static async ValueTask<SessionLease> OpenAsync(
        LeaseManager keeper, LeaseCalls leases, long id, Caller caller, CallToken token)
    {
        if (id != 0)
        {
            return new SessionLease(id, keeper, granted: null);
        }

        var grant = await leases.GrantAsync(new LeaseGrantRequest { TTL = GrantedTtl }, caller, token);
        return new SessionLease(grant.ID, keeper, leases);
    }

    /// <summary>Leaves the lease to the client, which now knows its ID.</summary>
    public void HandOver() => _isHandedOver = true;

    public async ValueTask DisposeAsync()
    {
        await _ended.CancelAsync();
        await _renewing;
        _ended.Dispose();
        if (_granted is null || _isHandedOver)
        {
            return;
        }

        try
        {
            await _granted.RevokeAsync(new LeaseRevokeRequest { ID = Id }, Caller.Node, CancellationToken.None);
        }
        catch (EtcdException)
        {
            // The lease no longer exists, or there is no quorum and it will expire.
        }
    }

    private async Task RenewAsync()
    {
        using var timer = new PeriodicTimer(RenewalInterval);
        try
        {
            while (await timer.WaitForNextTickAsync(_ended.Token))
            {
                await TryRenewAsync();
            }
        }
        catch (OperationCanceledException)
        {
            // The client has received its response.
        }
    }

    private async Task TryRenewAsync()
    {
        try
        {
            await _keeper.RenewAsync(Id, _ended.Token);
        }
        catch (EtcdException)
        {
            // There is currently no leader. A new leader restarts the time to live of every lease.
        }
    }
}
