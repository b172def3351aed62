using Harness;
using Xunit;

namespace ServerTests.Recovery;

/// <summary>Tests members whose machines were cloned, or restored from a disk image.</summary>
[Trait("Tier", "faults")]
public sealed class CopiedDataTests
{
    [Fact]
    [Trait("Needs", "linux")]
    public async Task A_clone_and_a_restored_follower_exit_and_name_the_cause()
    {
        using var cluster = await TestCluster.StartAsync(3);
        await Rosters.WhenSavedAsync(cluster.Nodes);
        var leader = await cluster.LeaderAsync();
        var follower = cluster.Nodes.First(node => node != leader);
        var image = Path.Combine(cluster.Directory, "image");
        follower.Kill();
        await Command.RunAsync("cp", "-R", follower.DataDirectory, image);
        await follower.Start().WhenReadyAsync();

        var ports = Ports.Free(2);
        using var clone = ServerProcess.Start(Tools.KvNode,
        [
            .. follower.Flags, "--data-dir", image,
            "--listen-client-urls", $"http://127.0.0.1:{ports[0]}", "--listen-peer-urls", $"http://127.0.0.1:{ports[1]}",
        ]);
        Assert.Equal(1, await clone.WhenExitedAsync());
        Assert.Contains($"at {follower.PeerUrl}, so {image} is a copy of its data", clone.Log, StringComparison.Ordinal);
        await KvCtl.RunAsync("--endpoints", follower.ClientUrl, "put", "k", "v");

        follower.Kill();
        Assert.Equal(1, await follower.Start("--data-dir", image).WhenExitedAsync());
        Assert.Matches("fatal .*restored from an older copy", follower.Process!.Log);

        leader.Kill();
        Assert.Equal(1, await follower.Start("--data-dir", image).WhenExitedAsync());
        Assert.Matches("fatal .*restored from an older copy", follower.Process.Log);
    }
}
