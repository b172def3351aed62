// Tests kvnode check: its results for valid and invalid settings, and that it changes nothing.
using System.Net.Sockets;
using System.Runtime.Versioning;
using Harness;
using Xunit;

namespace ServerTests;

public sealed class CheckTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("kv-check-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task A_new_member_is_checked_without_a_trace()
    {
        var ports = Ports.Free(3);
        var file = Path.Combine(_directory, "node.yml");
        await File.WriteAllTextAsync(file,
            $"""
            name: n1
            data-dir: {_directory}/data
            listen-client-urls: http://127.0.0.1:{ports[0]}
            advertise-client-urls: http://127.0.0.1:{ports[0]}
            listen-peer-urls: http://127.0.0.1:{ports[1]}
            initial-advertise-peer-urls: http://127.0.0.1:{ports[1]}
            initial-cluster: n1=http://127.0.0.1:{ports[1]},n2=http://127.0.0.1:{ports[2]}
            max-wals: 7
            """);

        var output = await Command.RunAsync(Tools.KvNode, "check", "--config", file);
        var refused = new SocketException((int)SocketError.ConnectionRefused).Message;

        Assert.Equal(
            [
                "warning  configuration: max-wals in node.yml has no effect: the log is kept as long as the older snapshot needs it",
                $"ok       configuration: member \"n1\" with data in {_directory}/data",
                "ok       certificates: none required",
                $"ok       listen on http://127.0.0.1:{ports[0]}: free",
                $"ok       listen on http://127.0.0.1:{ports[1]}: free",
                $"ok       data in {_directory}/data: none: this is a new member",
                $"ok       member n2 at http://127.0.0.1:{ports[2]}: not started yet ({refused})",
            ],
            output.Split('\n', StringSplitOptions.RemoveEmptyEntries));
        Assert.Equal(["node.yml"], Directory.EnumerateFileSystemEntries(_directory).Select(Path.GetFileName));
    }

    [Theory]
    [InlineData("certificates of auto-tls", "--auto-tls")]
    [InlineData("discovery", "--discovery=http://127.0.0.1:1/token")]
    [InlineData("members and quota", "--cert-file=missing.pem", "--key-file=missing.key")]
    [InlineData(
        "quota", "--initial-cluster-state=existing", "--initial-cluster=default=PEER,n2=http://127.0.0.1:1")]
    public async Task A_check_that_cannot_run_is_reported(string what, params string[] flags)
    {
        var ports = Ports.Free(2);
        var (client, peer) = ($"http://127.0.0.1:{ports[0]}", $"http://127.0.0.1:{ports[1]}");

        var check = await Command.TryAsync(Tools.KvNode, [
            "check", "--data-dir", Path.Combine(_directory, "data"),
            "--listen-client-urls", client, "--advertise-client-urls", client,
            "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
            .. flags.Select(flag => flag.Replace("PEER", peer, StringComparison.Ordinal))]);

        Assert.Contains($"warning  {what}: not checked: ", check.Output, StringComparison.Ordinal);
    }

    /// <summary>Without its capabilities, even root needs permission to write. It may still read, because kvnode can be in
    /// another user's home directory.</summary>
    [Theory]
    [InlineData("--data-dir", "closed", "cannot read and write in {0}/closed: Permission denied")]
    [InlineData("--data-dir", "closed/data", "cannot read and write in {0}/closed: Permission denied")]
    [InlineData("--wal-dir", "closed/wal", "cannot read and write in {0}/closed: Permission denied")]
    [InlineData("--data-dir", "file/data", "{0}/file is not a directory")]
    [Trait("Tier", "system")]
    [UnsupportedOSPlatform("windows")]
    public async Task A_directory_that_cannot_be_used_fails(string flag, string path, string reason)
    {
        Directory.CreateDirectory(Path.Combine(_directory, "closed"), UnixFileMode.UserRead | UnixFileMode.UserExecute);
        await File.WriteAllTextAsync(Path.Combine(_directory, "file"), "");
        var ports = Ports.Free(2);
        var (client, peer) = ($"http://127.0.0.1:{ports[0]}", $"http://127.0.0.1:{ports[1]}");
        var check = await Command.TryAsync(
            "setpriv", "--bounding-set", "-all,+dac_read_search", "--inh-caps", "-all", Path.GetFullPath(Tools.KvNode), "check",
            "--data-dir", Path.Combine(_directory, "data"), flag, Path.Combine(_directory, path),
            "--listen-client-urls", client, "--advertise-client-urls", client,
            "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer);
        Assert.Equal(1, check.ExitCode);
        var failed = Assert.Single(check.Output.Split('\n'), line => line.StartsWith("failed", StringComparison.Ordinal));
        Assert.EndsWith(string.Format(System.Globalization.CultureInfo.InvariantCulture, reason, _directory), failed, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "interop")]
    public async Task A_member_of_a_running_cluster_is_checked_while_it_is_down()
    {
        using var cluster = await TestCluster.StartAsync(3);
        await EtcdCtl.RunAsync(cluster.Endpoints, "put", "k", "v");
        var node = cluster.Nodes[0];
        var running = await CheckAsync(node);
        Assert.Equal(1, running.ExitCode);
        Assert.Contains($"failed   listen on {node.ClientUrl}: Address already in use", running.Output, StringComparison.Ordinal);
        Assert.Contains("in use", running.Output.Split('\n').Single(line => line.StartsWith("failed   data in", StringComparison.Ordinal)), StringComparison.Ordinal);

        node.Kill();
        var down = await CheckAsync(node);
        Assert.Equal(0, down.ExitCode);
        Assert.Contains($"ok       data in {node.DataDirectory}: member ", down.Output, StringComparison.Ordinal);
        // On a busy machine, a member may respond too late for a single check.
        await Eventually.Holds(
            async () => (await CheckAsync(node)).Output.Contains(
                $"ok       member n2 at {cluster.Nodes[1].PeerUrl}: reachable, and the clocks agree", StringComparison.Ordinal),
            "n2 is reported as healthy");
        cluster.Nodes[2].Kill();
        Assert.Contains($"warning  member n3 at {cluster.Nodes[2].PeerUrl}: not reachable", (await CheckAsync(node)).Output, StringComparison.Ordinal);
        await node.Start().WhenReadyAsync();
    }

    [Fact]
    public async Task Damage_and_bad_certificates_are_named()
    {
        using var cluster = await TestCluster.StartAsync(1);
        var node = cluster.Nodes[0];
        node.Kill();
        var segment = Directory.GetFiles(Path.Combine(node.DataDirectory, "member", "wal"), "*.wal").Single();
        await using (var file = File.OpenWrite(segment))
        {
            file.Position = 40;
            file.WriteByte(0xFF);
        }

        var damaged = await CheckAsync(node, "--cert-file", segment, "--key-file", segment);

        Assert.Equal(1, damaged.ExitCode);
        Assert.Contains("failed   certificates: --cert-file", damaged.Output, StringComparison.Ordinal);
        Assert.Contains(Path.GetFileName(segment), damaged.Output.Split('\n').Single(line => line.StartsWith("failed   data in", StringComparison.Ordinal)), StringComparison.Ordinal);
        Assert.Equal(
            "failed   configuration: --election-timeout[99ms] should be at least 5 times --heartbeat-interval[100ms]\n",
            (await Command.TryAsync(Tools.KvNode, "check", "--election-timeout=99")).Output);
    }

    [Theory]
    [InlineData("--initial-cluster=other=http://127.0.0.1:1")]
    [InlineData("--log-outputs=/nonexistent/kv.log")]
    [InlineData("--peer-auto-tls", "--peer-crl-file=/nonexistent/crl.pem")]
    [Trait("Wine", "unsupported")]
    public async Task What_check_refuses_the_start_refuses_for_the_same_reason(params string[] flags)
    {
        var ports = Ports.Free(2);
        string[] all =
        [
            "--data-dir", Path.Combine(_directory, "data"), "--listen-peer-urls", $"http://127.0.0.1:{ports[0]}",
            "--listen-client-urls", $"http://127.0.0.1:{ports[1]}", "--advertise-client-urls", $"http://127.0.0.1:{ports[1]}", .. flags,
        ];
        var check = await Command.TryAsync(Tools.KvNode, ["check", .. all]);
        Assert.Equal(1, check.ExitCode);
        var reason = check.Output.Split('\n').Single(line => line.StartsWith("failed", StringComparison.Ordinal)).Split(": ", 2)[1];
        using var node = ServerProcess.Start(Tools.KvNode, all);
        Assert.Equal(1, await node.WhenExitedAsync());
        Assert.EndsWith(reason, node.Log.Split('\n')[^1], StringComparison.Ordinal);
    }

    private static Task<CommandResult> CheckAsync(Node node, params string[] more) =>
        Command.TryAsync(Tools.KvNode, ["check", .. node.Flags, .. more]);
}
