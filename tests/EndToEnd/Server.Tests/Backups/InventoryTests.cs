using System.Net;
using System.Text.Json.Nodes;
using Harness;
using Xunit;
using static Harness.JsonClient;

namespace ServerTests.Backups;

public sealed class InventoryTests : BackupTestBase
{
    [Fact]
    public async Task A_member_its_snapshot_its_backup_and_its_data_have_the_same_inventory()
    {
        var (backup, snapshot) = (Path.Combine(Folder, "backup"), Path.Combine(Folder, "kv.db"));
        using var cluster = await TestCluster.StartAsync(1, "--backup-to", backup);
        var node = cluster.Nodes[0];
        using var client = new JsonClient(node.ClientUrl);
        await FillAsync(client);
        await KvCtl.RunAsync(
            "--endpoints", node.ClientUrl, "--user", "root:pw", "snapshot", "save", snapshot);
        await WhenUploadedAsync(node);

        Assert.False((await GetAsync(null)).IsServed);
        Assert.False((await GetAsync("bob")).IsServed);
        var running = (await GetAsync("root")).Text;
        node.Kill();
        var status = await KvNodeAsync("backup", "status", backup, "-w", "json");
        var check = await TryKvNodeAsync("check", "-w", "json", "--data-dir", node.DataDirectory);

        var inventory = JsonNode.Parse(running)!;
        Assert.True((bool)inventory["authEnabled"]!);
        Assert.Equal(["bob app", "root root"], Rows("users", user => $"{user["name"]} {user["roles"]![0]}"));
        Assert.Equal(2, Rows("users", user => $"{user["passwordId"]}").Distinct().Count());
        Assert.DoesNotContain("$2", running, StringComparison.Ordinal);
        Assert.Equal(
            ["app WRITE YQ== Yg=="],
            Rows("roles", role => $"{role["name"]} "
                + string.Join(' ', role["permissions"]![0]!.AsObject().Select(field => field.Value))));
        Assert.Equal(
            ["deploy true 250 anna on web1", "deploy false 200 a client with lease b"],
            Rows("locks", one =>
                $"{JsonClient.Text(one["name"])} {one["isHolder"]} {one["ttl"]} {one["client"]}"));
        Assert.Equal(["bill 5000"], Rows("tasks", task => $"{task["name"]} {task["occurrence"]}"));
        Assert.Equal(node.PeerUrl, (string?)Assert.Single(inventory["peerUrls"]!.AsArray()));
        Assert.All(
            [
                JsonNode.Parse(await KvNodeAsync("snapshot", "inventory", snapshot))!,
                JsonNode.Parse(status)!["inventory"]!,
                JsonNode.Parse(check.Output)!["inventory"]!,
            ],
            other => Assert.Equal(WithoutIndex(inventory), WithoutIndex(other)));

        IEnumerable<string> Rows(string list, Func<JsonNode, string> describe) =>
            inventory[list]!.AsArray().Select(row => describe(row!));

        async Task<(bool IsServed, string Text)> GetAsync(string? user)
        {
            using var http = new HttpClient();
            if (user is not null)
            {
                var login = await client.PostAsync(
                    "/v3/auth/authenticate", $$"""{"name":"{{user}}","password":"pw"}""");
                http.DefaultRequestHeaders.TryAddWithoutValidation("Authorization", $"{login.Body["token"]}");
            }

            using var response = await http.GetAsync($"{node.ClientUrl}/kv/inventory");
            return (response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
        }
    }

    /// <summary>Logins and the backup add log entries between the reports.</summary>
    private static string WithoutIndex(JsonNode inventory)
    {
        var copy = inventory.DeepClone().AsObject();
        Assert.True((ulong)copy["index"]! > 1);
        copy.Remove("index");
        return copy.ToJsonString();
    }

    private static async Task FillAsync(JsonClient client)
    {
        // The holder's note is long enough to be stored in a file.
        var note = "kv-lock; machine=web1; user=anna; padding=" + new string('x', 2_000);
        const string Record = "kv-task 1\nschedule; cron=@daily; zone=UTC; machine=m; first=1; seen=1\n"
            + "run; at=5000; outcome=Succeeded; attempt=1";
        (string Path, string Json)[] requests =
        [
            ("lease/grant", """{"ID":11,"TTL":200}"""),
            ("lease/grant", """{"ID":12,"TTL":250}"""),
            Put("deploy/c", note, lease: 12),
            Put("deploy/b", "", lease: 11),
            Put("services/1", "not a lock", lease: 11),
            Put("kv-tasks/bill/record", Record, lease: 0),
            Put("kv-tasks/removed/record", Record, lease: 0),
            ("kv/deleterange", $$"""{"key":"{{Base64("kv-tasks/removed/record")}}"}"""),
            Put("released/b", "", lease: 11),
            ("kv/deleterange", $$"""{"key":"{{Base64("released/b")}}"}"""),
            ("auth/role/add", """{"name":"app"}"""),
            ("auth/role/grant",
                """{"name":"app","perm":{"permType":"WRITE","key":"YQ==","range_end":"Yg=="}}"""),
            ("auth/user/add", """{"name":"bob","password":"pw"}"""),
            ("auth/user/grant", """{"user":"bob","role":"app"}"""),
            ("auth/user/add", """{"name":"root","password":"pw"}"""),
            ("auth/user/grant", """{"user":"root","role":"root"}"""),
            ("auth/enable", "{}"),
        ];
        foreach (var (path, json) in requests)
        {
            Assert.Equal(HttpStatusCode.OK, (await client.PostAsync("/v3/" + path, json)).Status);
        }

        static (string, string) Put(string key, string value, int lease) => ("kv/put",
            $$"""{"key":"{{Base64(key)}}","value":"{{Base64(value)}}","lease":{{lease}}}""");
    }
}
