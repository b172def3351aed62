// Client URLs other than address and port: Unix sockets, and http and https on the same port, used with etcd's own clients.
using Harness;
using Xunit;

namespace ServerTests;

[Trait("Tier", "interop")]
public sealed class ListenTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("kv-listen-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task A_socket_serves_clients_and_is_taken_over_from_a_node_that_was_killed()
    {
        var (path, url) = (In("kv.sock"), $"unix://{In("kv.sock")}");
        string[] flags = ["--listen-client-urls", url, "--advertise-client-urls", url];
        using (var killed = await StartAsync("a", flags))
        {
            await EtcdCtl.RunAsync(url, "put", "k", "v");
            Assert.Contains(
                $"\"clientURLs\":[\"{url}\"]",
                await Command.RunAsync("curl", "-s", "--unix-socket", path, "http://any/v3/cluster/member/list", "-d", "{}"), StringComparison.Ordinal);
            using var second = ServerProcess.Start(Tools.KvNode, [.. Flags("b"), .. flags]);
            Assert.Equal(1, await second.WhenExitedAsync());
            Assert.Contains("is another node running?", second.Log, StringComparison.Ordinal);
            killed.Kill();
        }

        Assert.True(File.Exists(path));
        using var node = await StartAsync("a", flags);
        Assert.Equal("k\nv\n", await EtcdCtl.RunAsync(url, "get", "k"));
        node.Terminate();
        Assert.Equal(0, await node.WhenExitedAsync());
        Assert.False(File.Exists(path));
    }

    [Fact]
    public async Task A_file_that_is_no_socket_stays()
    {
        await File.WriteAllTextAsync(In("notes"), "mine");
        var url = $"unix://{In("notes")}";
        using var node = ServerProcess.Start(Tools.KvNode, [.. Flags("a"), "--listen-client-urls", url, "--advertise-client-urls", url]);
        Assert.Equal(1, await node.WhenExitedAsync());
        Assert.DoesNotContain("   at ", node.Log, StringComparison.Ordinal);
        Assert.Equal("mine", await File.ReadAllTextAsync(In("notes")));
    }

    /// <summary>As in etcd, the first bytes of a connection select the protocol.</summary>
    [Fact]
    public async Task Http_and_https_share_a_port_and_a_socket()
    {
        using var ca = new TestCertificates(_directory);
        var server = ca.IssueNode("server");
        var port = Ports.FreeOne();
        // The certificate must be valid for the text after the last slash.
        var socket = In("localhost:1");
        using var node = await StartAsync(
            "a",
            "--listen-client-urls", $"http://127.0.0.1:{port},https://127.0.0.1:{port},unixs://{socket},unix://{socket}",
            "--advertise-client-urls", $"https://127.0.0.1:{port}", "--cert-file", server.Certificate, "--key-file", server.Key);
        foreach (var secure in new[] { $"https://127.0.0.1:{port}", $"unixs://{socket}" })
        {
            await Command.RunAsync(
                Tools.NewEtcdCtl,
                KvCtl.WithLimits("--endpoints", secure, "--cacert", ca.AuthorityFile, "put", secure, "v"));
        }

        foreach (var plain in new[] { $"http://127.0.0.1:{port}", $"unix://{socket}" })
        {
            Assert.Equal(4, (await EtcdCtl.RunAsync(plain, "get", "", "--prefix")).Split('\n', StringSplitOptions.RemoveEmptyEntries).Length);
        }

        Assert.Contains(
            "\"health\":\"true\"", await Command.RunAsync("curl", "-s", "--cacert", ca.AuthorityFile, $"https://127.0.0.1:{port}/health"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("unix")]
    [InlineData("unixs")]
    public async Task Members_talk_over_sockets(string scheme)
    {
        using var ca = new TestCertificates(_directory);
        var issued = ca.IssueNode("node");
        string[] tls =
        [
            "--peer-cert-file", issued.Certificate, "--peer-key-file", issued.Key, "--peer-trusted-ca-file", ca.AuthorityFile, "--peer-client-cert-auth",
        ];
        var members = Enumerable.Range(0, 3).Select(i => (Name: $"m{i}", Client: $"http://127.0.0.1:{Ports.FreeOne()}", Peer: $"{scheme}://{In($"localhost:{i}")}")).ToArray();
        var all = string.Join(',', members.Select(member => $"{member.Name}={member.Peer}"));
        var nodes = members.Select(member => ServerProcess.Start(Tools.KvNode,
        [
            "--name", member.Name, "--data-dir", In(member.Name), "--listen-client-urls", member.Client, "--advertise-client-urls", member.Client,
            "--listen-peer-urls", member.Peer, "--initial-advertise-peer-urls", member.Peer, "--initial-cluster", all,
            Elections.Rare, .. scheme == "unixs" ? tls : [],
        ])).ToArray();
        try
        {
            foreach (var node in nodes)
            {
                await node.WhenReadyAsync();
            }

            foreach (var member in members)
            {
                await EtcdCtl.RunAsync(member.Client, "put", member.Name, "v");
            }

            Assert.Equal("m0\nv\nm1\nv\nm2\nv\n", await EtcdCtl.RunAsync(members[1].Client, "get", "m", "--prefix"));
            Assert.Equal(members.Select(member => member.Peer), (await Membership.ListAsync(members[0].Client)).Select(row => row.PeerUrls).Order());
        }
        finally
        {
            Array.ForEach(nodes, node => node.Dispose());
        }
    }

    [Theory]
    [InlineData("--socket-reuse-address", 1)]
    [InlineData("--socket-reuse-port", 0)]
    public async Task All_addresses_are_those_of_both_protocols_and_a_port_has_one_node_unless_asked(string flag, int failures)
    {
        var port = Ports.FreeOne();
        string[] flags = ["--listen-client-urls", $"http://[::]:{port}", "--advertise-client-urls", $"http://127.0.0.1:{port}", flag];
        using var node = await StartAsync("a", flags);
        foreach (var address in new[] { "127.0.0.1", "[::1]" })
        {
            Assert.Contains("\"health\":\"true\"", await Command.RunAsync("curl", "-s", $"http://{address}:{port}/health"), StringComparison.Ordinal);
        }

        var check = await Command.TryAsync(Tools.KvNode, ["check", .. Flags("b"), .. flags]);
        Assert.Equal(failures, check.ExitCode);
        using var second = ServerProcess.Start(Tools.KvNode, [.. Flags("b"), .. flags]);
        if (failures == 0)
        {
            await second.WhenReadyAsync();
        }
        else
        {
            Assert.Equal(1, await second.WhenExitedAsync());
            Assert.Contains("is another node running?", second.Log, StringComparison.Ordinal);
        }
    }

    /// <summary>Tests the advice that kvnode grpc-proxy and kvnode gateway print.</summary>
    [Theory]
    [InlineData("gateway")]
    [InlineData("grpc-proxy")]
    public async Task Etcds_proxies_work_in_front_of_a_node(string proxy)
    {
        var advice = await Command.TryAsync(Tools.KvNode, proxy, "start");
        Assert.Equal(1, advice.ExitCode);
        Assert.Contains($"etcd {proxy} start --endpoints=", Assert.Single(advice.Error.Split('\n', StringSplitOptions.RemoveEmptyEntries)), StringComparison.Ordinal);

        var ports = Ports.Free(2);
        var url = $"http://127.0.0.1:{ports[0]}";
        using var node = await StartAsync("a", "--listen-client-urls", url, "--advertise-client-urls", url);
        using var front = ServerProcess.Start(
            Tools.Etcd, [proxy, "start", $"--endpoints=127.0.0.1:{ports[0]}", $"--listen-addr=127.0.0.1:{ports[1]}"]);
        var endpoint = $"http://127.0.0.1:{ports[1]}";
        await Eventually.Holds(async () => (await EtcdCtl.TryAsync(endpoint, EtcdCtl.Briefly, "put", "k", "v")).ExitCode == 0, "it passes a put on");
        Assert.Equal("k\nv\n", await EtcdCtl.RunAsync(endpoint, "get", "k"));
    }

    private static async Task<ServerProcess> StartAsync(ServerProcess process)
    {
        await process.WhenReadyAsync();
        return process;
    }

    private Task<ServerProcess> StartAsync(string name, params string[] flags) =>
        StartAsync(ServerProcess.Start(Tools.KvNode, [.. Flags(name), .. flags]));

    private string[] Flags(string name) =>
        ["--name", name, "--data-dir", In(name), "--listen-peer-urls", $"http://127.0.0.1:{Ports.FreeOne()}"];

    private string In(string name) => Path.Combine(_directory, name);
}
