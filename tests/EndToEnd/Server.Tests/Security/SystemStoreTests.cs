using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Tests a node with certificate files, which hides the system's authorities from .NET.</summary>
[Trait("Tier", "interop")]
[Trait("Tier", "ci")]
public sealed class SystemStoreTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("kv-store-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task Members_with_certificate_files_do_not_open_the_systems_store()
    {
        using var authority = new TestCertificates(_directory);
        var (certificate, key, _) = authority.IssueNode("node");
        var flags = TestCertificates.Flags(certificate, key, authority.AuthorityFile);
        using var cluster = TestCluster.PlanSecure(2, flags);
        // Opening a pipe without a writer blocks forever.
        await Command.RunAsync("mkfifo", In("store"));
        Array.ForEach(cluster.Nodes, node => node.Environment["SSL_CERT_FILE"] = In("store"));

        await cluster.StartAllAsync();

        Assert.True(await IsServedAsync(cluster.Nodes[0].ClientUrl, authority, new(certificate, key, "")));
    }

    [Fact]
    public async Task A_node_completes_chains_from_the_systems_store_without_trusting_it()
    {
        using TestCertificates root = new(_directory, "root"), other = new(_directory, "other");
        using TestCertificates servers = new(_directory, "servers", root);
        using TestCertificates users = new(_directory, "users", root);
        var store = new[] { other, servers, users }.Select(one => File.ReadAllText(one.AuthorityFile));
        await File.WriteAllLinesAsync(In("store"), store);
        var (certificate, key, _) = WithoutChain(servers.IssueNode("node"));
        using var cluster = TestCluster.PlanSecure(
            1, TestCertificates.Flags(certificate, key, root.AuthorityFile));
        var node = cluster.Nodes[0];
        node.Environment["SSL_CERT_FILE"] = In("store");

        await node.Start().WhenReadyAsync();

        Assert.True(await IsServedAsync(node.ClientUrl, root, WithoutChain(users.IssueNode("user"))));
        Assert.False(await IsServedAsync(node.ClientUrl, root, other.IssueNode("stranger")));
    }

    private static Issued WithoutChain(Issued issued)
    {
        using var leaf = issued.Load();
        File.WriteAllText(issued.Certificate, leaf.ExportCertificatePem());
        return issued;
    }

    private static async Task<bool> IsServedAsync(string url, TestCertificates trusted, Issued user)
    {
        var result = await Command.TryAsync(
            "curl", "--fail", "--noproxy", "*", "--cacert", trusted.AuthorityFile,
            "--cert", user.Certificate, "--key", user.Key, $"{url}/version");
        return result.ExitCode == 0;
    }

    private string In(string name) => Path.Combine(_directory, name);
}
