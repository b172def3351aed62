using System.Text.Json.Nodes;
using ServerTests.Joining;
using Harness;
using Xunit;

namespace ServerTests;

/// <summary>One table of situations, in each of which <c>kvnode check</c> must predict the start.</summary>
[Trait("Tier", "faults")]
public sealed class SituationTests : IDisposable
{
    private readonly List<IDisposable> _running = [];

    public void Dispose() => _running.ForEach(one => one.Dispose());

    [Theory]
    [InlineData("new", "create", "ok", "this is a new member")]
    [InlineData("stopped", "recover", "ok", "log up to index")]
    [InlineData("another address", "recover", "warning", "kvctl member update")]
    [InlineData("another cluster", "refuse", "failed", "--initial-cluster makes this member")]
    [InlineData("lost data", "refuse", "failed", "has already been bootstrapped")]
    [InlineData("lost log", "refuse", "failed", "has snapshots but no log")]
    [InlineData("damaged log", "refuse", "failed", "; remove this member from the cluster")]
    [InlineData("member/roster", "refuse", "failed", "roster is damaged")]
    [InlineData("member/outdated", "refuse", "failed", "If this is the only copy left")]
    [InlineData("restore.unfinished", "refuse", "failed", "was interrupted")]
    [InlineData("salvage-replace.unfinished", "refuse", "failed", "was interrupted")]
    [InlineData("forced without data", "refuse", "failed", "requires the data directory of a member")]
    [InlineData("silent members", null, "warning", "no other member in --initial-cluster responded")]
    public async Task The_check_and_the_start_agree(
        string situation, string? start, string grade, string text)
    {
        var (flags, data) = await ArrangeAsync(situation);
        var before = Files(data);

        var check = await Command.TryAsync(Tools.KvNode, ["check", "-w", "json", .. flags]);

        var report = JsonNode.Parse(check.Output)!;
        var finding = Assert.Single(report["checks"]!.AsArray(), one => $"{one!["text"]}".Contains(text))!;
        Assert.Equal((start, grade), ((string?)report["start"], (string?)finding["grade"]));
        Assert.Equal(grade == "failed" ? 1 : 0, check.ExitCode);
        Assert.Equal(before, Files(data));

        using var node = ServerProcess.Start(Tools.KvNode, flags);
        if (start is "create" or "recover")
        {
            await node.WhenReadyAsync();
            await (grade == "ok" ? Task.CompletedTask : node.WhenLoggedAsync(text));
        }
        else
        {
            Assert.Equal(1, await node.WhenExitedAsync());
            Assert.Contains(
                grade == "failed" ? $"{finding["text"]}" : text, node.Log, StringComparison.Ordinal);
        }
    }

    /// <summary>These situations need TLS.</summary>
    [Theory]
    [Trait("Wine", "unsupported")]
    [InlineData("hosts of two clusters", "refuse", "failed", "the hosts belong to different clusters")]
    [InlineData("hosts of another cluster", "recover", "warning", "--join lists another one")]
    [Trait("Tier", "ci")]
    public Task They_also_agree_about_joining(string situation, string start, string grade, string text) =>
        The_check_and_the_start_agree(situation, start, grade, text);

    [Fact]
    public async Task The_report_has_the_facts_of_a_stopped_member_and_guesses_none_of_a_running_one()
    {
        using var cluster = await TestCluster.StartAsync(1);
        var node = cluster.Nodes[0];
        var put = JsonNode.Parse(
            await KvCtl.RunAsync("--endpoints", node.ClientUrl, "put", "k", "v", "-w", "json"));
        string[] check = ["check", .. node.Flags, "--write-out=json"];
        var running = JsonNode.Parse((await Command.TryAsync(Tools.KvNode, check)).Output)!;
        Assert.Equal(("running", null), ((string?)running["start"], running["revision"]));

        node.Kill();
        var report = JsonNode.Parse(await Command.RunAsync(Tools.KvNode, check))!;

        Assert.Equal($"{(ulong)put!["header"]!["cluster_id"]!:x}", (string?)report["clusterId"]);
        Assert.Equal((2, "off"), ((int)report["revision"]!, (string?)report["backup"]));
        Assert.Equal(node.PeerUrl, (string?)report["members"]![0]!["peerUrls"]![0]);
        Assert.True((long)report["freeBytes"]! > 0);
    }

    private static string[] Files(string data) => !Directory.Exists(data) ? [] :
    [
        .. Directory.GetFiles(data, "*", SearchOption.AllDirectories).Order()
            .Select(path => $"{path} {File.GetLastWriteTimeUtc(path):O}"),
    ];

    private async Task<(string[] Flags, string Data)> ArrangeAsync(string situation)
    {
        if (situation.StartsWith("hosts", StringComparison.Ordinal))
        {
            return await ArrangeHostsAsync(hasData: situation == "hosts of another cluster");
        }

        var cluster = TestCluster.Plan(situation is "lost data" or "silent members" ? 2 : 1);
        _running.Add(cluster);
        var (node, data) = (cluster.Nodes[0], cluster.Nodes[0].DataDirectory);
        if (situation is not ("new" or "silent members" or "forced without data"))
        {
            await cluster.StartAllAsync();
            await cluster.WhenAppliedAsync();
            node.Kill();
        }

        var log = Path.Combine(data, "member", "wal");
        switch (situation)
        {
            case "lost data":
                node.Wipe();
                break;
            case "lost log":
                Directory.Delete(log, recursive: true);
                break;
            case "damaged log":
                await File.WriteAllTextAsync(Directory.GetFiles(log, "*.wal").Single(), "damaged");
                break;
            case var file when file.IndexOfAny(['/', '.']) > 0:
                await File.WriteAllTextAsync(Path.Combine(data, file), "text");
                break;
        }

        string[] moved =
            ["--initial-advertise-peer-urls=http://127.0.0.1:1",
                $"--initial-cluster={node.Name}=http://127.0.0.1:1"];
        string[] more = situation switch
        {
            "another address" => [.. moved, "--initial-cluster-state=existing"],
            "another cluster" => moved,
            "silent members" => ["--initial-cluster-state=existing"],
            "forced without data" => ["--force-new-cluster"],
            _ => [],
        };
        return ([.. node.Flags, .. more], data);
    }

    private async Task<(string[] Flags, string Data)> ArrangeHostsAsync(bool hasData)
    {
        var hosts = await JoiningHosts.CreateAsync(3);
        _running.Add(hosts);
        var first = hosts.Start(0, [0]);
        hosts.Start(1, [1]);
        await hosts.InitAsync(0);
        await hosts.InitAsync(1);
        if (hasData)
        {
            first.Kill();
        }

        var host = hasData ? 0 : 2;
        return (hosts.FlagsOf(host, [0, 1]), hosts.PathOf($"n{host}"));
    }
}
