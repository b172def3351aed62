using System.Diagnostics;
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

    private Session(Connection connection, LeaseGrantResponse lease, long sent)
    {
        _connection = connection;
        _leases = connection.Lease;
        Id = lease.ID;
        _renewals = RenewAsync(lease.TTL, sent);
    }

    public long Id { get; }

    /// <summary>Canceled as soon as the lease may have expired.</summary>
    public CancellationToken Lost => _lost.Token;

    /// <summary>Grants a lease, and starts to renew it.</summary>
    public static async Task<Session> OpenAsync(Connection connection, long seconds)
    {
        var sent = Stopwatch.GetTimestamp();
        return new Session(connection, await connection.WriteAsync(connection.Lease.LeaseGrantAsync, new LeaseGrantRequest { TTL = seconds }), sent);
    }

    /// <returns>The response, whose time to live is 0 if the lease does not exist.</returns>
    public static Task<LeaseKeepAliveResponse> RenewOnceAsync(Connection connection, long lease, CancellationToken stop = default) =>
        connection.WithLoginAsync(() => SendRenewalAsync(connection, lease, stop)).WaitAsync(stop);

    /// <summary>Converts a time to live for a timer, whose range is smaller.</summary>
    public static TimeSpan Life(long seconds) => TimeSpan.FromSeconds(Math.Clamp(seconds, 0, int.MaxValue / 1000));

    private static async Task<LeaseKeepAliveResponse> SendRenewalAsync(Connection connection, long lease, CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(connection.Settings.CommandTimeout);
        try
        {
            using var call = connection.Lease.LeaseKeepAlive(connection.Streaming(limit.Token));
            await Connection.SendAsync(call, new LeaseKeepAliveRequest { ID = lease });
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

    /// <param name="sent">When the request was sent that returned this time to live. Its response may have been slow.</param>
    private async Task RenewAsync(long seconds, long sent)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(_closed.Token, _lost.Token);
        try
        {
            var hasFailed = false;
            while (Life(seconds) - Stopwatch.GetElapsedTime(sent) is { Ticks: > 0 } left)
            {
                // The timer also fires while a renewal hangs.
                _lost.CancelAfter(left);
                await Task.Delay(hasFailed ? Retry.Pause : left / 3, end.Token);
                try
                {
                    var now = Stopwatch.GetTimestamp();
                    seconds = (await RenewOnceAsync(_connection, Id, end.Token)).TTL;
                    (sent, hasFailed) = (now, false);
                }
                catch (CtlException)
                {
                    // The lease exists until it expires, so another member may still renew it.
                    hasFailed = true;
                }
            }

            await _lost.CancelAsync();
        }
        catch (OperationCanceledException)
        {
        }
    }
}
