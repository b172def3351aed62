using Harness;
using ServerTests.Recovery;
using Xunit;

namespace ServerTests;

[Trait("Tier", "faults")]
public sealed class RemovedMemberTests
{
    [Fact]
    public async Task A_member_that_has_missed_a_removal_does_not_pass_the_new_data_key_to_that_member()
    {
        using var cluster = await TestCluster.StartAsync(7);
        var (lagging, removed, control) = (cluster.Nodes[4], cluster.Nodes[5], cluster.Nodes[6]);
        var others = cluster.Nodes[..4];
        using var json = new JsonClient(removed.ClientUrl);
        var status = await json.PostAsync("/v3/maintenance/status", "{}");
        var id = ulong.Parse((string)status.Body["header"]!["member_id"]!);
        await SecretAccess.PutAsync(others[0].ClientUrl, "password", "text");
        await cluster.WhenAppliedAsync();
        Array.ForEach([lagging, removed, control], node => node.Kill());
        var leader = await TestCluster.LeaderAsync(others);
        var endpoint = $"--endpoints={leader.ClientUrl}";
        await Eventually.Holds(
            async () => (await KvCtl.TryAsync(endpoint, "member", "remove", $"{id:x}")).ExitCode == 0,
            "the member is removed");
        await KvCtl.RunAsync(endpoint, "data-key", "replace");

        // Without a leader, the lagging member gets the key, but not the log with the removal.
        var follower = others.First(node => node != leader);
        await WhenItHasTheNewKeyAsync(follower);
        Array.ForEach([.. others.Except([follower])], node => node.Kill());
        lagging.Start();
        await WhenItHasTheNewKeyAsync(lagging);
        Array.ForEach([follower, lagging], node => node.Kill());
        lagging.Start();
        removed.Start();
        await lagging.Process!.WhenLoggedAsync($"connected to peer {id:x}");

        // The removed member was connected first, so it would get the key no later than this one.
        control.Start();
        await WhenItHasTheNewKeyAsync(control);

        Assert.Equal(1, CountKeys(removed));
    }

    private static int CountKeys(Node node) =>
        File.ReadLines(Path.Combine(node.DataDirectory, "member/data-keys")).Count(line => line[0] != '#');

    private static Task WhenItHasTheNewKeyAsync(Node node) =>
        Eventually.Holds(() => CountKeys(node) == 2, $"{node.Name} has the new data key");
}
