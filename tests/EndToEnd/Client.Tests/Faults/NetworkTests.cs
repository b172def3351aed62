using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Kv.Client.Tests.Faults;

/// <summary>Slow links, proxies and certificates.</summary>
[Trait("Tier", "extended")]
public sealed class NetworkTests
{
    [Fact]
    [Trait("Runs", "alone")]
    public async Task Pages_shrink_to_fit_a_slow_link()
    {
        using var cluster = await TestCluster.StartAsync(1);
        using var near = TestClients.Client($"Endpoints={cluster.Endpoints}");
        await Task.WhenAll(Enumerable.Range(0, 70).Select(i => near.PutAsync($"large/{i}", new byte[200_000])));
        using var relay = FaultyRelay.To(cluster.Endpoints);
        relay.BytesPerSecond = 2_000_000;
        using var far = new KvClient($"Endpoints={relay.Url};Timeout=5");
        using var shell = ModuleDriver.Connect(new([relay.Url]));

        var module = ModuleDriver.RunAsync(shell, "(Get-KvKey large/* -TimeoutSec 5).Count");
        var command = Command.TryAsync(Tools.KvCtl, $"--endpoints={relay.Url}", "get", "--prefix", "large/");
        await using var view = await far.OpenViewAsync("large/");
        Assert.Equal((70, "70"), (view.Current.Entries.Count, await module));
        Assert.Contains("the link is too slow", (await command).Error);
    }

    [Fact]
    [Trait("Tier", "interop")]
    [Trait("Runs", "alone")]
    public async Task Idle_watches_and_locks_last_through_the_grpc_proxy_of_etcd()
    {
        using var cluster = await TestCluster.StartAsync(1);
        var address = $"127.0.0.1:{Ports.FreeOne()}";
        using var proxy = ServerProcess.Start(
            Tools.Etcd, ["grpc-proxy", "start", $"--endpoints={cluster.Endpoints}", $"--listen-addr={address}", $"--advertise-client-url={address}"]);
        using var log = new TestLog();
        using var kv = log.Connect(TestClients.Settings($"Endpoints={address}"));
        await kv.PutAsync("idle/a", "");
        await using var view = await kv.OpenViewAsync("idle/");
        using var blocked = new BlockedDriver(new([address]));
        await blocked.LockAsync("held");

        await kv.PutAsync("timer", "", TimeSpan.FromSeconds(Driver.LockSeconds + 5));
        await Eventually.Holds(async () => await kv.GetAsync("timer") is null, "the key expires");
        await Eventually.Holds(() => view.Age < TimeSpan.FromSeconds(5), "the view is confirmed");
        Assert.DoesNotContain("Resuming", log.Text);
        Assert.True(await blocked.IsHeldAsync());
    }

    [Fact]
    [Trait("Tier", "interop")]
    [Trait("Tier", "ci")]
    public async Task A_comment_is_refused_before_the_grpc_proxy_of_etcd_can_drop_it()
    {
        const string Reason = "comment would be lost";
        using var cluster = await TestCluster.StartAsync(1);
        var address = $"127.0.0.1:{Ports.FreeOne()}";
        using var proxy = ServerProcess.Start(
            Tools.Etcd,
            ["grpc-proxy", "start", $"--endpoints={cluster.Endpoints}", $"--listen-addr={address}"]);
        using var kv = TestClients.Client($"Endpoints={address}");
        await kv.PutAsync("app/a", "1");
        var before = (await kv.GetAsync("app/a"))!.ModRevision;

        string[][] commands = [["put", "app/a", "2"], ["del", "app/a"], ["del", "--prefix", "app/"]];
        foreach (var command in commands)
        {
            var result = await KvCtl.TryAsync([$"--endpoints={address}", .. command, "--comment=why"]);
            Assert.Contains(Reason, result.Error);
        }

        var put = kv.Transaction().Put("app/a", "2").WithComment("why");
        Assert.Contains(Reason, (await Assert.ThrowsAsync<KvException>(() => put.CommitAsync())).Message);
        var sync = kv.SyncPrefixAsync(
            "app/", new Dictionary<string, KvValue> { ["a"] = "2" }, new() { Comment = "why" });
        Assert.Contains(Reason, (await Assert.ThrowsAsync<KvException>(() => sync)).Message);
        Assert.Equal(before, (await kv.GetAsync("app/a"))!.ModRevision);
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task Kvctl_uses_the_proxy_if_it_cannot_connect_directly()
    {
        using var cluster = await TestCluster.StartAsync(1);
        using var proxy = new TcpListener(IPAddress.Loopback, 0);
        proxy.Start();
        _ = Task.Run(async () =>
        {
            while (true)
            {
                _ = TunnelAsync(await proxy.AcceptTcpClientAsync());
            }
        });

        // This address leads to the same machine, but is not exempt like 127.0.0.1.
        var (open, closed) = ($"0.0.0.0:{new Uri(cluster.Endpoints).Port}", $"0.0.0.0:{Ports.FreeOne()}");
        Assert.Equal("OK\n", (await PutAsync(closed, "me:p%40ss@")).Output);
        Assert.Equal("OK\n", (await PutAsync(open, "")).Output);
        Assert.Matches("connection refused.*through the proxy.*407", (await PutAsync(closed, "")).Error);

        Task<CommandResult> PutAsync(string endpoint, string login) => KvCtl.TryAsync(
            new Dictionary<string, string> { ["HTTPS_PROXY"] = $"http://{login}{proxy.LocalEndpoint}", ["NO_PROXY"] = "other" },
            [$"--endpoints={endpoint}", "put", "a", "1"]);

        async Task TunnelAsync(TcpClient accepted)
        {
            using var client = accepted;
            using var server = new TcpClient("127.0.0.1", new Uri(cluster.Endpoints).Port);
            var (near, head) = (client.GetStream(), new byte[1000]);
            var isAllowed = Encoding.ASCII.GetString(head, 0, await near.ReadAsync(head)).Contains($"Basic {JsonClient.Base64("me:p@ss")}");
            await near.WriteAsync(Encoding.ASCII.GetBytes($"HTTP/1.1 {(isAllowed ? 200 : 407)}\r\n\r\n"));
            await Task.WhenAny(near.CopyToAsync(server.GetStream()), server.GetStream().CopyToAsync(near));
        }
    }

    [Fact]
    public async Task Each_client_trusts_a_root_or_an_intermediate_but_no_namesake()
    {
        using var cluster = TestCluster.PlanSecure(1);
        using var root = new TestCertificates(cluster.Directory);
        using var issuer = new TestCertificates(cluster.Directory, "issuer", root);
        using var namesake = new TestCertificates(Directory.CreateDirectory($"{cluster.Directory}/other").FullName, "issuer", root);
        var (node, user) = (issuer.IssueNode("node"), issuer.Issue("user", "user", []));
        await cluster.Nodes[0].Start(TestCertificates.Flags(node.Certificate, node.Key, root.AuthorityFile)).WhenReadyAsync();
        var wide = Path.Combine(cluster.Directory, "utf-16.pem");
        await File.WriteAllTextAsync(wide, await File.ReadAllTextAsync(root.AuthorityFile), Encoding.Unicode);

        await AssertAsync(wide, isTrusted: true);
        await AssertAsync(issuer.AuthorityFile, isTrusted: true);
        await AssertAsync(namesake.AuthorityFile, isTrusted: false);
        // Without the real intermediate, the chain is built with the namesake, and only the signature is wrong.
        await File.WriteAllTextAsync(node.Certificate, node.Load().ExportCertificatePem());
        await AssertAsync(namesake.AuthorityFile, isTrusted: false);
        issuer.Issue("node", "node", ["127.0.0.1"], daysLeft: -1);
        await AssertAsync(issuer.AuthorityFile, isTrusted: false);

        async Task AssertAsync(string authority, bool isTrusted)
        {
            var access = new Access([cluster.Endpoints], authority, user);
            using var kv = new KvClient($"{access.ConnectionString};Timeout={(isTrusted ? 120 : 1)}");
            Assert.Equal(isTrusted, await Record.ExceptionAsync(() => kv.PingAsync()) is null);
            Assert.Matches(
                isTrusted ? "^$" : "certificate",
                (await KvCtl.TryAsync([.. access.Flags, "get", "a"])).Error);
            Assert.Matches(isTrusted ? "^$" : "certificate", Record.Exception(() => ModuleDriver.Connect(access, waits: isTrusted).Dispose())?.Message ?? "");
        }
    }

    [Fact]
    [Trait("Needs", "linux")]
    [Trait("Runs", "alone")]
    [Trait("Tier", "ci")]
    public async Task Running_clients_use_their_renewed_certificate_files()
    {
        using var cluster = TestCluster.PlanSecure(1, "--bcrypt-cost=4");
        using var first = new TestCertificates(cluster.Directory);
        using var second = new TestCertificates(cluster.Directory, "second");
        var (member, node) = (cluster.Nodes[0], first.IssueNode("node"));
        var access = new Access([cluster.Endpoints], first.AuthorityFile, first.Issue("user", "user", []));
        await member.Start(TestCertificates.Flags(node.Certificate, node.Key, first.AuthorityFile))
            .WhenReadyAsync();
        foreach (var command in new[] { "user add root:pw", "auth enable", "put renewed/before x" })
        {
            await KvCtl.RunAsync([.. access.Flags, .. command.Split(' ')]);
        }

        using var clients = new Drivers(null)
        {
            new LibraryDriver(access), new KvctlDriver(access), new ModuleDriver(access)
        };
        clients.ForEach(client => client.Watch("renewed/", 1));
        await clients.EachAsync(client => client.WhenSeenAsync("renewed/before"));
        await clients.EachAsync(client => client.LockAsync($"lock/{client.Name}"));

        second.Issue("user", "user", []);
        member.Kill();
        await member.Start(TestCertificates.Flags(node.Certificate, node.Key, second.AuthorityFile))
            .WhenReadyAsync();

        await clients.EachAsync(async client =>
        {
            Assert.Equal(
                (client.Name, Outcome.Applied),
                (client.Name, await client.PutAsync($"renewed/{client.Name}")));
            await client.WhenSeenAsync($"renewed/{client.Name}");
            Assert.True(await client.IsHeldAsync(), $"{client.Name} lost its lock");
        });
    }

    [Fact]
    public async Task Kvnode_gives_up_a_snapshot_of_a_frozen_member()
    {
        using var cluster = await TestCluster.StartAsync(1);
        cluster.Nodes[0].Process!.Pause();
        using var save = ServerProcess.Start(Tools.KvNode, ["snapshot", "save", $"{cluster.Directory}/saved.db", "--endpoints", cluster.Endpoints]);
        Assert.Equal(1, await save.WhenExitedAsync());
        Assert.Contains("did not respond in time", save.Log);
        Assert.Empty(Directory.GetFiles(cluster.Directory));
    }
}
