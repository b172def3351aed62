using ServerTests.Joining;
using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Other tests shorten waits and tune the runtime. This one runs the nodes as they ship.</summary>
[Trait("Runs", "alone")]
[Trait("Tier", "ci")]
public sealed class DefaultsTests
{
    [Fact]
    public async Task A_cluster_with_every_default_joins_outlives_a_member_and_backs_up()
    {
        using var hosts = await JoiningHosts.CreateAsync(3);
        hosts.Tuning = [];
        foreach (var name in Environment.GetEnvironmentVariables().Keys.Cast<string>().Where(name => name.Split('_') is ["DOTNET" or "KVNODE" or "ETCD", not "ROOT", ..]))
        {
            hosts.Environment[name] = ServerProcess.Unset;
        }

        int[] all = [0, 1, 2];
        var nodes = Array.ConvertAll(all, host => hosts.Start(host, all, "--backup-to", hosts.PathOf("backup")));
        await hosts.InitAsync(all);
        await Task.WhenAll(nodes.Select(node => node.WhenReadyAsync()));
        Assert.Contains("must stay connected for 10 s", nodes[1].Log + nodes[2].Log, StringComparison.Ordinal);

        nodes[0].Kill();
        await Eventually.Holds(async () => await Record.ExceptionAsync(() => hosts.AsRootAsync(1, "put", "after", "1")) is null, "writes resume");
        await Eventually.Holds(
            async () => (await Command.TryAsync(Tools.KvNode, "backup", "keys", hosts.PathOf("backup"))).Output.Contains(JsonClient.Base64("after"), StringComparison.Ordinal),
            "the backup has the write");
    }
}
