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
