using Etcdserverpb;
using Harness;
using Torture.Hosts;
using Torture.Workload;
using Xunit;
using Cluster = Torture.Hosts.Cluster;
using Member = Torture.Hosts.Member;

namespace Torture;

[Collection(nameof(TestHosts))]
public sealed class HungDiskTests : IDisposable
{
    private const int LeaseSeconds = 10;
    private const string Reason = "no progress";

    private readonly string _directory = Directory.CreateTempSubdirectory("kv-hung-disk-").FullName;
    private readonly HttpClient _http = new();

    public void Dispose()
    {
        _http.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_leader_whose_disk_hangs_is_replaced_reports_why_and_recovers(bool isFrozen)
    {
        string[] healthPaths = ["livez", "readyz", "health"];
        using var cluster = await Cluster.StartAsync(new ClusterSize(3), _directory);
        var hung = await Cluster.LeaderAsync(cluster.Members);
        Member[] others = [.. cluster.Members.Except([hung])];
        var client = others[0].Client;
        var renewed = await GrantAsync(client);
        await using var holder = new LeaseHolder(renewed, [.. others.Select(member => member.Endpoint)]);
        var abandoned = await GrantAsync(client);

        await (isFrozen ? hung.Disk.FreezeAsync(WhileHungAsync) : hung.System.HangSyncsAsync(WhileHungAsync));

        await PutAsync(hung);
        foreach (var path in healthPaths)
        {
            await Eventually.Holds(async () => await FailureOfAsync(hung, path) is null, $"/{path} succeeds again");
        }

        Assert.True(await LeaseHolder.IsAliveAsync(hung.Client, renewed));

        async Task WhileHungAsync()
        {
            await PutAsync(others[0]);
            await Cluster.LeaderAsync(others);
            foreach (var path in healthPaths)
            {
                await Eventually.Holds(
                    async () => (await FailureOfAsync(hung, path))?.Contains(Reason, StringComparison.Ordinal) is true, $"/{path} reports the disk");
            }

            await Eventually.Holds(
                () => hung.Process!.Log.Split('\n').Any(
                    line => line.Contains(Reason, StringComparison.Ordinal) && line.Contains("warn", StringComparison.OrdinalIgnoreCase)),
                "the log has a warning");

            // Once the younger lease has expired, only renewals can have kept the older one.
            var query = new LeaseTimeToLiveRequest { ID = abandoned };
            await Eventually.Holds(
                async () => (await Retry.CallAsync(end => client.Lease.LeaseTimeToLiveAsync(query, deadline: end), "a lease is read")).TTL < 0,
                "the abandoned lease expires");
            Assert.True(await LeaseHolder.IsAliveAsync(client, renewed));
        }
    }

    private static async Task<long> GrantAsync(Client client) => (await Retry.CallAsync(
        end => client.Lease.LeaseGrantAsync(new LeaseGrantRequest { TTL = LeaseSeconds }, deadline: end), "a lease is granted")).ID;

    private static Task<PutResponse> PutAsync(Member member) => Retry.CallAsync(
        end => member.Client.Kv.PutAsync(new PutRequest { Key = MessageMapping.Bytes("k") }, deadline: end), $"{member.Name} accepts a write");

    /// <returns>Null if the check passes.</returns>
    private async Task<string?> FailureOfAsync(Member member, string path)
    {
        using var response = await _http.GetAsync(new Uri($"{member.ClientUrl}/{path}"));
        return response.IsSuccessStatusCode ? null : await response.Content.ReadAsStringAsync();
    }
}
