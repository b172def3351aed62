using System.Net;
using System.Net.Sockets;
using System.Text;
using Harness;
using Xunit;

namespace ServerTests.Joining;

[Trait("Tier", "faults")]
public sealed class InitTests
{
    [Fact]
    [Trait("Needs", "linux")]
    public async Task Nodes_wait_until_init_has_reached_all_of_them_and_then_require_a_login()
    {
        using var hosts = await JoiningHosts.CreateAsync(2);
        var first = hosts.Start(0, [0, 1]);
        await first.WhenLoggedAsync($"run \"kvnode init\" once all hosts respond ({hosts.List(0)}: no data; {hosts.List(1)}: Connection refused");
        Assert.Equal(HttpStatusCode.OK, await hosts.ProbeAsync(0, "/livez"));
        Assert.Equal(HttpStatusCode.OK, await hosts.ProbeAsync(0, "/metrics"));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await hosts.ProbeAsync(0, "/readyz"));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await hosts.ProbeAsync(0, "/health"));

        // Leaving out the silent host does not help.
        await File.WriteAllTextAsync(hosts.PathOf("early"), JoiningHosts.Password);
        using (var early = ServerProcess.Start(Tools.KvNode, [.. hosts.InitArguments(0), "--password-file", hosts.PathOf("early")]))
        {
            await early.WhenLoggedAsync("creates a cluster only if all hosts in its --join respond");
        }

        await Command.RunAsync(Tools.KvNode, "cluster-key", hosts.PathOf("other.key"), "--ca-file", hosts.PathOf("other.crt"));
        using (var stranger = ServerProcess.Start(Tools.KvNode, ["init", hosts.List(0), "--cluster-key-file", hosts.PathOf("other.key")]))
        {
            await stranger.WhenLoggedAsync("does it have another cluster key?");
        }

        var impatient = await Command.TryAsync(Tools.KvNode, [.. hosts.InitArguments(0, 1), "--timeout=1s"]);
        Assert.Equal(1, impatient.ExitCode);
        Assert.Contains("the cluster is not ready after 1s", impatient.Error, StringComparison.Ordinal);

        hosts.Start(1, [0, 1]);
        var init = await Command.TryWithInputAsync(Tools.KvNode, JoiningHosts.Password + "\n", hosts.InitArguments(1, 0));
        Assert.Equal((0, ""), (init.ExitCode, init.Error));
        Assert.EndsWith("is ready: 2 voters\n", init.Output, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.OK, await hosts.ProbeAsync(1, "/readyz"));
        var anonymous = await KvCtl.TryAsync([.. hosts.CtlArguments(1), "put", "k", "v"]);
        Assert.Contains("user name is empty", anonymous.Error, StringComparison.Ordinal);
        Assert.Equal("OK\n", await hosts.AsRootAsync(1, "put", "k", "v"));

        // A second run needs no password.
        Assert.EndsWith(await Command.RunAsync(Tools.KvNode, hosts.InitArguments(0, 1)), init.Output, StringComparison.Ordinal);
        var piped = await Command.TryWithInputAsync("/bin/sh", "unread", ["-c", "\"$@\" && cat", "sh", Tools.KvNode, .. hosts.InitArguments(0, 1)]);
        Assert.Contains("root keeps its password", piped.Error, StringComparison.Ordinal);
        Assert.Contains("unread", piped.Output, StringComparison.Ordinal);
        string[] fromFile = [.. hosts.InitArguments(0, 1), "--password-file", hosts.PathOf("repeated")];
        await File.WriteAllTextAsync(fromFile[^1], JoiningHosts.Password);
        Assert.Empty((await Command.TryAsync(Tools.KvNode, fromFile)).Error);
        await File.WriteAllTextAsync(fromFile[^1], "another password");
        var other = await Command.TryAsync(Tools.KvNode, fromFile);
        Assert.Contains("root has a different password", other.Error, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task A_waiting_node_satisfies_systemd_and_stops_normally()
    {
        using var hosts = await JoiningHosts.CreateAsync(1);
        using var manager = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        manager.Bind(new UnixDomainSocketEndPoint(hosts.Environment["NOTIFY_SOCKET"] = hosts.PathOf("notify")));
        hosts.Environment["WATCHDOG_USEC"] = "2000000";
        var node = hosts.Start(0, [0]);

        var buffer = new byte[64];
        using var limit = new CancellationTokenSource(Eventually.TimeLimit);
        foreach (var expected in new[] { "READY=1", "WATCHDOG=1", "WATCHDOG=1" })
        {
            Assert.Equal(expected, Encoding.ASCII.GetString(buffer, 0, await manager.ReceiveAsync(buffer, limit.Token)));
        }

        node.Terminate();
        Assert.Equal(0, await node.WhenExitedAsync());
    }

    [Fact]
    public async Task Data_without_authentication_is_restored_only_on_request()
    {
        using var hosts = await JoiningHosts.CreateAsync(1);
        using (var open = await TestCluster.StartAsync(1))
        {
            await KvCtl.RunAsync($"--endpoints={open.Endpoints}", "snapshot", "save", hosts.PathOf("kv.db"));
        }

        hosts.Start(0, [0]);
        string[] restore = [.. hosts.InitArguments(0), "--snapshot", hosts.PathOf("kv.db")];

        var refused = await Command.TryAsync(Tools.KvNode, restore);

        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("authentication is disabled in", refused.Error, StringComparison.Ordinal);
        var output = await Command.RunAsync(Tools.KvNode, [.. restore, "--allow-open"]);
        Assert.Contains("is ready: 1 voter", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Snapshots_and_backups_are_restored_as_new_clusters_that_never_mix()
    {
        using var hosts = await JoiningHosts.CreateAsync(4);
        var original = hosts.Start(0, [0], "--backup-to", hosts.PathOf("backup"));
        await hosts.InitAsync(0);
        var value = new string('v', 5_000);
        await hosts.AsRootAsync(0, "put", "k", value);
        await hosts.AsRootAsync(0, "snapshot", "save", hosts.PathOf("kv.db"));
        await Eventually.Holds(
            async () => (await Command.TryAsync(Tools.KvNode, "backup", "keys", hosts.PathOf("backup"))).Output.Contains("\"count\":\"1\"", StringComparison.Ordinal),
            "the key in the backup");
        await original.WhenLoggedAsync("uploaded to");
        original.Kill();
        Directory.Delete(hosts.PathOf("n0"), recursive: true);

        hosts.Start(0, [0, 1]);
        hosts.Start(1, [0, 1]);
        hosts.Start(2, [2]);
        var missing = await Command.TryAsync(Tools.KvNode, [.. hosts.InitArguments(2), "--snapshot", hosts.PathOf("missing.db")]);
        Assert.Contains("cannot restore the data", missing.Error, StringComparison.Ordinal);
        string[] restore = [.. hosts.InitArguments(2), "--snapshot", hosts.PathOf("kv.db"), "--bump-revision=1000"];
        Directory.GetFiles(hosts.PathOf("backup/snapshots")).ToList().ForEach(File.Delete);
        var reports = await Task.WhenAll(
            Command.TryAsync(Tools.KvNode, [.. hosts.InitArguments(0, 1), "--from", hosts.PathOf("backup")]), Command.TryAsync(Tools.KvNode, restore));

        Assert.All(reports, report => Assert.True(report.ExitCode == 0, report.Error));
        Assert.Matches("restored .*backup as of [0-9TZ:-]+: revision [0-9]{10,}, 1 keys", reports[0].Output);
        Assert.Contains("kvnode: warning: restored from other objects", reports[0].Error, StringComparison.Ordinal);
        Assert.Matches("kv.db: revision 1002, 1 keys, .*; the saved revision was 2\n", reports[1].Output);
        Assert.Equal($"k\n{value}\n", await hosts.AsRootAsync(1, "get", "k"));
        var restored = await hosts.AsRootAsync(2, "get", "k", "-w", "json");
        Assert.Contains("\"revision\":1002", restored, StringComparison.Ordinal);
        Assert.Contains(JsonClient.Base64(value), restored, StringComparison.Ordinal);
        var again = await Command.TryAsync(Tools.KvNode, restore);
        Assert.Equal(1, again.ExitCode);
        Assert.Contains("already exists, so nothing was restored", again.Error, StringComparison.Ordinal);

        var confused = hosts.Start(3, [1, 2]);
        Assert.Equal(1, await confused.WhenExitedAsync());
        Assert.Contains("the hosts belong to different clusters", confused.Log, StringComparison.Ordinal);
    }
}
