using System.Net;
using System.Text.Json.Nodes;

namespace Kv.Client.Tests.Faults;

/// <summary>Another program fills the disk of one member.</summary>
[Trait("Tier", "system")]
[Trait("Needs", "linux")]
public sealed class FullDiskTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("kv-full-disk-").FullName;
    private readonly HttpClient _http = new();

    public void Dispose()
    {
        _http.Dispose();
        Directory.Delete(_directory);
    }

    [Fact]
    [Trait("Tier", "ci")]
    public async Task A_member_serves_writes_while_it_takes_entries_and_then_its_clients_leave_it()
    {
        using var disk = await SmallDisk.MountAsync("ext4", _directory, bytes: 1L << 30);
        using var cluster = TestCluster.Plan(3);
        var (full, other) = (cluster.Nodes[0], cluster.Nodes[1]);
        await StartAsync(cluster);
        var access = new Access(cluster.Endpoints.Split(','));
        using var direct = Connect(new([full.ClientUrl]));
        using var clients = Connect(access);
        using var shell = ModuleDriver.Connect(access with { Urls = [other.ClientUrl] });
        using var admin = TestClients.Client((access with { Urls = [other.ClientUrl] }).ConnectionString);
        var status = JsonNode.Parse(await KvCtl.RunAsync([.. Flags(full), "endpoint", "status", "-w=json"]))!;
        var id = (ulong)status[0]!["Status"]!["header"]!["member_id"]!;
        await KvCtl.RunAsync([.. access.Flags, "move-leader", $"{id:x}"]);

        await LeaveLessThanTheReserveAsync(full);
        await Eventually.Holds(
            async () => (await _http.GetStringAsync($"{full.ClientUrl}/metrics"))
                .Contains("\netcd_server_is_leader 0"),
            "the leader hands over");
        Assert.Equal(HttpStatusCode.OK, await GetAsync(full, "readyz"));
        await direct.EachAsync(async client => Assert.Equal(Outcome.Applied, await client.PutAsync("early")));
        await clients.EachAsync(
            async client => Assert.Equal(Outcome.Applied, await client.PutAsync("early")));
        Assert.Equal("Degraded True n1", await VerdictAsync(shell));
        var health = await KvCtl.TryAsync([.. access.Flags, "endpoint", "health"]);
        var unhealthy = Assert.Single(health.Error.Split('\n'), line => line.Contains(" is unhealthy: "));
        Assert.Matches($"^{full.ClientUrl} .*the disk is full", unhealthy);

        var value = new string('x', 1_000_000);
        for (var i = 0; i < 12; i++)
        {
            await admin.PutAsync($"large/{i}", value);
        }

        await full.Process!.WhenLoggedAsync("this member is not ready");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await GetAsync(full, "readyz/disk"));
        await clients.EachAsync(async client =>
        {
            Assert.Equal(Outcome.Applied, await client.PutAsync(client.Name));
            Assert.Equal(1, (await admin.GetAsync(client.Name))!.Version);
        });
        await direct.EachAsync(
            async client => Assert.NotEqual(Outcome.Applied, await client.PutAsync("refused")));
        Assert.Null(await admin.GetAsync("refused"));
        Assert.Equal("Degraded True n1", await VerdictAsync(shell));

        File.Delete(Path.Combine(_directory, "other"));
        await Eventually.Holds(
            async () => await GetAsync(full, "readyz") == HttpStatusCode.OK, "n1 is ready");
        await direct.EachAsync(async client => Assert.Equal(Outcome.Applied, await client.PutAsync("late")));
        await Eventually.Holds(
            async () => await VerdictAsync(shell) == "Healthy True ", "the cluster is healthy");
    }

    [Fact]
    public async Task All_tools_report_a_full_disk_that_stops_the_writes()
    {
        using var disk = await SmallDisk.MountAsync("ext4", _directory, bytes: 1L << 30);
        using var cluster = TestCluster.Plan(1);
        var node = cluster.Nodes[0];
        await StartAsync(cluster);
        using var shell = ModuleDriver.Connect(new([node.ClientUrl]));
        await KvCtl.RunAsync([.. Flags(node), "auth", "disable"]);

        await LeaveLessThanTheReserveAsync(node);
        var refusal = await ModuleDriver.RunAsync(
            shell, "try { Set-KvKey a b } catch { \"$_ $($_.ErrorDetails.RecommendedAction)\" }");
        Assert.Contains("database space exceeded", refusal);
        Assert.Contains("Get-KvClusterStatus", refusal);
        Assert.DoesNotContain("alarm", refusal, StringComparison.OrdinalIgnoreCase);

        Assert.Equal("Unhealthy False n1", await VerdictAsync(shell));
        var health = await KvCtl.TryAsync(["--endpoints", node.ClientUrl, "endpoint", "health"]);
        Assert.Contains("the disk is full", health.Error);
        var view = JsonNode.Parse(await _http.GetStringAsync($"{node.ClientUrl}/console/api/cluster"))!;
        Assert.Equal("writes", (string?)view["members"]![0]!["figures"]!["problems"]![0]!["kind"]);
        var status = await KvCtl.TryAsync(["--endpoints", node.ClientUrl, "endpoint", "status", "-w=json"]);
        Assert.Matches("\"errors\":.*the disk is full", status.Output);
        Assert.DoesNotContain("verdict", status.Output);

        // No other member could do better, and clients need this one to delete keys.
        Assert.Equal(HttpStatusCode.OK, await GetAsync(node, "readyz"));
    }

    private static string[] Flags(Server node) => new Access([node.ClientUrl]).Flags;

    private static Drivers Connect(Access access) =>
        new(null) { new LibraryDriver(access), new KvctlDriver(access), new ModuleDriver(access) };

    /// <summary>Returns the cluster's health, the result of its test, and the unhealthy members.</summary>
    private static Task<string> VerdictAsync(System.Management.Automation.PowerShell shell) =>
        ModuleDriver.RunAsync(
            shell,
            "$unhealthy = (Get-KvMember | Where-Object IsHealthy -EQ $false).Name;"
            + "\"$((Get-KvClusterStatus).Health) $(Test-KvClusterHealth) $unhealthy\"");

    /// <summary>Starts the cluster with authentication. The first member has the small disk.</summary>
    private async Task StartAsync(TestCluster cluster)
    {
        string[] small = ["--data-dir", Path.Combine(_directory, "data")];
        await Task.WhenAll(
            cluster.Nodes.Select((node, i) => node.Start(i == 0 ? small : []).WhenReadyAsync()));
        await KvCtl.RunAsync("--endpoints", cluster.Endpoints, "user", "add", "root:pw");
        await KvCtl.RunAsync("--endpoints", cluster.Endpoints, "auth", "enable");
        await Eventually.Holds(
            () => new FileInfo(Path.Combine(_directory, "data/member/wal/next.tmp"))
                is { Exists: true, Length: > 16 << 20 },
            "the next segment is reserved");
    }

    private async Task LeaveLessThanTheReserveAsync(Server node)
    {
        var bytes = new DriveInfo(_directory).AvailableFreeSpace - (70 << 20);
        await Command.RunAsync("fallocate", "-l", $"{bytes}", Path.Combine(_directory, "other"));
        await Eventually.Holds(
            async () => await GetAsync(node, "health") == HttpStatusCode.ServiceUnavailable, "/health fails");
    }

    private async Task<HttpStatusCode> GetAsync(Server node, string path)
    {
        using var response = await _http.GetAsync($"{node.ClientUrl}/{path}");
        return response.StatusCode;
    }
}
