using System.Text.Json.Nodes;
using Harness;
using Xunit;

namespace Kv.Ctl.Tests;

public sealed class SecurityTests
{
    [Fact]
    [Trait("Tier", "extended")]
    public async Task One_endpoint_is_enough_to_review_all_members()
    {
        using var cluster = await TestCluster.StartAsync(3, "--audit-log=auto", "--bcrypt-cost=4");
        var (first, last) = (cluster.Nodes[0], cluster.Nodes[2]);
        var leader = await cluster.LeaderAsync();
        string[] setup =
        [
            "user add root:p", "user add anna:p", "role add shop",
            "role grant-permission shop readwrite shop/ --prefix", "user grant-role anna shop", "auth enable",
        ];
        foreach (var command in setup)
        {
            await KvCtl.RunAsync([$"--endpoints={first.ClientUrl}", .. command.Split(' ')]);
        }

        await RunAsync(last, "anna:p", "put shop/a 1");

        Assert.Equal(
            "anna\treadwrite\tshop/\tshop\tall\n", (await RunAsync(first, "anna:p", "access")).Output);
        Assert.Equal(
            "anna\treadwrite\tshop/\tshop\tpart\nroot\treadwrite\t*\troot\tall\n",
            (await RunAsync(first, "root:p", "access s --prefix")).Output);
        var audit = await RunAsync(first, "root:p", "audit shop/ --by anna --since 1h");
        Assert.Matches($"^\\S+Z\tanna\tWrite\tshop/a\tOK\t{last.Name}\n$", audit.Output);
        Assert.Contains(
            "Reads and watches of plain values are not logged", audit.Error, StringComparison.Ordinal);
        var json =
            JsonNode.Parse((await RunAsync(first, "root:p", "audit shop/a --limit 1 -w json")).Output)!;
        Assert.Equal((last.Name, "anna"), ((string?)json["member"], (string?)json["call"]!["user"]));
        var names = string.Join(',', cluster.Nodes.Select(node => node.Name));
        Assert.Contains($"bcrypt-cost\t4\t{names}\t\n", (await RunAsync(first, "root:p", "settings")).Output,
            StringComparison.Ordinal);

        var changed = await KvCtl.TryWithInputAsync(
            "new\n", $"--endpoints={first.ClientUrl}", "--user=anna:p", "user", "passwd", "anna");
        Assert.Equal(new(0, "Password updated\n", ""), changed);
        Assert.Equal(0, (await RunAsync(first, "anna:new", "get shop/a")).ExitCode);

        var follower = cluster.Nodes.First(node => node != leader);
        follower.Kill();
        var partial = await RunAsync(leader, "root:p", "audit");
        Assert.Equal(1, partial.ExitCode);
        Assert.Contains(
            $"the result lacks these members: {follower.Name}", partial.Error, StringComparison.Ordinal);
    }

    private static Task<CommandResult> RunAsync(Node node, string user, string command) =>
        KvCtl.TryAsync([$"--endpoints={node.ClientUrl}", $"--user={user}", .. command.Split(' ')]);
}
