using System.Text.Json;
using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Tests --leader-priority. The core's tests and the simulator have the cases.</summary>
[Trait("Tier", "faults")]
public sealed class LeaderPriorityTests
{
    [Fact]
    [Trait("Tier", "ci")]
    public async Task A_member_with_a_higher_priority_takes_over_after_it_has_started()
    {
        using var cluster = TestCluster.Plan(3, "--election-timeout=4000");
        var (others, preferred) = (cluster.Nodes[..2], cluster.Nodes[2]);
        await Task.WhenAll(others.Select(node => node.Start().WhenReadyAsync()));
        using var writer = new Client(others[0].ClientUrl);
        await writer.Kv.PutAsync(new() { Key = Google.Protobuf.ByteString.CopyFromUtf8("before") });

        await preferred.Start("--leader-priority=7").WhenReadyAsync();

        using var client = new Client(preferred.ClientUrl);
        await Eventually.Holds(client.LeadsAsync, "the preferred member leads");
        Assert.Equal(["before"], (await client.ReadAllAsync("b", serializable: false)).Keys);
        using var http = new HttpClient { Timeout = Eventually.TimeLimit };
        using var body = new StringContent("{}");
        using var response = await http.PostAsync($"{preferred.ClientUrl}/v3/maintenance/status", body);
        using var status = JsonDocument.Parse(await response.Content.ReadAsStringAsync());
        Assert.Equal("7", status.RootElement.GetProperty("leaderPriority").GetString());
    }
}
