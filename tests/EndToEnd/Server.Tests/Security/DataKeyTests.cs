using System.Net;
using System.Text.Json.Nodes;
using Harness;
using ServerTests.Recovery;
using Xunit;

namespace ServerTests;

[Trait("Tier", "faults")]
[Trait("Tier", "ci")]
[Trait("Needs", "linux")]
public sealed class DataKeyTests
{
    [Fact]
    public async Task Two_of_three_members_accept_the_first_secret_after_a_restart()
    {
        using var cluster = await TestCluster.StartAsync(3, "--election-timeout=3000");
        Array.ForEach(cluster.Nodes, node => node.Kill());
        await Task.WhenAll(cluster.Nodes[..2].Select(node => node.Start().WhenReadyAsync()));

        await SecretAccess.PutAsync(cluster.Nodes[0].ClientUrl, "first", "text");

        await cluster.Nodes[2].Start().WhenReadyAsync();
        Assert.Equal("text", await SecretAccess.ReadAsync(cluster.Nodes[2].ClientUrl, "first"));
    }

    [Fact]
    public async Task A_member_writes_its_file_again_after_a_deletion_or_a_damage()
    {
        using var cluster = await TestCluster.StartAsync(1);
        var node = cluster.Nodes[0];
        await SecretAccess.PutAsync(node.ClientUrl, "k", "text");
        var content = await File.ReadAllTextAsync(KeysOf(node));
        bool IsRestored() => File.Exists(KeysOf(node)) && File.ReadAllText(KeysOf(node)) == content;

        File.Delete(KeysOf(node));
        await Eventually.Holds(IsRestored, "the deleted file is back");
        await File.WriteAllTextAsync(KeysOf(node), "damage");
        await Eventually.Holds(IsRestored, "the damaged file is replaced");
        File.Delete(KeysOf(node));
        node.Process!.Terminate();
        await node.Process.WhenExitedAsync();

        await node.Start().WhenReadyAsync();
        Assert.Equal("text", await SecretAccess.ReadAsync(node.ClientUrl, "k"));
    }

    [Fact]
    public async Task A_missing_key_is_reported_until_its_file_is_copied_back()
    {
        using var cluster = await TestCluster.StartAsync(1);
        var node = cluster.Nodes[0];
        await SecretAccess.PutAsync(node.ClientUrl, "k", "text");
        node.Kill();
        File.Move(KeysOf(node), KeysOf(node) + ".saved");
        await node.Start().WhenReadyAsync();
        using var http = new HttpClient();

        await node.Process!.WhenLoggedAsync("this member lacks the data key");
        Assert.Equal(1, (await Scrape.OfAsync(http, node.ClientUrl))["kv_data_keys_missing"]);
        Assert.Equal(
            HttpStatusCode.ServiceUnavailable, (await http.GetAsync($"{node.ClientUrl}/health")).StatusCode);
        var health = await KvCtl.TryAsync($"--endpoints={node.ClientUrl}", "endpoint", "health");
        Assert.Contains("lacks the data key", health.Output + health.Error);

        File.Move(KeysOf(node) + ".saved", KeysOf(node));
        await Eventually.Holds(
            async () => (await http.GetAsync($"{node.ClientUrl}/health")).IsSuccessStatusCode,
            "the member is healthy");
        Assert.Equal("text", await SecretAccess.ReadAsync(node.ClientUrl, "k"));
    }

    [Fact]
    public async Task A_member_that_cannot_write_its_file_accepts_no_secret()
    {
        using var cluster = await TestCluster.StartAsync(1);
        var node = cluster.Nodes[0];
        await SecretAccess.PutAsync(node.ClientUrl, "k", "text");
        Directory.CreateDirectory(KeysOf(node) + ".new");
        File.Delete(KeysOf(node));

        await node.Process!.WhenLoggedAsync("cannot be checked or written");

        using var client = new JsonClient(node.ClientUrl);
        var reply = await client.PostAsync("/v3/secrets/store", """{"secrets":[{"key":"aw=="}]}""");
        Assert.Contains("cannot store a data key", reply.Body.ToJsonString());
    }

    /// <summary>The store may use half of the heap of 256 MiB, and these secrets take 120 MiB.</summary>
    [Fact]
    public async Task A_replacement_needs_little_memory_and_continues_after_an_interruption()
    {
        using var cluster = TestCluster.Plan(1, "--quota-backend-bytes=1000000000");
        var node = cluster.Nodes[0];
        node.Environment["DOTNET_GCHeapHardLimit"] = "10000000";
        await cluster.StartAllAsync();
        var text = new string('s', 500_000);
        for (var i = 0; i < 250; i++)
        {
            await SecretAccess.PutAsync(node.ClientUrl, $"k{i}", text);
        }

        using var client = new JsonClient(node.ClientUrl);
        using var interruption = new CancellationTokenSource();
        var first = client.PostAsync("/v3/secrets/datakey/replace", "{}", interruption.Token);
        await Eventually.Holds(
            async () => await IsUnfinishedAsync() || first.IsCompleted, "the replacement runs");
        await interruption.CancelAsync();
        await ((Task)first).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        var second = await client.PostAsync("/v3/secrets/datakey/replace", "{}");

        // On a fast machine, the first replacement can finish before its interruption.
        Assert.True(second.Status == HttpStatusCode.OK, second.Body.ToJsonString());
        var keys = File.ReadLines(KeysOf(node)).Count(line => line[0] != '#');
        Assert.Equal((bool?)second.Body["is_continued"] == true ? 2 : 3, keys);
        Assert.False(await IsUnfinishedAsync());
        Assert.Equal(text, await SecretAccess.ReadAsync(node.ClientUrl, "k249"));
        Assert.DoesNotContain("OutOfMemory", node.Process!.Log);

        async Task<bool> IsUnfinishedAsync() =>
            (await client.PostAsync("/v3/maintenance/status", "{}")).Body["warnings"] is JsonArray warnings
            && warnings.ToJsonString().Contains("replacement of the data key", StringComparison.Ordinal);
    }

    private static string KeysOf(Node node) => Path.Combine(node.DataDirectory, "member/data-keys");
}
