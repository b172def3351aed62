using System.Globalization;
using System.Text.Json.Nodes;
using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Takes one cluster through the main features. CI runs this with the native build, in which code
/// can fail that works in the portable one.</summary>
[Trait("Tier", "faults")]
[Trait("Tier", "ci")]
public sealed class LifeCycleTests : IDisposable
{
    private readonly TestCluster _cluster = TestCluster.PlanSecure(3, "--bcrypt-cost=4");

    private string Authority => Path.Combine(_cluster.Directory, "ca.pem");

    private string[] Login => [$"--cacert={Authority}", "--user=root:secret"];

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task A_cluster_with_TLS_and_logins_keeps_its_keys_through_a_kill_and_a_restore()
    {
        using var authority = new TestCertificates(_cluster.Directory);
        var (certificate, key, _) = authority.IssueNode("node");
        string[] tls =
        [
            $"--cert-file={certificate}", $"--key-file={key}", $"--peer-cert-file={certificate}",
            $"--peer-key-file={key}", $"--peer-trusted-ca-file={Authority}", "--peer-client-cert-auth",
        ];
        await Task.WhenAll(_cluster.Nodes.Select(node => node.Start(tls).WhenReadyAsync()));
        string[] anonymous = [$"--endpoints={_cluster.Endpoints}", $"--cacert={Authority}"];
        await KvCtl.RunAsync([.. anonymous, "user", "add", "root:secret"]);
        await KvCtl.RunAsync([.. anonymous, "auth", "enable"]);
        await RunAsync(_cluster.Endpoints, "put", "app/a", "1");
        await RunModuleAsync("Use-KvLock deploy { Set-KvKey app/b 2 -Comment 'ticket 7' }");

        var leader = await FindLeaderAsync();
        leader.Kill();
        var others = string.Join(',', _cluster.Nodes.Except([leader]).Select(node => node.ClientUrl));
        string[] put = [$"--endpoints={others}", .. Login, EtcdCtl.Briefly, "put", "app/c", "3"];
        await Eventually.Holds(async () => (await KvCtl.TryAsync(put)).ExitCode == 0, "writes resume");
        await leader.Start(tls).WhenReadyAsync();
        Assert.Equal("1\n2\n3\n", await ReadValuesAsync(leader));

        var snapshot = Path.Combine(_cluster.Directory, "kv.db");
        await RunAsync(leader.ClientUrl, "snapshot", "save", snapshot);
        var lost = await PutAsync("app/lost");
        await RestoreAsync(snapshot);
        await Task.WhenAll(_cluster.Nodes.Select(node => node.Start(tls).WhenReadyAsync()));

        foreach (var node in _cluster.Nodes)
        {
            Assert.Equal("1\n2\n3\n", await ReadValuesAsync(node));
        }

        Assert.True(await PutAsync("app/new") > lost, "the restored cluster repeats a revision");
        Assert.Contains("user name is empty", (await KvCtl.TryAsync([.. anonymous, "get", "app/a"])).Error);
        var record = await RunModuleAsync("Get-KvKeyHistory app/b | % { $_.User + ': ' + $_.Comment }");
        Assert.Equal("root: ticket 7", record.Trim());
    }

    private Task<string> RunAsync(string endpoints, params string[] arguments) =>
        KvCtl.RunAsync([$"--endpoints={endpoints}", .. Login, .. arguments]);

    private Task<string> ReadValuesAsync(Node node) =>
        RunAsync(node.ClientUrl, "get", "--prefix", "app/", "--print-value-only");

    private async Task<long> PutAsync(string key)
    {
        var response = await RunAsync(_cluster.Endpoints, "put", key, "v", "--write-out=json");
        return (long)JsonNode.Parse(response)!["header"]!["revision"]!;
    }

    private Task<string> RunModuleAsync(string script) => Command.RunAsync("dotnet", Pwsh.Arguments($"""
        $login = [pscredential]::new('root', (ConvertTo-SecureString secret -AsPlainText -Force))
        $null = Connect-KvCluster {_cluster.Endpoints} -CACertificateFile '{Authority}' -Credential $login
        {script}
        """));

    private async Task<Node> FindLeaderAsync()
    {
        var rows = (await RunAsync(_cluster.Endpoints, "endpoint", "status")).Trim().Split('\n');
        var url = rows.Select(row => row.Split(", ")).Single(cells => cells[4] == "true")[0];
        return _cluster.Nodes.Single(node => node.ClientUrl == url);
    }

    private async Task RestoreAsync(string snapshot)
    {
        var members = string.Join(',', _cluster.Nodes.Select(node => $"{node.Name}={node.PeerUrl}"));
        var now = DateTime.UtcNow.ToString("s", CultureInfo.InvariantCulture) + "Z";
        Array.ForEach(_cluster.Nodes, node => node.Kill());
        foreach (var node in _cluster.Nodes)
        {
            node.Wipe();
            await Command.RunAsync(
                Tools.KvNode, "snapshot", "restore", snapshot, $"--data-dir={node.DataDirectory}",
                $"--name={node.Name}", $"--initial-cluster={members}", "--initial-cluster-token=restored",
                $"--initial-advertise-peer-urls={node.PeerUrl}", $"--bump-time={now}");
        }
    }
}
