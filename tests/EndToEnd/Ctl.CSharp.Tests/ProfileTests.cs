using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using Harness;
using Kv.Client.Transport;
using Kv.Ctl.Tests.Comparison;
using Xunit;

namespace Kv.Ctl.Tests;

[Collection(OneByOne.Name)]
[Trait("Tier", "extended")]
public sealed class ProfileTests(TwoStores servers) : IDisposable
{
    private const string WayOut = "import a new profile";

    private readonly string _folder = Directory.CreateTempSubdirectory("kv-profile-").FullName;

    private string Profile => Path.Combine(_folder, "test.kvprofile");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("put profile/a 1")]
    [InlineData("put profile/a 1 --user=anna:secret")]
    [InlineData("get profile/a --as-of=0s")]
    [InlineData("watch profile/a")]
    [InlineData("lock profile/lock")]
    [InlineData("elect profile/election --listen")]
    [InlineData("lease keep-alive 1")]
    [InlineData("endpoint health")]
    [InlineData("endpoint status --cluster")]
    [InlineData("defrag")]
    [InlineData("check perf")]
    [InlineData("snapshot save FILE")]
    public async Task Another_cluster_is_refused(string command)
    {
        await SaveAsync(servers.KvUrl, servers.OtherUrl);
        var (exitCode, _, error) = await TryAsync(command);
        Assert.NotEqual(0, exitCode);
        Assert.Contains(WayOut, error, StringComparison.Ordinal);
        Assert.Empty(await new Cli(servers.OtherUrl).RunAsync("get", "profile/", "--prefix"));
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task The_id_applies_to_each_endpoint_of_the_profile_and_to_no_other()
    {
        await SaveAsync(servers.KvUrl, $"{servers.KvUrl}, {servers.OtherUrl}");
        Assert.Contains(WayOut, (await TryAsync("endpoint status")).Error, StringComparison.Ordinal);

        await SaveAsync(servers.KvUrl, servers.KvUrl);
        Assert.Equal(0, (await TryAsync("put profiled 1")).ExitCode);
        using var mirror = Open("make-mirror", "--prefix=profiled", servers.OtherUrl);
        await Eventually.Holds(
            async () => (await TryAsync($"get profiled --endpoints={servers.OtherUrl}")).Output.Length > 0,
            "the key is mirrored");
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task Commands_follow_a_successor()
    {
        var id = await SaveAsync(servers.KvUrl, servers.KvUrl);
        using var successor = await TestCluster.StartAsync(1, $"--replaces-clusters={id:x}");
        await SaveAsync(servers.KvUrl, successor.Endpoints);
        var lease = (await new Cli(successor.Endpoints).RunAsync("lease", "grant", "600")).Split(' ')[1];
        string[] commands =
        [
            "put profile/a 1", $"lease keep-alive --once {lease}", "endpoint health",
            "endpoint status --cluster", "defrag", "snapshot save FILE",
        ];
        foreach (var command in commands)
        {
            var (exitCode, _, error) = await TryAsync(command);
            Assert.True(exitCode == 0, $"{command}: {error}");
        }

        await Eventually.Holds(
            async () => (await TryAsync("get profile/a --as-of=0s")).ExitCode == 0,
            "the successor has recorded the time of a revision");
        using var watch = Open("watch", "profile/a", "--rev=1", "--one-line");
        using var holder = Open("lock", "profile/lock");
        using var leader = Open("elect", "profile/election", "me");
        Assert.Equal("PUT\tprofile/a\t1", await watch.LineAsync());
        Assert.StartsWith("profile/lock/", await holder.LineAsync(), StringComparison.Ordinal);
        Assert.StartsWith("profile/election/", await leader.LineAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_command_for_each_endpoint_leaves_out_the_replaced_cluster()
    {
        var id = await SaveAsync(servers.KvUrl, servers.KvUrl);
        using var successor = await TestCluster.StartAsync(1, $"--replaces-clusters={id:x}");
        await SaveAsync(servers.KvUrl, $"{servers.KvUrl}, {successor.Endpoints}");

        // kvctl waits only a second for the successor, which a busy machine may exceed.
        await Eventually.Holds(
            async () => await TryAsync("defrag") is (not 0, var output, var error)
                && error.Contains(
                    $"{servers.KvUrl} belongs to cluster {id:x}, which cluster", StringComparison.Ordinal)
                && Encoding.UTF8.GetString(output)
                    == $"Finished defragmenting etcd member[{successor.Endpoints}]\n",
            "only the successor is defragmented");
    }

    [Fact]
    public async Task The_channel_for_a_blocked_thread_pool_names_the_cluster()
    {
        var id = await SaveAsync(servers.KvUrl, servers.KvUrl);
        var url = new Uri(servers.KvUrl);
        using var socket = new TcpClient(url.Host, url.Port);
        var channel = new BlockingChannel(socket.GetStream(), url);
        Assert.Single(channel.Call(Rpc.MemberList, Headers.Of(new("", id)), [new()]));
        Assert.Empty(channel.Call(Rpc.MemberList, Headers.Of(new("", id + 1)), [new()]));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_check_needs_no_permission_and_is_repeated_for_a_new_connection(bool probeOpensIt)
    {
        using var cluster = TestCluster.Plan(1, "--bcrypt-cost=4");
        await cluster.StartAllAsync();
        var id = await SaveAsync(cluster.Endpoints, cluster.Endpoints);
        using var connection = new Connection(
            new() { Endpoints = [cluster.Endpoints], Cluster = new(id), CommandTimeout = Eventually.TimeLimit });
        await connection.ConnectAsync();
        string[] commands =
        [
            "user add root:pw", "user grant-role root root", "user add anna:pw", "auth enable",
            "auth status", "member list --user=anna:pw",
        ];
        foreach (var command in commands)
        {
            Assert.Equal(0, (await TryAsync(command)).ExitCode);
        }

        var node = cluster.Nodes[0];
        node.Kill();
        node.Wipe();
        await node.Start("--initial-cluster-token=another").WhenReadyAsync();
        var refusal = await Assert.ThrowsAsync<Kv.Client.KvException>(
            () => connection.RunAsync(
                async (member, options) =>
                {
                    if (probeOpensIt)
                    {
                        await connection.Core.Members.Current.ProbeAsync();
                    }

                    return await member.CallAsync(Rpc.MemberList, new(), options);
                },
                isRepeatable: true));
        Assert.Contains(WayOut, refusal.Message, StringComparison.Ordinal);
    }

    private async Task<ulong> SaveAsync(string cluster, string endpoints)
    {
        var members = await new Cli(cluster).RunAsync("member", "list", "-w", "json");
        var id = (ulong)JsonNode.Parse(members)!["header"]!["cluster_id"]!;
        await File.WriteAllTextAsync(Profile, $"endpoints: {endpoints}\ncluster-id: {id:x}\n");
        return id;
    }

    private RunningCommand Open(params string[] words) =>
        new([.. KvCtl.Words, $"--profile={Profile}", .. words]);

    private Task<(int ExitCode, byte[] Output, string Error)> TryAsync(string command)
    {
        var words = command.Split(' ').Select(word => word == "FILE" ? Path.Combine(_folder, word) : word);
        return InProcess.RunAsync("", KvCtl.WithLimits([$"--profile={Profile}", .. words]));
    }
}
