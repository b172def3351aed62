using Grpc.Core;
using Kv.Node.Protos;

namespace Kv.Ctl.Client;

/// <summary>A lease that is renewed until the session is closed. Locks and elections end with it.</summary>
internal sealed class Session : IAsyncDisposable
{
    private readonly Connection _connection;
    private readonly Lease.LeaseClient _leases;
    private readonly CancellationTokenSource _lost = new();
    private readonly CancellationTokenSource _closed = new();
    private readonly Task _renewals;

    private Session(Connection connection, LeaseGrantResponse lease)
    {
        _connection = connection;
        _leases = connection.Lease;
        Id = lease.ID;
        _renewals = RenewAsync(TimeSpan.FromSeconds(lease.TTL));
    }

    public long Id { get; }

    /// <summary>Canceled when the lease has expired.</summary>
    public CancellationToken Lost => _lost.Token;

    /// <summary>Grants a lease, and starts to renew it.</summary>
    public static async Task<Session> OpenAsync(Connection connection, long seconds)
    {
        var leases = connection.Lease;
        return new Session(connection, await connection.WriteAsync(leases.LeaseGrantAsync, new LeaseGrantRequest { TTL = seconds }));
    }

    /// <returns>The response, whose time to live is 0 if the lease does not exist.</returns>
    public static async Task<LeaseKeepAliveResponse> RenewOnceAsync(Connection connection, long lease, CancellationToken stop = default)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(connection.Settings.CommandTimeout);
        try
        {
            using var call = connection.Lease.LeaseKeepAlive(connection.Streaming(limit.Token));
            await call.RequestStream.WriteAsync(new LeaseKeepAliveRequest { ID = lease }, limit.Token);
            return await call.ResponseStream.MoveNext(limit.Token)
                ? call.ResponseStream.Current
                : throw new RpcException(new Status(StatusCode.Unavailable, "the server ended the stream"));
        }
        catch (RpcException problem) when (problem.StatusCode == StatusCode.Cancelled)
        {
            stop.ThrowIfCancellationRequested();
            throw await connection.ExplainAsync(new RpcException(new Status(StatusCode.DeadlineExceeded, "")));
        }
        catch (RpcException problem)
        {
            throw await connection.ExplainAsync(problem);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _closed.CancelAsync();
        await _renewals;
        if (!_lost.IsCancellationRequested)
        {
            try
            {
                await _connection.WriteAsync(_leases.LeaseRevokeAsync, new LeaseRevokeRequest { ID = Id });
            }
            catch (CtlException)
            {
                // The lease will expire.
            }
        }

        _lost.Dispose();
        _closed.Dispose();
    }

    private async Task RenewAsync(TimeSpan life)
    {
        var end = DateTime.UtcNow + life;
        try
        {
            while (DateTime.UtcNow < end)
            {
                await Task.Delay(life / 3, _closed.Token);
                try
                {
                    var sent = DateTime.UtcNow;
                    var response = await RenewOnceAsync(_connection, Id, _closed.Token);
                    end = response.TTL > 0 ? sent + TimeSpan.FromSeconds(response.TTL) : DateTime.MinValue;
                }
                catch (CtlException)
                {
                    // The lease exists until it expires, so another member may still renew it.
                }
            }

            await _lost.CancelAsync();
        }
        catch (OperationCanceledException)
        {
        }
    }
}
