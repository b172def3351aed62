using System.Text.RegularExpressions;
using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Follows the TLS recipe in docs/security.md, which must keep users out of the peer port.</summary>
[Trait("Tier", "interop")]
public sealed class PeerAuthorityTests : IAsyncLifetime
{
    private const string Warning = "the peer port accepts the certificates of clients";

    private static readonly string Recipe =
        File.ReadAllText(Path.Combine(DocsPage.Repository, "docs/security.md")).Split("\n## ").Single(part => part.StartsWith("TLS\n", StringComparison.Ordinal));

    private readonly string _directory = Directory.CreateTempSubdirectory("kv-authorities-").FullName;

    private string[] Flags => [.. Regex.Matches(Recipe, @"\n\| `(--[^`]+)`").SelectMany(row => Arguments(row.Groups[1].Value))];

    public async ValueTask InitializeAsync()
    {
        foreach (Match command in Regex.Matches(Recipe, "kvnode (certificate [^`\n]+)"))
        {
            await Command.RunAsync(Tools.KvNode, Arguments(Regex.Replace(command.Groups[1].Value, @"--host \S+", "--host 127.0.0.1")));
        }
    }

    public ValueTask DisposeAsync()
    {
        Directory.Delete(_directory, recursive: true);
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task A_user_certificate_opens_only_the_client_port()
    {
        using var cluster = TestCluster.PlanSecure(2, Flags);
        await cluster.StartAllAsync();
        var node = cluster.Nodes[0];

        await EtcdCtl.RunAsync(cluster.Endpoints, Arguments("--cacert ca.crt --cert alice.crt --key alice.key put k v"));
        Assert.False(await OpensPeerPortAsync(node, "alice"));
        Assert.True(await OpensPeerPortAsync(node, "peer"));
        Assert.DoesNotContain(Warning, node.Process!.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_shared_authority_works_with_a_warning()
    {
        using var cluster = TestCluster.PlanSecure(1, Flags);
        var node = cluster.Nodes[0];
        await File.WriteAllLinesAsync(Path.Combine(_directory, "both.crt"), Arguments("peer-ca.crt ca.crt").Select(File.ReadAllText));
        await Command.RunAsync(Tools.KvNode, Arguments("certificate namesake.crt --authority --common-name ca"));
        await Command.RunAsync("openssl", Arguments(
            "req -x509 -new -key alice.key -subj /CN=users -CA peer-ca.crt -CAkey peer-ca.key -out intermediate.crt"));

        Assert.True(await CheckWarnsAsync(node, "--peer-trusted-ca-file both.crt"));
        Assert.True(await CheckWarnsAsync(node, "--trusted-ca-file intermediate.crt"));
        Assert.False(await CheckWarnsAsync(node, "--peer-trusted-ca-file namesake.crt"));
        Assert.False(await CheckWarnsAsync(node, "--peer-trusted-ca-file both.crt --peer-cert-allowed-cn peer"));

        await node.Start(Arguments("--peer-cert-file node.crt --peer-key-file node.key --peer-trusted-ca-file ca.crt")).WhenReadyAsync();
        Assert.Contains(Warning, node.Process!.Log, StringComparison.Ordinal);
        Assert.True(await OpensPeerPortAsync(node, "node"));
    }

    private string[] Arguments(string line) =>
        [.. line.Split(' ').Select(word => Path.GetExtension(word) is ".crt" or ".key" ? Path.Combine(_directory, word) : word)];

    private async Task<bool> OpensPeerPortAsync(Node node, string name) =>
        (await Command.TryAsync("curl", Arguments($"--fail --insecure --noproxy * --cert {name}.crt --key {name}.key {node.PeerUrl}/members"))).ExitCode == 0;

    private async Task<bool> CheckWarnsAsync(Node node, string flags) =>
        (await Command.RunAsync(Tools.KvNode, ["check", .. node.Flags, .. Arguments(flags)])).Contains(Warning, StringComparison.Ordinal);

    [Fact]
    [Trait("Tier", "interop")]
    public async Task An_intermediate_authority_admits_members_and_clients_whose_files_also_have_the_root()
    {
        using var cluster = TestCluster.PlanSecure(2, Elections.AsShipped);
        using var root = new TestCertificates(cluster.Directory);
        using var issuer = new TestCertificates(cluster.Directory, "issuer", root);
        var node = issuer.IssueNode("node");
        await File.AppendAllTextAsync(node.Certificate, await File.ReadAllTextAsync(root.AuthorityFile));
        var flags = TestCertificates.Flags(node.Certificate, node.Key, issuer.AuthorityFile);
        await Task.WhenAll(cluster.Nodes.Select(member => member.Start(flags).WhenReadyAsync()));

        Assert.Equal("OK\n", await EtcdCtl.RunAsync(cluster.Endpoints, "--cacert", issuer.AuthorityFile, "--cert", node.Certificate, "--key", node.Key, "put", "a", "1"));
    }
}
