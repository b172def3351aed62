using System.Diagnostics;
using Etcdserverpb;
using Harness;

namespace Torture.Workload;

/// <summary>Renews a lease twice a second through each endpoint, without waiting for earlier renewals.</summary>
internal sealed class LeaseHolder : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private readonly CancellationTokenSource _end = new();
    private readonly Task _renewing;

    public LeaseHolder(long lease, Endpoint[] endpoints) => _renewing = RunAsync(lease, endpoints);

    /// <summary>The longest time in which no renewal was sent, because this process had no CPU time.</summary>
    public TimeSpan LongestPause { get; private set; }

    /// <summary>Renews a lease once.</summary>
    /// <returns>The granted seconds; 0 if the lease has expired, null without a response.</returns>
    public static async Task<long?> RenewAsync(Client client, long lease)
    {
        try
        {
            using var call = client.Lease.LeaseKeepAlive(deadline: Caller.Deadline);
            await call.RequestStream.WriteAsync(new LeaseKeepAliveRequest { ID = lease });
            return await call.ResponseStream.MoveNext(CancellationToken.None) ? call.ResponseStream.Current.TTL : null;
        }
        catch (Exception e) when (Caller.IsBroken(e))
        {
            return null;
        }
    }

    /// <summary>Repeats a renewal until there is a response, and returns whether the lease still exists.</summary>
    public static async Task<bool> IsAliveAsync(Client client, long lease)
    {
        long? granted = null;
        await Eventually.Holds(async () => (granted = await RenewAsync(client, lease)) is not null, "a renewal gets a response");
        return granted > 0;
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _renewing;
        _end.Dispose();
    }

    private async Task RunAsync(long lease, Endpoint[] endpoints)
    {
        var renewals = new List<Task>();
        while (!_end.IsCancellationRequested)
        {
            var pause = Stopwatch.StartNew();
            renewals.AddRange(endpoints.Select(endpoint => RenewAsync(endpoint.Client, lease)));
            await Task.Delay(Interval, _end.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            LongestPause = pause.Elapsed > LongestPause ? pause.Elapsed : LongestPause;
        }

        await Task.WhenAll(renewals);
    }
}
