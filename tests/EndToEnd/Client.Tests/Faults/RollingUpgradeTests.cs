using RawClient = Harness.Client;

namespace Kv.Client.Tests.Faults;

/// <summary>Upgrades a cluster of release 0.8.0 member by member, while clients write.</summary>
[Trait("Tier", "releases")]
[Trait("Needs", "linux")]
public sealed class RollingUpgradeTests
{
    private static readonly string Previous =
        Path.Combine(DocsPage.Repository, "artifacts/previous/0.8.0/kvnode/kvnode");

    private static readonly string Key = ChangeClient.KeyOf("app/", 0);

    [Fact]
    public async Task Members_of_both_releases_apply_the_same_changes_and_can_go_back_until_the_last_upgrade()
    {
        using var cluster = TestCluster.Plan(
            3, "--election-timeout=3000", "--snapshot-count=200", "--snapshot-catchup-entries=20");
        var (first, second, third) = (cluster.Nodes[0], cluster.Nodes[1], cluster.Nodes[2]);
        Array.ForEach(cluster.Nodes, node => node.Program = Previous);
        await cluster.StartAllAsync();
        var writer = new Writer([.. cluster.Nodes.Select(node => node.ClientUrl)], "load/");
        await using (writer)
        {
            await ApplyAsync(first, "before");
            await RestartAsync(first, program: null, writer);
            await ApplyAsync(first, "at a new member");
            await ApplyAsync(third, "at an old member");
            await RestartAsync(second, program: null, writer);
            await RestartAsync(second, Previous, writer);
            await ApplyAsync(second, "downgraded");
            await RestartAsync(second, program: null, writer);
            await RestartAsync(third, program: null, writer);
            await ApplyAsync(second, "upgraded");

            var format = Path.Combine(second.DataDirectory, "member/format");
            await Eventually.Holds(() => File.ReadAllText(format)[0] == '8', "the releases are recorded");
            second.Kill();
            second.Program = Previous;
            Assert.Equal(1, await second.Start().WhenExitedAsync());
            Assert.Contains("use a later kvnode", second.Process!.Log);
            await RestartAsync(second, program: null, writer);
            await writer.WaitForMoreAsync(300);
        }

        await cluster.WhenAppliedAsync();
        List<(uint, long, long)> hashes = [];
        foreach (var node in cluster.Nodes)
        {
            using var changes = new ChangeClient(node.ClientUrl);
            string[] comments = ["upgraded", "downgraded", "at an old member", "at a new member", "before"];
            Assert.Equal(comments, (await changes.ListAsync(Key)).Select(listed => listed.Comment));
            foreach (var comment in comments)
            {
                var text = await KvCtl.RunAsync(
                    $"--endpoints={node.ClientUrl}", "secret", "get", $"secret/{comment}");
                Assert.Equal(comment, text.Trim());
            }

            var listed = await KvCtl.TryAsync($"--endpoints={node.ClientUrl}", "secret", "list", "secret/");
            Assert.Matches("'secret/at a new member' and [34] more .* stored before", listed.Error);
            Assert.Equal(5, (await changes.ListAsync("piped/3")).Length);
            using var member = new RawClient(node.ClientUrl);
            Assert.Empty(await member.FindLostAsync(writer.Acknowledged));
            hashes.Add(await member.HashAsync());
        }

        Assert.Single(hashes.Distinct());
    }

    /// <summary>Applies a change that is too large for a transaction, and runs a command of the new module
    /// that takes several revisions. Also writes a secret.</summary>
    private static async Task ApplyAsync(Server node, string comment)
    {
        using var client = new ChangeClient(node.ClientUrl);
        await client.ApplyAsync(ChangeClient.Puts("app/", count: 1_000, comment), comment);
        await Command.RunAsync("dotnet", Pwsh.Arguments($$"""
            $null = Connect-KvCluster {{node.ClientUrl}}
            1..3 | Set-KvKey -Key { "piped/$_" } -Batch 1 -Comment '{{comment}}'
            Set-KvKey 'secret/{{comment}}' '{{comment}}' -Secret
            """));
    }

    /// <summary>The member misses so many writes that it gets a snapshot. Clients of both releases then read
    /// a secret from it.</summary>
    private static async Task RestartAsync(Server node, string? program, Writer writer)
    {
        node.Kill();
        await writer.WaitForMoreAsync(500);
        node.Program = program;
        await node.Start().WhenReadyAsync();
        await ReadSecretAsync(node, Path.Combine(Path.GetDirectoryName(Previous)!, "kvctl"));
        await ReadSecretAsync(node, Tools.KvCtl);
    }

    private static async Task ReadSecretAsync(Server node, string client)
    {
        string[] words = [$"--endpoints={node.ClientUrl}", "secret", "get", "secret/before"];
        Assert.Equal("before", await Command.RunAsync(client, KvCtl.WithLimits(words)));
    }
}
