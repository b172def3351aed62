// A member whose data differs from that of the others is detected, stops serving, and is replaced. The difference is real: one
// member is restored from a snapshot in which a single value differs.
using Harness;
using Xunit;

namespace ServerTests;

[Trait("Tier", "interop")]
public sealed class CorruptionTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("kv-corrupt-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    /// <summary>The leader waits 20 seconds for the third member. Next to other suites, a start can take longer.</summary>
    [Theory]
    [Trait("Runs", "alone")]
    [InlineData("--feature-gates=InitialCorruptCheck=false", "--corrupt-check-time=500ms")]
    [InlineData("--feature-gates=InitialCorruptCheck=false", "--compact-hash-check-time=500ms")]
    public async Task Only_the_damaged_member_stops_serving(params string[] flags)
    {
        using var cluster = TestCluster.Plan(3, flags);
        await RestoreAsync(cluster, damaged: 2);
        var (sound, damaged) = (cluster.Nodes[0], cluster.Nodes[2]);
        // Two members cannot decide which one is corrupt. A third one can.
        foreach (var process in new[] { sound.Start(), damaged.Start() })
        {
            await process.WhenReadyAsync();
        }

        using var watch = EtcdCtl.Open(damaged.ClientUrl, "watch", "k");
        using (var client = new Client(sound.ClientUrl))
        {
            // The corrupt member may be the leader, and pending calls may fail when it is detected.
            await Eventually.Holds(
                async () => (await EtcdCtl.TryAsync(sound.ClientUrl, EtcdCtl.Briefly, "put", "after", "v")).ExitCode == 0
                    && (await EtcdCtl.TryAsync(sound.ClientUrl, EtcdCtl.Briefly, "compaction", $"{await client.RevisionAsync()}")).ExitCode == 0,
                "a put and a compaction");
        }

        await cluster.Nodes[1].Start().WhenReadyAsync();

        var id = await Membership.IdOfAsync(sound.ClientUrl, damaged);
        await Eventually.Holds(
            async () => await EtcdCtl.RunAsync(sound.ClientUrl, "alarm", "list") == $"memberID:{Convert.ToUInt64(id, 16)} alarm:CORRUPT \n",
            "the damaged member, and no other, has the alarm");
        await cluster.WhenAppliedAsync();
        foreach (var command in new[] { "get k", "put k v", "get k --consistency=s", "lease list", "lock l" })
        {
            var refused = await EtcdCtl.TryAsync(damaged.ClientUrl, command.Split(' '));
            Assert.Contains("etcdserver: corrupt cluster", refused.Error, StringComparison.Ordinal);
        }

        using var limit = new CancellationTokenSource(Eventually.TimeLimit);
        await watch.WaitForExitAsync(limit.Token);
        Assert.Contains("corrupt cluster", await watch.StandardOutput.ReadToEndAsync() + await watch.StandardError.ReadToEndAsync(), StringComparison.Ordinal);

        using (var http = new HttpClient())
        {
            Assert.Equal("ok\n", await http.GetStringAsync($"{sound.ClientUrl}/readyz"));
            Assert.Contains("\"true\"", await http.GetStringAsync($"{sound.ClientUrl}/health"), StringComparison.Ordinal);
            Assert.Equal(System.Net.HttpStatusCode.ServiceUnavailable, (await http.GetAsync($"{damaged.ClientUrl}/readyz")).StatusCode);
            Assert.Equal(System.Net.HttpStatusCode.ServiceUnavailable, (await http.GetAsync($"{damaged.ClientUrl}/health")).StatusCode);
        }

        await KvCtl.RunAsync("--endpoints", sound.ClientUrl, "endpoint", "health");

        // The other members remain available, including the calls needed for the repair.
        await EtcdCtl.RunAsync(sound.ClientUrl, "put", "k", "w");
        Assert.Equal("k\nw\n", await EtcdCtl.RunAsync(cluster.Nodes[1].ClientUrl, "get", "k"));
        await EtcdCtl.RunAsync(damaged.ClientUrl, "member", "list");
        damaged.Kill();
        await damaged.Start().WhenReadyAsync();
        await damaged.Process!.WhenLoggedAsync("does not serve data");
        Assert.NotEqual(0, (await EtcdCtl.TryAsync(damaged.ClientUrl, "get", "k")).ExitCode);

        // After it is removed and added again, its data matches.
        await Membership.RemoveAsync(sound.ClientUrl, damaged);
        await damaged.Process!.WhenExitedAsync();
        Assert.Equal("", await EtcdCtl.RunAsync(sound.ClientUrl, "alarm", "list"));
        cluster.Forget(damaged);
        await Membership.GrowAsync(sound.ClientUrl, cluster.PlanJoiner(flags));
        await DurabilityTests.AssertSame(cluster);
    }

    [Fact]
    [Trait("Tier", "ci")]
    public async Task A_damaged_member_does_not_start()
    {
        using var cluster = TestCluster.Plan(3);
        await RestoreAsync(cluster, damaged: 2);
        var sound = cluster.Nodes.Take(2).Select(node => node.Start()).ToArray();
        foreach (var process in sound)
        {
            await process.WhenReadyAsync();
        }

        var damaged = cluster.Nodes[2].Start();

        Assert.Equal(1, await damaged.WhenExitedAsync());
        Assert.Contains("found data inconsistency with peers", damaged.Log, StringComparison.Ordinal);
        Assert.All(sound, process => Assert.False(process.HasExited));
        await EtcdCtl.RunAsync(cluster.Nodes[0].ClientUrl, "put", "k", "w");
    }

    /// <summary>Restores one member from a different snapshot than the others.</summary>
    private async Task RestoreAsync(TestCluster cluster, int damaged)
    {
        using (var source = await TestCluster.StartAsync(1))
        {
            await EtcdCtl.RunAsync(source.Endpoints, "put", "k", "v");
            await EtcdCtl.RunAsync(source.Endpoints, "snapshot", "save", Path.Combine(_directory, "good.db"));
        }

        // Only the value changes. With a lower index, the member would get a sound snapshot from the leader.
        var bytes = await File.ReadAllBytesAsync(Path.Combine(_directory, "good.db"));
        bytes[bytes.AsSpan().IndexOf("\u0001*\u0001v"u8) + 3] = (byte)'x';
        await File.WriteAllBytesAsync(Path.Combine(_directory, "bad.db"), bytes);
        var initial = string.Join(',', cluster.Nodes.Select(node => $"{node.Name}={node.PeerUrl}"));
        for (var i = 0; i < cluster.Nodes.Length; i++)
        {
            var node = cluster.Nodes[i];
            await Command.RunAsync(Tools.KvNode,
                "snapshot", "restore", Path.Combine(_directory, i == damaged ? "bad.db" : "good.db"), "--skip-hash-check", "--name", node.Name,
                "--bump-revision=0",
                "--data-dir", node.DataDirectory, "--initial-cluster", initial, "--initial-advertise-peer-urls", node.PeerUrl);
        }
    }
}
