using Harness;
using Kv.Ctl.Tests.Comparison;
using Xunit;

namespace Kv.Ctl.Tests;

/// <summary>Settings and surroundings that scripts for etcdctl rely on.</summary>
[Collection(OneByOne.Name)]
[Trait("Tier", "extended")]
public sealed class UnusualSettingTests(TwoStores servers)
{
    [Theory]
    [Trait("Needs", "linux")]
    [InlineData("lock", "--ttl=600")]
    [InlineData("elect", "me")]
    public async Task An_interrupt_releases_the_key_of_a_background_job(string command, string argument)
    {
        using var job = new RunningCommand(
            ["--ignore-signal=INT", .. KvCtl.Words, $"--endpoints={servers.KvUrl}", command, "background", argument]);
        var key = await job.LineAsync();
        Assert.Equal(0, (await job.InterruptAsync()).ExitCode);
        Assert.Empty(await new Cli(servers.KvUrl).RunAsync("get", key));
    }

    [Fact]
    [Trait("Tier", "interop")]
    public async Task A_terminal_gets_no_keypad_codes_and_programs_still_know_its_type()
    {
        var ctl = $"TERM=xterm {KvCtl.InShell} --endpoints={servers.KvUrl}";
        var output = await Command.RunAsync("script", "-qec", $"{ctl} get none -w json; {ctl} lock terminal -- printenv TERM", "/dev/null");
        Assert.Matches("^{.*}\r\nxterm\r\n$", output);
    }

    [Theory]
    [Trait("Tier", "interop")]
    [InlineData("kvctl", "", "is \e[32mhealthy\e[0m")]
    [InlineData("etcdctl", "", "is healthy")]
    [InlineData("etcdctl", "--color=always", "is \e[32mhealthy\e[0m")]
    public async Task Under_the_name_etcdctl_a_terminal_gets_colors_only_on_request(
        string name, string flag, string expected)
    {
        var program = Path.Combine(Path.GetDirectoryName(Tools.KvCtl)!, name);
        var flags = string.Join(' ', KvCtl.WithLimits($"--endpoints={servers.KvUrl}", flag));

        var output = await Command.RunAsync(
            "script", "-qec", $"TERM=xterm NO_COLOR= '{program}' {flags} endpoint health", "/dev/null");

        Assert.Contains(expected, output, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "interop")]
    public async Task Control_C_cancels_the_prompt_of_a_command_whose_input_is_a_pipe()
    {
        var command = $"echo | {KvCtl.InShell} --endpoints={servers.KvUrl} --user=root txn";
        using var terminal = Command.Begin(
            "script", new Dictionary<string, string>(), ["-qec", command, "/dev/null"]);
        var prompt = new char["Password: ".Length];
        await terminal.StandardOutput.ReadBlockAsync(prompt);
        Assert.Equal("Password: ", new string(prompt));

        await terminal.StandardInput.WriteAsync("pw\u0003");
        await terminal.WaitForExitAsync().WaitAsync(Eventually.TimeLimit);
        Assert.Equal(5, terminal.ExitCode);
    }

    [Theory]
    [Trait("Needs", "linux")]
    [InlineData("txn")]
    [InlineData("put", "key")]
    [InlineData("watch", "-i")]
    public async Task Without_a_terminal_the_data_of_a_command_is_not_taken_for_the_password(
        params string[] command)
    {
        var result = await Command.TryAsync(
            "sh",
            [
                "-c", "echo data | setsid --wait \"$@\"", "sh", .. KvCtl.Words,
                $"--endpoints={servers.KvUrl}", "--user=root", .. command,
            ]);

        Assert.NotEqual(0, result.ExitCode);
        Assert.Contains("standard input has the command's data", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [Trait("Needs", "linux")]
    [InlineData("pw\n")]
    [InlineData("\uFEFFpw\r\n")]
    public async Task Under_the_name_etcdctl_the_first_line_of_a_transaction_is_the_password(string line)
    {
        using var cluster = await TestCluster.StartAsync(1, "--bcrypt-cost=4");
        var ctl = new Cli(cluster.Endpoints);
        await ctl.RunAsync("user", "add", "root:pw");
        await ctl.RunAsync("auth", "enable");

        var result = await Command.TryWithInputAsync(
            Path.Combine(Path.GetDirectoryName(Tools.KvCtl)!, "etcdctl"),
            $"{line}\nput a 1\n\n\n",
            [.. KvCtl.WithLimits($"--endpoints={cluster.Endpoints}", "--user=root", "txn")]);

        Assert.Equal((0, "SUCCESS\n\nOK\n", ""), (result.ExitCode, result.Output, result.Error));
        Assert.Equal("a\n1\n", await ctl.RunAsync("--user=root:pw", "get", "a"));
    }

    [Theory]
    [Trait("Needs", "linux")]
    [InlineData("cat /dev/zero", "txn", "exceeds the maximum size of 64 KiB")]
    [InlineData("cat /dev/zero", "watch -i", "exceeds the maximum size of 64 KiB")]
    [InlineData("echo value", "put key", "standard input has the command's data")]
    public async Task Under_the_name_etcdctl_input_without_a_password_is_refused(
        string source, string command, string expected)
    {
        var program = Path.Combine(Path.GetDirectoryName(Tools.KvCtl)!, "etcdctl");

        var result = await Command.TryAsync(
            "sh", "-c", $"{source} | setsid --wait \"$@\" {command}", "sh", program,
            $"--endpoints={servers.KvUrl}", "--user=root");

        Assert.NotEqual(0, result.ExitCode);
        Assert.Contains(expected, result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--dial-timeout=0")]
    [InlineData("--keepalive-timeout=500ms")]
    [InlineData("--keepalive-time=9999h")]
    [InlineData("--command-timeout=9999h")]
    public async Task Extreme_times_are_accepted(string flag) => Assert.Equal("OK\n", await new Cli(servers.KvUrl).RunAsync(flag, "put", "extreme", "1"));

    [Fact]
    public async Task Endpoints_may_be_quoted() => Assert.Equal("OK\n", await new Cli($"\"{servers.KvUrl}\",\"{servers.KvUrl}\"").RunAsync("put", "quoted", "1"));

    [Theory]
    [Trait("Needs", "linux")]
    [InlineData("put")]
    [InlineData("set")]
    public async Task A_full_output_device_is_an_error_of_one_line(string command)
    {
        var limit = command == "put" ? "--command-timeout=1m --dial-timeout=1m" : "--total-timeout=1m --timeout=1m";
        var result = await Command.TryAsync("sh", "-c", $"'{Cli.Program}' --endpoints={servers.KvUrl} {limit} {command} full 1 >/dev/full");
        Assert.Equal(1, result.ExitCode);
        Assert.Matches("Error: +cannot write to standard output: No space left on device\n$", result.Error);
    }

    [Fact]
    public async Task A_snapshot_obeys_an_explicit_time_limit()
    {
        var file = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());
        var result = await new Cli(servers.KvUrl).TryAsync("snapshot", "save", file, "--command-timeout=1us");
        Assert.EndsWith("(--command-timeout)\n", result.Error, StringComparison.Ordinal);
        Assert.False(File.Exists(file));
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task A_node_with_a_socket_and_users_but_without_v2()
    {
        using var cluster = TestCluster.Plan(1, "--bcrypt-cost=4");
        var (socket, file) = (Path.Combine(cluster.Directory, "s"), Path.Combine(cluster.Directory, "saved.db"));
        var listen = $"--listen-client-urls={cluster.Endpoints},unix://{socket}";
        await cluster.Nodes[0].Start(listen).WhenReadyAsync();
        var ctl = new Cli($"unix:{socket}");
        await ctl.RunAsync("user", "add", "root:pw");
        await ctl.RunAsync("auth", "enable");

        var old = await InProcess.RunAsync("", "--peers", cluster.Endpoints, "--total-timeout=1m", "--timeout=0", "ls");
        Assert.Contains("--enable-v2", old.Error, StringComparison.Ordinal);

        string[] save = ["snapshot", "save", file, "--endpoints", cluster.Endpoints, "--user"];
        Assert.Contains("authentication failed", (await Command.TryAsync(Tools.KvNode, [.. save, "root:wrong"])).Error, StringComparison.Ordinal);
        Assert.Equal($"Snapshot saved at {file}\n", (await Command.TryWithInputAsync(Tools.KvNode, "pw\n", [.. save, "root"])).Output);
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task A_lease_is_kept_alive_after_failed_renewals()
    {
        using var cluster = await TestCluster.StartAsync(1);
        var ctl = new Cli(cluster.Endpoints);
        var lease = (await ctl.RunAsync("lease", "grant", "20")).Split(' ')[1];
        using var keeper = ctl.Open("lease", "keep-alive", lease);
        var renewed = await keeper.LineAsync();
        cluster.Nodes[0].Kill();
        using (var stand = new System.Net.Sockets.TcpListener(System.Net.IPAddress.Loopback, new Uri(cluster.Endpoints).Port))
        {
            stand.Start();
            (await stand.AcceptSocketAsync().WaitAsync(Eventually.TimeLimit)).Dispose();
        }

        await cluster.StartAllAsync();
        Assert.Equal(renewed, await keeper.LineAsync());
    }

    [Fact]
    public async Task Kvnode_saves_a_snapshot_from_a_port_without_grpc()
    {
        var url = $"http://127.0.0.1:{Ports.FreeOne()}";
        using var cluster = await TestCluster.StartAsync(1, "--bcrypt-cost=4", $"--listen-client-http-urls={url}");
        await new Cli(cluster.Endpoints).RunAsync("user", "add", "root:pw");
        await new Cli(cluster.Endpoints).RunAsync("auth", "enable");
        string[] save = ["snapshot", "save", $"{cluster.Directory}/saved.db", "--endpoints", url, "--dial-timeout=2m", "--user"];
        Assert.Contains("authentication failed", (await Command.TryAsync(Tools.KvNode, [.. save, "root:wrong"])).Error, StringComparison.Ordinal);
        Assert.StartsWith("Snapshot saved", await Command.RunAsync(Tools.KvNode, [.. save, "root:pw"]), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Wine", "unsupported")]
    public async Task A_revoked_certificate_certainly_changes_nothing()
    {
        using var cluster = TestCluster.PlanSecure(1);
        using var authority = new TestCertificates(cluster.Directory);
        var (node, revoked) = (authority.IssueNode("node"), authority.IssueNode("revoked"));
        await cluster.Nodes[0].Start(
            [.. TestCertificates.Flags(node.Certificate, node.Key, authority.AuthorityFile), "--client-crl-file", authority.Revoke("crl", revoked)]).WhenReadyAsync();
        var result = await new Cli(cluster.Endpoints).TryAsync(
            $"--cacert={authority.AuthorityFile}", $"--cert={revoked.Certificate}", $"--key={revoked.Key}", "put", "a", "1");
        Assert.EndsWith("the client certificate may be missing, revoked, expired or not trusted\n", result.Error, StringComparison.Ordinal);
    }
}
