using System.Text.Json.Nodes;
using Harness;
using Xunit;

namespace ServerTests.Security;

[Trait("Needs", "linux")]
public sealed class AuthorTests
{
    [Fact]
    public async Task The_change_of_a_pipeline_has_its_subject_in_the_record_and_one_short_audit_line()
    {
        const string Comment = "commit 1\n{\"user\":\"root\"}";
        using var cluster = new IdentityCluster();
        await cluster.StartAsync($"--audit-log={cluster.Folder}/audit.log");
        var node = cluster.Nodes[0];
        using var client = new ChangeClient(node.ClientUrl, $"{cluster.Folder}/ca.crt");
        await client.LogInAsync("deploy", cluster.Issuer.Token());
        await client.ApplyAsync(ChangeClient.Puts("app/", count: 1_000, "v"), Comment);

        var change = Assert.Single(await client.ListAsync(ChangeClient.KeyOf("app/", 999)));
        Assert.Equal(
            ("deploy", "repo:shop/config:ref:refs/heads/main", Comment),
            (change.User, change.Principal, change.Comment));

        node.Process!.Terminate();
        await node.Process.WhenExitedAsync();
        var lines = await File.ReadAllLinesAsync($"{cluster.Folder}/audit.log");
        var line = JsonNode.Parse(Assert.Single(lines, text => text.Contains("Changes/Apply")))!;
        Assert.Equal((Comment, 900), ((string?)line["comment"], (int?)line["operations_left_out"]));
    }
}
