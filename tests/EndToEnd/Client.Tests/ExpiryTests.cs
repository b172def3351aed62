using System.Text.Json.Nodes;

namespace Kv.Client.Tests;

[Collection(SharedServer.Name)]
public sealed class ExpiryTests(SharedServer server)
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly KvClient _kv = server.Client;

    [Fact]
    public async Task An_update_keeps_the_expiry()
    {
        var revision = await _kv.PutAsync("expiry/updated", "old", Hour);
        var lease = await LeaseOfAsync(_kv, "expiry/updated");
        Assert.True(await _kv.TryUpdateAsync("expiry/updated", "new", revision));
        Assert.Equal(lease, await LeaseOfAsync(_kv, "expiry/updated"));
        Assert.False(await _kv.TryUpdateAsync("expiry/missing", "new", revision));
    }

    [Fact]
    public async Task Refreshes_from_all_clients_share_one_lease()
    {
        using var other = new KvClient(server.ConnectionString);
        await _kv.TryCreateAsync("expiry/shared", "", Hour);
        var first = (await _kv.GetAsync("expiry/shared"))!;
        KvClient[] clients = [_kv, other, _kv, other];
        await Task.WhenAll(clients.Select(kv => kv.PutAsync(first.Key, "", Hour)));
        var writes = await _kv.WatchKeyAsync(first.Key, first.ModRevision + 1).Take(4).ToListAsync();
        Assert.All(writes, write => Assert.Equal(first.LeaseId, write.Changes[0].Entry!.LeaseId));
    }

    [Fact]
    [Trait("Tier", "extended")]
    public async Task A_refresh_restarts_the_time()
    {
        await _kv.PutAsync("expiry/renewed", "", Hour);
        await Eventually.Holds(async () => await RemainingAsync() < 3598, "the lease ages");
        await Eventually.Holds(RefreshAsync, "the time restarts");

        async Task<bool> RefreshAsync()
        {
            await _kv.PutAsync("expiry/renewed", "", Hour);
            return await RemainingAsync() >= 3598;
        }

        async Task<long> RemainingAsync()
        {
            var lease = await LeaseOfAsync(_kv, "expiry/renewed");
            var json = await RunAsync(server.Server.Endpoint, $"lease timetolive {lease:x} -w json");
            return (long)JsonNode.Parse(json)!["ttl"]!;
        }
    }

    [Fact]
    public async Task A_refresh_neither_takes_nor_ends_a_lease_with_another_purpose()
    {
        await using var session = await _kv.GrantLeaseAsync(Hour);
        await _kv.Transaction().Put("expiry/a", "", session).Put("expiry/b", "", session).CommitAsync();
        await _kv.PutAsync("expiry/a", "", Hour);
        var own = await LeaseOfAsync(_kv, "expiry/a");
        Assert.NotEqual(session.Id, own);

        await RunAsync(server.Server.Endpoint, $"put expiry/copy x --lease={own:x}");
        await _kv.PutAsync("expiry/a", "", Hour / 2);
        Assert.NotEqual(own, await LeaseOfAsync(_kv, "expiry/a"));
        Assert.Equal(own, await LeaseOfAsync(_kv, "expiry/copy"));

        await _kv.PutAsync("expiry/copy", "", Hour);
        Assert.NotEqual(own, await LeaseOfAsync(_kv, "expiry/copy"));
        Assert.Equal(session.Id, await LeaseOfAsync(_kv, "expiry/b"));
    }

    [Fact]
    [Trait("Tier", "extended")]
    public Task A_refresh_needs_only_permission_to_write_its_key() => RefreshAsUserAsync(Tools.KvNode);

    [Fact]
    [Trait("Tier", "interop")]
    public Task A_refresh_works_with_etcd() => RefreshAsUserAsync(Tools.Etcd);

    private static async Task RefreshAsUserAsync(string program)
    {
        using var cluster = TestCluster.Plan(1, "--bcrypt-cost=4");
        cluster.Nodes[0].Program = program;
        await cluster.StartAllAsync();
        string[] setup =
        [
            "user add root:pw", "user grant-role root root", "user add app:pw", "role add app",
            "role grant-permission app readwrite app/ --prefix", "role grant-permission app write inbox",
            "user grant-role app app", "auth enable",
        ];
        foreach (var command in setup)
        {
            await RunAsync(cluster.Endpoints, command);
        }

        using var kv = TestClients.Client($"Endpoints={cluster.Endpoints};User=app;Password=pw");
        await kv.PutAsync("inbox", "", Hour);
        await kv.PutAsync("app/a", "", Hour);
        var lease = await LeaseOfAsync(kv, "app/a");
        Assert.True(await kv.TryUpdateAsync("app/a", "", await kv.PutAsync("app/a", "", Hour)));
        Assert.False(await kv.TryUpdateAsync("app/missing", "", 1));
        Assert.Equal(lease, await LeaseOfAsync(kv, "app/a"));

        await RunAsync(cluster.Endpoints, $"--user=root:pw put copy x --lease={lease:x}");
        await kv.PutAsync("app/a", "", Hour);
        Assert.NotEqual(lease, await LeaseOfAsync(kv, "app/a"));
    }

    private static Task<string> RunAsync(string endpoint, string command) =>
        KvCtl.RunAsync([$"--endpoints={endpoint}", .. command.Split(' ')]);

    private static async Task<long> LeaseOfAsync(KvClient kv, string key) =>
        (await kv.GetAsync(key))!.LeaseId;
}
