using System.Net;
using Harness;
using Xunit;

namespace ServerTests;

[Trait("Tier", "faults")]
public sealed class ChangeMemoryTests
{
    private const string Apply = "/v3/changes/apply";

    [Fact]
    public async Task The_smallest_member_limits_a_change_and_carries_one_from_each_member_at_once()
    {
        using var cluster = TestCluster.Plan(3);
        var small = cluster.Nodes[0];
        small.Environment["DOTNET_GCHeapHardLimit"] = $"0x{192 << 20:X}";
        await cluster.StartAllAsync();
        using var json = new JsonClient(cluster.Nodes[1].ClientUrl);
        var tooLarge = Change("refused", megabytes: 21, isCheck: true);

        await Eventually.Holds(
            async () => (await json.PostAsync(Apply, tooLarge)).Body.ToString()
                .Contains($"the memory of member {small.Name} allows only", StringComparison.Ordinal),
            "a member with more memory refuses the change");
        await Task.WhenAll(cluster.Nodes.Select(ApplyThroughAsync));

        await cluster.WhenAppliedAsync();
        using var client = new Client(small.ClientUrl);
        Assert.Equal(1 + cluster.Nodes.Length, await client.RevisionAsync());
        Assert.DoesNotContain("OutOfMemory", small.Process!.Log, StringComparison.Ordinal);
    }

    private static async Task ApplyThroughAsync(Node node)
    {
        using var json = new JsonClient(node.ClientUrl);
        var change = Change(node.Name, megabytes: 18, isCheck: false);
        await Eventually.Holds(
            async () => (await json.PostAsync(Apply, change)).Status == HttpStatusCode.OK,
            $"{node.Name} applies its change");
    }

    private static string Change(string name, int megabytes, bool isCheck)
    {
        var value = Convert.ToBase64String(new byte[1_000_000]);
        var puts = Enumerable.Range(0, megabytes)
            .Select(number => JsonClient.Base64($"{name}/{number}"))
            .Select(key => $$"""{"request_put":{"key":"{{key}}","value":"{{value}}"} }""");
        return $$"""
            {"id":"{{JsonClient.Base64(name.PadRight(16))}}","check_only":{{(isCheck ? "true" : "false")}},
            "allow_large":true,"txn":{"success":[{{string.Join(',', puts)}}]} }
            """;
    }
}
