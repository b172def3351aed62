using System.Diagnostics;
using System.Text.Json.Nodes;
using ServerTests.V2;
using Etcdserverpb;
using Google.Protobuf;
using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Tests a real member whose clock is a year ahead. The simulator has the other cases.</summary>
[Trait("Tier", "interop")]
public sealed class WrongClockTests
{
    private const string Source = "tests/EndToEnd/Server.Tests/Members/wrong-clock.c";

    [Fact]
    public async Task A_leader_whose_clock_is_ahead_is_reported_and_deletes_nothing_early()
    {
        using var cluster = await TestCluster.StartAsync(3, "--auto-compaction-retention=20s", "--enable-v2");
        var library = Path.Combine(cluster.Directory, "wrong-clock.so");
        await Command.RunAsync(
            "/usr/bin/gcc", "-shared", "-fPIC", "-o", library,
            Path.Combine(DocsPage.Repository, Source), "-ldl");
        var leader = await cluster.LeaderAsync();
        var wrong = cluster.Nodes.First(node => node != leader);
        using var client = new Client(leader.ClientUrl);
        using var v2 = new V2Http(leader.ClientUrl);
        await v2.PutAsync("/v2/keys/before", "value=v&ttl=3600");
        var age = Stopwatch.StartNew();
        var put = await client.Kv.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8("key") });
        using var http = new HttpClient { Timeout = Eventually.TimeLimit };
        await Eventually.Holds(HasRecordedAsync, "the member has recorded the time of the write");

        wrong.Kill();
        (wrong.Environment["LD_PRELOAD"], wrong.Environment["CLOCK_ERROR"]) = (library, $"{365 * 86_400}");
        await wrong.Start().WhenReadyAsync();
        await wrong.Process!.WhenLoggedAsync("s ahead of a majority of the voters");
        await Eventually.Holds(
            async () => (await StatusAsync(leader)).Contains(
                $"The clock of member {wrong.Name} is more than 5 seconds ahead", StringComparison.Ordinal),
            "the status names the member");

        using var other = new Client(wrong.ClientUrl);
        var target = (await other.Maintenance.StatusAsync(new StatusRequest())).Header.MemberId;
        await client.Maintenance.MoveLeaderAsync(new MoveLeaderRequest { TargetID = target });
        using var wrongV2 = new V2Http(wrong.ClientUrl);
        await wrongV2.PutAsync("/v2/keys/after", "value=v&ttl=3600");
        await Eventually.Holds(
            async () => (await client.HashAsync()).Compacted >= put.Header.Revision,
            "the old history expires");

        Assert.True(age.Elapsed.TotalSeconds > 19, $"the history is gone after {age.Elapsed}");
        foreach (var key in (string[])["before", "after"])
        {
            var found = JsonNode.Parse((await v2.GetAsync($"/v2/keys/{key}?quorum=true")).Body)!;
            Assert.InRange((long?)found["node"]?["ttl"] ?? 0, 3_000, 3_601);
        }

        async Task<bool> HasRecordedAsync()
        {
            var now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
            using var response = await http.GetAsync($"{wrong.ClientUrl}/kv/revision?at={now}");
            var answer = JsonNode.Parse(await response.Content.ReadAsStringAsync())!;
            return (string?)answer["revision"] == $"{put.Header.Revision}";
        }

        async Task<string> StatusAsync(Node node)
        {
            using var query = new StringContent("{}");
            using var response = await http.PostAsync($"{node.ClientUrl}/v3/maintenance/status", query);
            return await response.Content.ReadAsStringAsync();
        }
    }
}
