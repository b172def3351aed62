using Harness;
using Xunit;

namespace ServerTests;

/// <summary>A kvnode next to an etcd whose certificates come from a private authority, and whose users have
/// passwords. The client ports therefore have no --trusted-ca-file.</summary>
[Trait("Tier", "interop")]
public sealed class ProtectedEtcdTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("kv-protected-").FullName;
    private readonly List<Node> _nodes = [];
    private string[] _tls = [];
    private string[] _login = [];

    public void Dispose()
    {
        _nodes.ForEach(node => node.Dispose());
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    [Trait("Tier", "ci")]
    public async Task A_kvnode_compares_its_quota_and_forwards_a_promotion()
    {
        var (etcd, node) = await StartEtcdAsync(hasTwoAuthorities: false);

        await WhenCheckPrintsAsync(
            [.. node.Flags, "--quota-backend-bytes=1000"],
            "failed   quota: --quota-backend-bytes is 1000, and e1 stores",
            "warning  comparison with etcd: not checked");

        // The learner has no data. Only the leader knows that.
        Assert.Contains("which is in sync with leader", await PromoteThroughAsync(node, etcd));
    }

    [Fact]
    public async Task A_kvnode_that_does_not_trust_the_client_port_of_etcd_reports_that()
    {
        var (etcd, node) = await StartEtcdAsync(hasTwoAuthorities: true);

        await WhenCheckPrintsAsync(
            node.Flags, "warning  quota: not checked: e1 did not report its size (its certificate is");

        var error = await PromoteThroughAsync(node, etcd);
        Assert.Contains($"cannot forward the promotion to the leader at {etcd.ClientUrl}", error);
    }

    /// <summary>On a busy machine, etcd may respond too late for a single check.</summary>
    private static Task WhenCheckPrintsAsync(IEnumerable<string> flags, params string[] lines) =>
        Eventually.Holds(
            async () =>
            {
                var check = await Command.TryAsync(Tools.KvNode, ["check", .. flags]);
                return lines.All(check.Output.Contains);
            },
            $"the check prints {string.Join(" and ", lines)}");

    /// <summary>Also returns a kvnode that etcd has added as a learner, and that has not started.</summary>
    /// <param name="hasTwoAuthorities">Whether the peer ports have another authority.</param>
    private async Task<(Node Etcd, Node Learner)> StartEtcdAsync(bool hasTwoAuthorities)
    {
        using var company = new TestCertificates(_directory);
        using var other = new TestCertificates(_directory, "peers");
        var peers = hasTwoAuthorities ? other : company;
        var (client, peer) = (company.IssueNode("client"), peers.IssueNode("peer"));
        _tls =
        [
            $"--cert-file={client.Certificate}", $"--key-file={client.Key}",
            $"--peer-cert-file={peer.Certificate}", $"--peer-key-file={peer.Key}",
            $"--peer-trusted-ca-file={peers.AuthorityFile}", "--peer-client-cert-auth",
        ];
        _login = [$"--cacert={company.AuthorityFile}"];
        var etcd = Plan("e1", "new");
        etcd.Program = Tools.Etcd;
        await etcd.Start().WhenReadyAsync();
        await EtcdCtl.RunAsync(etcd.ClientUrl, [.. _login, "user", "add", "root:secret"]);
        await EtcdCtl.RunAsync(etcd.ClientUrl, [.. _login, "auth", "enable"]);
        _login = [.. _login, "--user=root:secret"];
        var learner = Plan("k1", "existing");
        await RepeatAsync(etcd, "member", "add", learner.Name, "--learner", $"--peer-urls={learner.PeerUrl}");
        return (etcd, learner);
    }

    private Node Plan(string name, string state)
    {
        var ports = Ports.Free(2);
        var members = _nodes.Select(node => $"{node.Name}={node.PeerUrl}")
            .Append($"{name}=https://127.0.0.1:{ports[1]}");
        _nodes.Add(new(
            name, _directory, "https", ports[0], ports[1], string.Join(',', members),
            [Elections.Rare, "--bcrypt-cost=4", $"--initial-cluster-state={state}", .. _tls]));
        return _nodes[^1];
    }

    /// <summary>Makes a kvnode a voter, and returns its error for the promotion of another
    /// learner.</summary>
    private async Task<string> PromoteThroughAsync(Node node, Node etcd)
    {
        await node.Start().WhenReadyAsync();
        await RepeatAsync(etcd, "member", "promote", await FindLearnerAsync(etcd));
        await RepeatAsync(etcd, "member", "add", "k2", "--learner", "--peer-urls=https://127.0.0.1:1");
        await RepeatAsync(node, "get", "k");
        var learner = await FindLearnerAsync(etcd);
        return (await EtcdCtl.TryAsync(node.ClientUrl, [.. _login, "member", "promote", learner])).Error;
    }

    private async Task<string> FindLearnerAsync(Node etcd)
    {
        var rows = (await EtcdCtl.RunAsync(etcd.ClientUrl, [.. _login, "member", "list"])).Split('\n');
        return rows.Single(row => row.EndsWith("true", StringComparison.Ordinal)).Split(',')[0];
    }

    private Task RepeatAsync(Node node, params string[] command) => Eventually.Holds(
        async () => (await EtcdCtl.TryAsync(node.ClientUrl, [.. _login, .. command])).ExitCode == 0,
        $"{node.Name} accepts {string.Join(' ', command)}");
}
