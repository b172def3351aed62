using Checking;
using Etcdserverpb;

namespace Torture.Workload;

/// <summary>Grants leases with keys, renews them for a while, and revokes them or lets them expire.</summary>
internal sealed class LeaseClient(WorkloadContext context, Caller caller, Random random)
{
    private const int Seconds = 3;

    public async Task RunAsync(CancellationToken end)
    {
        while (!end.IsCancellationRequested)
        {
            if (await caller.GrantAsync(context.Any(random), random, Seconds) is not { } lease)
            {
                continue;
            }

            var keys = Enumerable.Range(0, random.Next(1, 4)).Select(i => $"lease/{caller.Id}/{i}").ToArray();
            foreach (var key in keys)
            {
                await caller.AskAsync(context.Any(random), new Put(key, $"{lease.Id:x}", lease.Id));
            }

            using var renewing = CancellationTokenSource.CreateLinkedTokenSource(end);
            renewing.CancelAfter(random.Next(6_000));
            await RenewAsync(context, lease, random, renewing.Token);
            if (random.Next(3) == 0)
            {
                await caller.RevokeAsync(context.Any(random), lease);
            }
            else
            {
                await WaitForExpiryAsync(lease, keys[0], end);
            }
        }
    }

    /// <summary>Renews a lease until the token is cancelled or the lease has expired.</summary>
    public static async Task RenewAsync(WorkloadContext context, LeaseRecord lease, Random random, CancellationToken end)
    {
        while (!end.IsCancellationRequested)
        {
            var called = WorkloadContext.Now;
            var endpoint = context.Any(random);
            var client = endpoint.Client;
            try
            {
                using var call = client.Lease.LeaseKeepAlive(
                    deadline: DateTime.UtcNow.AddSeconds(1), cancellationToken: CancellationToken.None);
                await call.RequestStream.WriteAsync(new LeaseKeepAliveRequest { ID = lease.Id }, CancellationToken.None);
                if (await call.ResponseStream.MoveNext(CancellationToken.None) && context.KnowsLeases(endpoint, called))
                {
                    if (call.ResponseStream.Current.TTL <= 0)
                    {
                        context.History.Gone(lease, "a renewal reported this", WorkloadContext.Now);
                        return;
                    }

                    context.History.Renewed(lease, called);
                }
            }
            catch (Exception e) when (Caller.IsBroken(e))
            {
                // The next attempt uses another endpoint.
                await client.RenewLoginAsync(e);
            }

            await Task.Delay(Seconds * 1000 / 4, end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Reads one of the lease's keys until the lease has expired.</summary>
    private async Task WaitForExpiryAsync(LeaseRecord lease, string key, CancellationToken end)
    {
        while (!end.IsCancellationRequested)
        {
            var read = await caller.AskAsync(context.Any(random), new ReadRange(new KeyRange(key)));
            if (read.Reply is ReadReply reply && !reply.Rows.Any(row => row.Lease == lease.Id))
            {
                return;
            }

            await Task.Delay(100, CancellationToken.None);
        }
    }
}
