using System.Text;
using Harness;
using Kv.Ctl.Tests.Comparison;
using Xunit;

namespace Kv.Ctl.Tests;

/// <summary>A connection that fails is explained. With etcdctl, all of these are "context deadline exceeded".</summary>
[Collection(OneByOne.Name)]
[Trait("Tier", "extended")]
public sealed class ConnectionTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("kvctl-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    [Trait("Wine", "unsupported")]
    public async Task The_cause_of_a_failure_is_told()
    {
        using var authority = new TestCertificates(_directory);
        var certificate = authority.IssueNode("node");
        var ports = Ports.Free(4);
        var (plain, tls) = ($"127.0.0.1:{ports[0]}", $"127.0.0.1:{ports[2]}");
        using var plainNode = ServerProcess.Start(Tools.KvNode, Flags("plain", $"http://{plain}", ports[1]));
        using var tlsNode = ServerProcess.Start(Tools.KvNode, [
            .. Flags("tls", $"https://{tls}", ports[3]), "--cert-file", certificate.Certificate, "--key-file", certificate.Key]);
        await plainNode.WhenReadyAsync();
        await tlsNode.WhenReadyAsync();

        await FailsAsync("connection refused", $"127.0.0.1:{Ports.FreeOne()}");
        await FailsAsync("use http://", $"https://{plain}");
        await FailsAsync("use https://", $"http://{tls}");
        await FailsAsync("the certificate is not trusted", $"https://{tls}");
        await FailsAsync("--endpoints is empty", "");
        var found = await new Cli($"127.0.0.1:{Ports.FreeOne()},https://{tls}").TryAsync($"--cacert={authority.AuthorityFile}", "put", "a", "1");
        Assert.Equal((0, "OK\n", ""), (found.ExitCode, Encoding.UTF8.GetString(found.Output), found.Error));
    }

    [Fact]
    public async Task A_login_may_take_as_long_as_a_command()
    {
        var ports = Ports.Free(2);
        var url = $"http://127.0.0.1:{ports[0]}";
        using var node = ServerProcess.Start(Tools.KvNode, Flags("slow", url, ports[1]));
        await node.WhenReadyAsync();
        await new Cli(url).RunAsync("user", "add", "root:secret");
        await new Cli(url).RunAsync("user", "grant-role", "root", "root");
        await new Cli(url).RunAsync("auth", "enable");

        // The kernel accepts connections for a paused node. It stays paused until the shorter login has given up.
        node.Pause();
        var patient = PutAsync("--command-timeout=1m");
        var hasty = await PutAsync("--command-timeout=6s");
        node.Resume();

        Assert.Contains("(--command-timeout)", hasty.Error, StringComparison.Ordinal);
        var result = await patient;
        var errors = KvCtl.WithoutNotice(result.Error);
        Assert.Equal((0, "OK\n", ""), (result.ExitCode, result.Output, errors));

        Task<CommandResult> PutAsync(string limit) =>
            Command.TryAsync(Cli.Program, $"--endpoints={url}", "--user=root:secret", "--dial-timeout=4s", limit, "put", "a", "1");
    }

    private static async Task FailsAsync(string reason, string endpoint)
    {
        var result = await new Cli(endpoint).TryAsync("get", "a");
        Assert.NotEqual(0, result.ExitCode);
        Assert.Contains(reason, result.Error, StringComparison.Ordinal);
        Assert.Contains(endpoint, result.Error, StringComparison.Ordinal);
    }

    private string[] Flags(string name, string client, int peer) =>
    [
        "--data-dir", Path.Combine(_directory, name), "--listen-client-urls", client, "--advertise-client-urls", client,
        "--listen-peer-urls", $"http://127.0.0.1:{peer}",
    ];
}
