using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Crashes the node under test by giving it a broken environment. The tier --native runs these tests
/// with the native build.</summary>
[Trait("Tier", "interop")]
public sealed class CrashTests
{
    private const int Aborted = 128 + 6;

    /// <summary>With these settings, OpenSSL 3 has no algorithms. The node does not expect that.</summary>
    private const string BrokenOpenSsl = """
        openssl_conf = init
        [init]
        alg_section = algorithms
        [algorithms]
        default_properties = provider=missing

        """;

    [Fact]
    public async Task An_unhandled_exception_prints_its_trace_writes_a_dump_and_ends_the_node()
    {
        using var cluster = TestCluster.Plan(1);
        var node = cluster.Nodes[0];
        var settings = Path.Combine(cluster.Directory, "openssl.cnf");
        var dump = Path.Combine(cluster.Directory, "dump");
        await File.WriteAllTextAsync(settings, BrokenOpenSsl);
        node.Environment["OPENSSL_CONF"] = settings;
        node.Environment["DOTNET_DbgEnableMiniDump"] = "1";
        node.Environment["DOTNET_DbgMiniDumpName"] = dump;
        node.Launcher = ["prlimit", "--core=0"];

        Assert.Equal(Aborted, await node.Start().WhenExitedAsync());

        Assert.Matches(@"(?s)Unhandled exception.*Cryptographic.*   at Kv\.Node\.", node.Process!.Log);
        Assert.True(File.Exists(dump), node.Process.Log);
    }

    /// <summary>The kernel reports the files of a process that it would not dump as those of root. So the
    /// test does not depend on where this machine puts its dumps.</summary>
    [Theory]
    [Trait("Tier", "system")]
    [Trait("Tier", "ci")]
    [InlineData("0", "root")]
    [InlineData("1", "nobody")]
    public async Task The_kernel_may_dump_a_node_only_if_dumps_are_requested(string request, string owner)
    {
        using var cluster = TestCluster.Plan(1);
        var node = cluster.Nodes[0];
        node.Environment["DOTNET_DbgEnableMiniDump"] = request;
        await Command.RunAsync("chmod", "777", cluster.Directory);
        node.Launcher =
        [
            "setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups", "--inh-caps=+dac_read_search",
            "--ambient-caps=+dac_read_search", "env", $"HOME={cluster.Directory}",
        ];

        await node.Start().WhenReadyAsync();

        Assert.Equal(
            owner, (await Command.RunAsync("stat", "--format=%U", $"/proc/{node.Process!.Pid}/mem")).Trim());
        using var http = new HttpClient();
        Assert.True((await Scrape.OfAsync(http, node.ClientUrl))["process_open_fds"] > 0);
    }

    [Fact]
    public async Task Exhausted_memory_ends_the_node()
    {
        using var cluster = TestCluster.Plan(1);
        var node = cluster.Nodes[0];
        node.Environment["DOTNET_GCHeapHardLimit"] = "400000"; // 4 MiB
        node.Launcher = ["prlimit", "--core=0"];

        Assert.NotEqual(0, await node.Start().WhenExitedAsync());
    }
}
