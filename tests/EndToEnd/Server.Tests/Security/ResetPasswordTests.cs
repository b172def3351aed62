using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Tests <c>kvnode reset-password</c>, which restores access to a cluster through the data directory of one
/// member.</summary>
[Trait("Tier", "interop")]
public sealed class ResetPasswordTests
{
    private const string Password = "pässwörd 2";

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task A_forgotten_password_is_replaced_on_all_members(int members)
    {
        using var cluster = await TestCluster.StartAsync(members);
        await EnableAsync(cluster);
        var node = cluster.Nodes[^1];
        var running = await Command.TryWithInputAsync(Tools.KvNode, Password, "reset-password", node.DataDirectory);
        Assert.Contains("stop the node first", running.Error, StringComparison.Ordinal);
        node.Kill();

        var reset = await Command.TryWithInputAsync(Tools.KvNode, Password + "\n", "reset-password", node.DataDirectory);
        Assert.True(reset.ExitCode == 0, reset.Error);
        await node.Start().WhenReadyAsync();

        foreach (var member in cluster.Nodes)
        {
            await EtcdCtl.RunAsync(member.ClientUrl, "put", "k", "v", "--user", "root:" + Password);
            Assert.NotEqual(0, (await EtcdCtl.TryAsync(member.ClientUrl, "put", "k", "v", "--user", "root:old")).ExitCode);
        }

        // The reset applies only once: a password that is set later is kept.
        await EtcdCtl.TryWithInputAsync(cluster.Endpoints, "later\n", "user", "passwd", "root", "--interactive=false", "--user", "root:" + Password);
        node.Kill();
        await node.Start().WhenReadyAsync();
        await EtcdCtl.RunAsync(node.ClientUrl, "get", "k", "--user", "root:later");
        var told = reset.Output + reset.Error + node.Process!.Log;
        Assert.DoesNotContain("wörd", told, StringComparison.Ordinal);
        Assert.DoesNotContain("$2a$", told, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Root_of_the_v2_api_gets_the_password_too()
    {
        using var cluster = await TestCluster.StartAsync(1, "--enable-v2");
        var node = cluster.Nodes[0];
        await CurlAsync("users/root", "-XPUT", "-d", """{"user":"root","password":"old"}""");
        await CurlAsync("enable", "-XPUT", "-u", "root:old");
        node.Kill();
        await Command.TryWithInputAsync(Tools.KvNode, "new", "reset-password", node.DataDirectory);
        await node.Start().WhenReadyAsync();

        Assert.Contains("\"root\"", await CurlAsync("users/root", "-u", "root:new"), StringComparison.Ordinal);
        Assert.NotEqual(0, (await Command.TryAsync("curl", "-sSf", "-u", "root:old", node.ClientUrl + "/v2/auth/users/root")).ExitCode);

        Task<string> CurlAsync(string path, params string[] arguments) =>
            Command.RunAsync("curl", ["-sSf", .. arguments, node.ClientUrl + "/v2/auth/" + path]);
    }

    [Fact]
    public async Task A_terminal_does_not_show_what_is_typed()
    {
        using var cluster = await TestCluster.StartAsync(1);
        cluster.Nodes[0].Kill();
        // Types the password as soon as the prompt appears, like a password manager.
        const string Typist = """
            import os, pty, sys
            pid, terminal = pty.fork()
            if pid == 0:
                os.execv(sys.argv[1], sys.argv[1:])
            seen = b''
            for end in b'root: ', b'confirmation: ', b'log confirms it.':
                while end not in seen:
                    seen += os.read(terminal, 1000)
                if end.endswith(b': '):
                    os.write(terminal, b'sesame\r')
            os.waitpid(pid, 0)
            sys.stdout.buffer.write(seen)
            """;

        var seen = await Command.RunAsync(Tools.Python, "-c", Typist, Tools.KvNode, "reset-password", cluster.Nodes[0].DataDirectory);

        Assert.Contains("again for confirmation", seen, StringComparison.Ordinal);
        Assert.DoesNotContain("sesame", seen, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_log_says_why_there_was_nothing_to_reset()
    {
        using var cluster = await TestCluster.StartAsync(1);
        var node = cluster.Nodes[0];
        node.Kill();
        await Command.TryWithInputAsync(Tools.KvNode, Password, "reset-password", node.DataDirectory);
        await node.Start().WhenReadyAsync();
        Assert.Contains("not reset: there is no user root", node.Process!.Log, StringComparison.Ordinal);
    }

    private static async Task EnableAsync(TestCluster cluster)
    {
        await EtcdCtl.RunAsync(cluster.Endpoints, "user", "add", "root:old");
        await EtcdCtl.RunAsync(cluster.Endpoints, "user", "grant-role", "root", "root");
        await EtcdCtl.RunAsync(cluster.Endpoints, "auth", "enable");
    }
}
