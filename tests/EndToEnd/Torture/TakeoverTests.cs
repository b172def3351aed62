using Etcdserverpb;
using Harness;
using Torture.Takeover;
using Xunit;

namespace Torture;

public sealed class TakeoverTests
{
    /// <summary>Runs with a low load; scripts/demo-takeover.sh supports more.</summary>
    [Fact]
    public async Task Nobody_notices_that_a_cluster_of_etcd_becomes_one_of_kvnode()
    {
        var result = await Command.TryAsync(
            Path.Combine(Tools.Scripts, "demo-takeover.sh"), "--no-build", "--minutes", "0.1", "--clients", "2", "--patience", "4", "--seed", "1");
        Assert.True(result.ExitCode == 0, result.Output + result.Error);
        Assert.Contains("no client was affected", result.Output, StringComparison.Ordinal);
    }

    /// <summary>etcd members do not discard the remaining lease times reported by others.</summary>
    [Fact]
    public async Task A_renewal_gives_a_lease_its_full_time_when_etcd_leads_again()
    {
        const int ttl = 100;
        var directory = Directory.CreateTempSubdirectory("kv-takeover-").FullName;
        using (var members = new Members("", directory))
        {
            await members.StartAsync();
            var node = members.New[0];
            await members.AddAsync(node);
            await members.PromoteAsync(node);
            await members.LeadAsync(node);
            var leases = (await members.OfAsync(node)).Lease;
            var id = (await leases.LeaseGrantAsync(new LeaseGrantRequest { TTL = ttl })).ID;
            await Members.UntilAsync("some of the time is over", async () => await LeftAsync(leases, id) < ttl - 2);

            await members.LeadAsync(members.Old[0]);

            leases = (await members.OfAsync(members.Old[0])).Lease;
            await Members.UntilAsync("the lease has its full time", async () =>
            {
                using var renewing = leases.LeaseKeepAlive();
                await renewing.RequestStream.WriteAsync(new LeaseKeepAliveRequest { ID = id });
                await renewing.ResponseStream.MoveNext(CancellationToken.None);
                return await LeftAsync(leases, id) >= ttl - 1;
            });
        }

        Directory.Delete(directory, recursive: true);
    }

    private static async Task<long> LeftAsync(Lease.LeaseClient leases, long id) =>
        (await leases.LeaseTimeToLiveAsync(new LeaseTimeToLiveRequest { ID = id })).TTL;
}
