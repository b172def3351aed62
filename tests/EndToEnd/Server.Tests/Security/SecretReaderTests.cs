using Harness;
using ServerTests.Backups;
using ServerTests.Recovery;
using Xunit;

namespace ServerTests;

public sealed class SecretReaderTests : BackupTestBase
{
    private const string Key = "db/password";

    [Fact]
    public async Task The_readers_survive_a_full_store_a_kill_and_a_restore()
    {
        using var cluster = await TestCluster.StartAsync(1, "--bcrypt-cost=4", "--quota-backend-bytes=50000");
        var node = cluster.Nodes[0];
        await CreateUsersAsync(node);
        await KvCtl.TryWithInputAsync("text", [.. As(node, "root"), "secret", "put", Key, "--rotate-by=9d"]);
        using var http = new HttpClient();
        Assert.Equal(1, (await Scrape.OfAsync(http, node.ClientUrl))["kv_secrets_due"]);
        await Eventually.Holds(() => IsFullAsync(node), "the store is full");

        Assert.Equal("text", await KvCtl.RunAsync([.. As(node, "anna"), "secret", "get", Key]));
        node.Kill();
        await node.Start().WhenReadyAsync();

        Assert.Matches(@"anna\W+root\tcomplete", await ListAsync(node, "root"));
        Assert.Matches(@"\troot\t20\S+\t\tincomplete", await ListAsync(node, "anna"));
        var (snapshot, keys) = (Path.Combine(Folder, "kv.db"), Path.Combine(Folder, "data-keys"));
        await KvCtl.RunAsync([.. As(node, "root"), "snapshot", "save", snapshot]);
        await KvCtl.RunAsync([.. As(node, "root"), "data-key", "save", keys]);
        using var restored = await RestoreWithAsync([snapshot, "--data-key-file", keys]);
        Assert.Matches(@"anna\W+root\tincomplete", await ListAsync(restored, "root"));
    }

    [Fact]
    public async Task A_search_of_the_audit_log_follows_a_version_to_its_other_names()
    {
        using var cluster = await TestCluster.StartAsync(1, "--audit-log=auto");
        var url = cluster.Endpoints;
        using var json = new JsonClient(url);
        await SecretAccess.PutAsync(url, Key, "text");
        await SecretAccess.PutAsync(url, "unrelated", "text");
        var reference = (await KvCtl.RunAsync($"--endpoints={url}", "get", Key)).Split('\n')[1].Trim();
        await json.PostAsync("/v3/lease/grant", """{"ID":7,"TTL":600}""");
        var (name, value) = (JsonClient.Base64("vote"), JsonClient.Base64(reference));
        await json.PostAsync(
            "/v3/kv/put", $$"""{"key":"{{JsonClient.Base64("copy")}}","value":"{{value}}"}""");
        await json.PostAsync(
            "/v3/election/campaign", $$"""{"name":"{{name}}","lease":7,"value":"{{value}}"}""");
        foreach (var key in new[] { "copy", "vote/7", "unrelated" })
        {
            await SecretAccess.ReadAsync(url, key);
        }

        var found = await KvCtl.RunAsync($"--endpoints={url}", "audit", Key);

        var reads = found.Split('\n').Select(line => line.Split('\t'))
            .Where(cells => cells is [_, _, "ReadSecret", ..]).Select(cells => cells[3]);
        Assert.Equal(["vote/7", "copy"], reads);
    }

    private static string[] As(Node node, string user) =>
        [$"--endpoints={node.ClientUrl}", $"--user={user}:pw"];

    private static async Task<bool> IsFullAsync(Node node)
    {
        var put = await KvCtl.TryAsync([.. As(node, "root"), "put", $"{Guid.NewGuid()}", new('x', 20_000)]);
        return put.Error.Contains("space exceeded");
    }

    private static async Task<string> ListAsync(Node node, string user) =>
        (await KvCtl.TryAsync([.. As(node, user), "secret", "list", "db/"])).Output;

    private static async Task CreateUsersAsync(Node node)
    {
        string[] commands =
        [
            "user add root:pw", "user grant-role root root", "user add anna:pw", "role add db",
            "role grant-permission db read db/ --prefix", "user grant-role anna db", "auth enable",
        ];
        foreach (var command in commands)
        {
            await KvCtl.RunAsync([$"--endpoints={node.ClientUrl}", .. command.Split(' ')]);
        }
    }
}
