using System.Text.RegularExpressions;
using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Tests <c>kvnode salvage</c>, which recovers the remaining data of a damaged data directory.</summary>
[Trait("Tier", "interop")]
public sealed class SalvageTests : IDisposable
{
    private const int Keys = 30;

    // The name contains a space, as is common on Windows.
    private readonly string _directory = Directory.CreateTempSubdirectory("kv salvage-").FullName;

    private string Data => Path.Combine(_directory, "data");

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task A_log_that_lost_its_end_is_served_up_to_there_and_clients_begin_anew()
    {
        await FillAsync();
        var log = Assert.Single(Directory.GetFiles(Path.Combine(Data, "member/wal"), "*.wal"));
        var whole = await File.ReadAllBytesAsync(log);
        Resize(log, 2_000);

        var refused = await Command.TryAsync(Tools.KvNode, "--data-dir", Data);
        Assert.Equal(1, refused.ExitCode);
        Assert.Contains($"\"kvnode salvage '{Data}'\"", refused.Error, StringComparison.Ordinal);

        var told = await Command.RunAsync(Tools.KvNode, "salvage", Path.GetRelativePath(Environment.CurrentDirectory, Data));
        var revision = int.Parse(Regex.Match(told, "Saved: revision ([0-9]+) with").Groups[1].Value);
        Assert.InRange(revision, 3, Keys);
        Assert.Matches($"Missing: revisions {revision + 1} to [0-9]+, and writes after|Writes after revision {revision} may be missing", told);
        Assert.Equal(whole[..2_000], await File.ReadAllBytesAsync(Path.Combine(Data, "member/wal/damaged", Path.GetFileName(log))));

        using var server = await SingleServer.StartAsync(Tools.KvNode, Data);
        Assert.Equal(Expected(revision - 1), await EtcdCtl.RunAsync(server.Url, "get", "k", "--prefix"));
        // Clients that have seen the lost writes must not confuse them with new ones.
        using var watch = EtcdCtl.Open(server.Url, "watch", "k", "--prefix", $"--rev={Keys + 1}");
        Assert.Contains("compacted", await watch.StandardError.ReadLineAsync(), StringComparison.Ordinal);
        // The clock gives a revision above those of earlier recoveries.
        Assert.InRange(await server.Client.RevisionAsync(), 2_000_000_000, long.MaxValue);
    }

    [Fact]
    public async Task Nothing_is_lost_if_a_copy_left_out_only_the_zeros_at_the_end()
    {
        await FillAsync();
        var log = Assert.Single(Directory.GetFiles(Path.Combine(Data, "member/wal"), "*.wal"));
        Resize(log, (await File.ReadAllBytesAsync(log)).AsSpan().LastIndexOfAnyExcept((byte)0) + 1);

        await Command.RunAsync(Tools.KvNode, "salvage", Data);

        using var server = await SingleServer.StartAsync(Tools.KvNode, Data);
        Assert.Equal(Expected(Keys), await EtcdCtl.RunAsync(server.Url, "get", "k", "--prefix"));
    }

    [Fact]
    public async Task A_running_or_undamaged_node_is_left_alone()
    {
        using (await SingleServer.StartAsync(Tools.KvNode, Data))
        {
            await AssertRefusedAsync("stop the node first", Data);
        }

        await AssertRefusedAsync("is not damaged: start the node", Data);
        await AssertRefusedAsync("is not the data directory of a kvnode", _directory);
        Assert.False(Directory.Exists(Path.Combine(Data, "member/wal/damaged")));
    }

    [Fact]
    public async Task A_member_of_several_is_sent_back_to_the_others_unless_they_are_lost()
    {
        using var cluster = await TestCluster.StartAsync(3);
        await EtcdCtl.RunAsync(cluster.Endpoints, "put", "k", "v");
        await DurabilityTests.AssertSame(cluster);
        foreach (var node in cluster.Nodes)
        {
            node.Kill();
        }

        var survivor = cluster.Nodes[0];
        var log = Assert.Single(Directory.GetFiles(Path.Combine(survivor.DataDirectory, "member/wal"), "*.wal"));
        Resize(log, 1 << 20);
        await AssertRefusedAsync("kvctl member remove", survivor.DataDirectory);

        await Command.RunAsync(Tools.KvNode, "salvage", survivor.DataDirectory, "--force-new-cluster");

        // If the other members are running after all, the clusters must not connect to each other.
        cluster.Nodes[1].Start();
        cluster.Nodes[2].Start();
        await survivor.Start().WhenReadyAsync();
        await cluster.Nodes[1].Process!.WhenReadyAsync();
        Assert.Single(await Membership.ListAsync(survivor.ClientUrl));
        using var client = new Client(survivor.ClientUrl);
        Assert.InRange(await client.RevisionAsync(), 1_000_000_000, long.MaxValue);
        Assert.Equal("k\nv\n", await EtcdCtl.RunAsync(survivor.ClientUrl, "get", "k"));
        Assert.Equal(3, (await Membership.ListAsync(cluster.Nodes[1].ClientUrl)).Length);
        Assert.Equal("k\nv\n", await EtcdCtl.RunAsync(cluster.Nodes[1].ClientUrl, "get", "k"));
    }

    private static string Expected(int keys) => string.Concat(Enumerable.Range(1, keys).Select(i => $"k{i:00}\nv\n"));

    private async Task FillAsync()
    {
        using var server = await SingleServer.StartAsync(Tools.KvNode, Data);
        for (var i = 1; i <= Keys; i++)
        {
            await EtcdCtl.RunAsync(server.Url, "put", $"k{i:00}", "v");
        }
    }

    private static void Resize(string path, long length)
    {
        using var file = File.OpenWrite(path);
        file.SetLength(length);
    }

    private static async Task AssertRefusedAsync(string reason, string directory)
    {
        var refused = await Command.TryAsync(Tools.KvNode, "salvage", directory);
        Assert.Equal((1, ""), (refused.ExitCode, refused.Output.StartsWith("Damaged", StringComparison.Ordinal) ? "" : refused.Output));
        Assert.Contains(reason, refused.Error, StringComparison.Ordinal);
    }
}
