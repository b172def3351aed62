using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Etcdserverpb;
using Grpc.Core;
using Grpc.Net.Client;
using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Authentication on a cluster, with etcdctl and over JSON: tokens are valid on every member, users survive
/// restarts and move between kvnode and etcd, names come from certificates, and many logins do not delay other
/// calls.</summary>
[Trait("Tier", "interop")]
public sealed class AuthClusterTests : IDisposable
{
    private const string Put = """{"key":"YQ==","value":"YQ=="}""";

    private readonly string _directory = Directory.CreateTempSubdirectory("kv-auth-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    [Trait("Tier", "ci")]
    public async Task A_token_is_good_on_every_member_until_the_password_changes()
    {
        using var cluster = await TestCluster.StartAsync(3);
        await EnableAsync(cluster.Nodes[0].ClientUrl);
        var token = await LoginAsync(cluster.Nodes[0], "ann:pw");
        foreach (var node in cluster.Nodes)
        {
            // Immediately: a lagging member waits until it knows the token.
            Assert.Equal("", await ErrorAsync(node, token));
        }

        // A restarted member has forgotten the token; clients log in again after the error.
        cluster.Nodes[1].Kill();
        await cluster.Nodes[1].Start().WhenReadyAsync();
        Assert.Equal("etcdserver: invalid auth token", await ErrorAsync(cluster.Nodes[1], token));
        Assert.Equal("", await ErrorAsync(cluster.Nodes[2], token));
        await EtcdCtl.RunAsync(cluster.Endpoints, "put", "a", "1", "--user", "ann:pw");

        var changed = await EtcdCtl.TryWithInputAsync(
            cluster.Endpoints, "new\n", "user", "passwd", "ann", "--interactive=false", "--user", "root:rp");
        Assert.True(changed.ExitCode == 0, changed.Error);
        await cluster.WhenAppliedAsync();
        Assert.Equal("etcdserver: invalid auth token", await ErrorAsync(cluster.Nodes[0], token));
        Assert.Equal("etcdserver: invalid auth token", await ErrorAsync(cluster.Nodes[2], token));

        // Users, roles and the authentication setting survive all restarts.
        foreach (var node in cluster.Nodes)
        {
            node.Kill();
        }

        await cluster.StartAllAsync();
        Assert.Equal("etcdserver: user name is empty", await ErrorAsync(cluster.Nodes[0], null));
        await EtcdCtl.RunAsync(cluster.Endpoints, "put", "a", "2", "--user", "ann:new");
        var refused = await EtcdCtl.TryAsync(cluster.Endpoints, "put", "q", "2", "--user", "ann:new");
        Assert.Contains("permission denied", refused.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_lease_is_kept_alive_by_those_who_may_write_its_keys_for_as_long_as_they_may()
    {
        using var cluster = await TestCluster.StartAsync(3);
        var (own, other) = (await GrantAsync("a"), await GrantAsync("q"));
        await EnableAsync(cluster.Nodes[0].ClientUrl);
        await cluster.WhenAppliedAsync();
        foreach (var node in cluster.Nodes)
        {
            Assert.Contains("keepalived", await AsAnnAsync(node, "keep-alive", "--once", own), StringComparison.Ordinal);
            Assert.Contains("permission denied", await AsAnnAsync(node, "keep-alive", "--once", other), StringComparison.Ordinal);
            Assert.Contains("permission denied", await AsAnnAsync(node, "list"), StringComparison.Ordinal);
        }

        // Revoking the permission ends an open stream.
        using var channel = GrpcChannel.ForAddress(cluster.Nodes[1].ClientUrl);
        using var stream = new Lease.LeaseClient(channel).LeaseKeepAlive(
            new Metadata { { "token", await LoginAsync(cluster.Nodes[1], "ann:pw") } }, DateTime.UtcNow + Eventually.TimeLimit);
        var renewal = new LeaseKeepAliveRequest { ID = Convert.ToInt64(own, 16) };
        await stream.RequestStream.WriteAsync(renewal);
        Assert.True(await stream.ResponseStream.MoveNext());
        Assert.Equal(3_000, stream.ResponseStream.Current.TTL);
        await EtcdCtl.RunAsync(cluster.Endpoints, "user", "revoke-role", "ann", "r", "--user", "root:rp");
        await cluster.WhenAppliedAsync();
        await stream.RequestStream.WriteAsync(renewal);
        var refusal = await Assert.ThrowsAsync<RpcException>(() => stream.ResponseStream.MoveNext());
        Assert.Equal("etcdserver: permission denied", refusal.Status.Detail);

        async Task<string> GrantAsync(string key)
        {
            var lease = (await EtcdCtl.RunAsync(cluster.Endpoints, "lease", "grant", "3000")).Split(' ')[1];
            await EtcdCtl.RunAsync(cluster.Endpoints, "put", key, "1", "--lease", lease);
            return lease;
        }

        static async Task<string> AsAnnAsync(Node node, params string[] command)
        {
            var result = await EtcdCtl.TryAsync(node.ClientUrl, ["lease", .. command, "--user", "ann:pw"]);
            return result.Output + result.Error;
        }
    }

    /// <summary>A new member receives all data, so only root may add one.</summary>
    [Fact]
    public async Task The_v2_api_changes_members_and_its_users_only_for_root()
    {
        using var cluster = await TestCluster.StartAsync(1, "--enable-v2");
        var url = cluster.Nodes[0].ClientUrl;
        await EnableAsync(url);
        foreach (var (user, status) in new[] { ("", "401"), ("ann:pw", "401"), ("root:no", "401"), ("root:rp", "201") })
        {
            foreach (var (method, path, body) in new[]
            {
                ("PUT", "/v2/auth/users/root", """{"user":"root","password":"x"}"""),
                ("POST", "/v2/members", """{"peerURLs":["http://127.0.0.1:1"]}"""),
            })
            {
                Assert.Equal((user, path, status), (user, path, await Command.RunAsync(
                    "curl", "-s", "-o", "/dev/null", "-w", "%{http_code}", "-u", user, "-X", method, "-H", "Content-Type: application/json",
                    "-d", body, url + path)));
            }
        }
    }

    [Fact]
    public async Task A_simple_token_ends_when_it_is_not_used()
    {
        using var cluster = await TestCluster.StartAsync(1, "--auth-token-ttl", "1");
        await EnableAsync(cluster.Nodes[0].ClientUrl);
        var token = "";
        await Eventually.Holds(
            async () => await ErrorAsync(cluster.Nodes[0], token = await LoginAsync(cluster.Nodes[0], "ann:pw")) == "",
            "a token is used in time");
        var error = "";
        await Eventually.Holds(
            async () =>
            {
                // Every use extends the token's lifetime, so it must be unused for longer than its time to live.
                await Task.Delay(TimeSpan.FromSeconds(1.2));
                return (error = await ErrorAsync(cluster.Nodes[0], token)).Length > 0;
            },
            "a token that is not used ends");
        Assert.Equal("etcdserver: invalid auth token", error);
    }

    [Fact]
    public async Task Signed_tokens_need_no_memory_and_end_with_the_users_they_know()
    {
        var (own, known) = (Path.Combine(_directory, "jwt.key"), Path.Combine(_directory, "jwt.pub"));
        using (var key = RSA.Create(2048))
        {
            await File.WriteAllTextAsync(own, key.ExportPkcs8PrivateKeyPem());
            await File.WriteAllTextAsync(known, key.ExportSubjectPublicKeyInfoPem());
        }

        using var cluster = await TestCluster.StartAsync(3, "--auth-token", $"jwt,sign-method=RS256,priv-key={own},pub-key={known},ttl=10m");
        await EnableAsync(cluster.Nodes[0].ClientUrl);
        var token = await LoginAsync(cluster.Nodes[0], "ann:pw");
        Assert.Equal(3, token.Split('.').Length);
        foreach (var node in cluster.Nodes)
        {
            node.Kill();
        }

        await cluster.StartAllAsync();
        foreach (var node in cluster.Nodes)
        {
            Assert.Equal("", await ErrorAsync(node, token));
        }

        await EtcdCtl.RunAsync(cluster.Endpoints, "role", "add", "another", "--user", "root:rp");
        Assert.Equal("etcdserver: revision of auth store is old", await ErrorAsync(cluster.Nodes[0], token));
        Assert.Equal("", await ErrorAsync(cluster.Nodes[0], await LoginAsync(cluster.Nodes[1], "ann:pw")));
        Assert.Equal("etcdserver: invalid auth token", await ErrorAsync(cluster.Nodes[0], token[..^4] + "AAAA"));
        await EtcdCtl.RunAsync(cluster.Endpoints, "put", "a", "1", "--user", "ann:pw");
    }

    [Fact]
    public async Task A_certificates_name_is_a_users()
    {
        using var ca = new TestCertificates(_directory);
        var node = ca.IssueNode("node");
        using var cluster = TestCluster.PlanSecure(
            1, "--cert-file", node.Certificate, "--key-file", node.Key, "--trusted-ca-file", ca.AuthorityFile, "--client-cert-auth",
            "--peer-auto-tls");
        await cluster.StartAllAsync();
        var url = cluster.Nodes[0].ClientUrl;
        var plain = Certificate(ca.Issue("plain", "", []));
        await EtcdCtl.RunAsync(url, ["user", "add", "ann", "--no-password", .. plain]);
        await EtcdCtl.RunAsync(url, ["user", "add", "root:rp", .. plain]);
        await EtcdCtl.RunAsync(url, ["user", "grant-role", "root", "root", .. plain]);
        await EtcdCtl.RunAsync(url, ["role", "add", "r", .. plain]);
        await EtcdCtl.RunAsync(url, ["role", "grant-permission", "r", "readwrite", "a", .. plain]);
        await EtcdCtl.RunAsync(url, ["user", "grant-role", "ann", "r", .. plain]);
        await EtcdCtl.RunAsync(url, ["auth", "enable", .. plain]);

        var ann = Certificate(ca.Issue("ann", "ann", []));
        await EtcdCtl.RunAsync(url, ["put", "a", "1", .. ann]);
        Assert.Equal("a\n1\n", await EtcdCtl.RunAsync(url, ["get", "a", .. ann]));
        Assert.Contains("permission denied", (await EtcdCtl.TryAsync(url, ["put", "q", "1", .. ann])).Error, StringComparison.Ordinal);
        Assert.Contains("user name is empty", (await EtcdCtl.TryAsync(url, ["put", "a", "1", .. plain])).Error, StringComparison.Ordinal);
        var stranger = Certificate(ca.Issue("stranger", "stranger", []));
        Assert.Contains("permission denied", (await EtcdCtl.TryAsync(url, ["put", "a", "1", .. stranger])).Error, StringComparison.Ordinal);

        // A token takes precedence over the name in the certificate.
        await EtcdCtl.RunAsync(url, ["put", "q", "1", "--user", "root:rp", .. ann]);

        // The gateway needs a proof of the key before it uses the name in a certificate.
        var issued = ca.Issue("ann", "ann", []);
        var answer = await Command.RunAsync(
            "curl", "-s", "--cacert", ca.AuthorityFile, "--cert", issued.Certificate, "--key", issued.Key, "-d", Put, $"{url}/v3/kv/put");
        Assert.Contains("common name", (string)JsonNode.Parse(answer)!["message"]!, StringComparison.Ordinal);

        string[] Certificate(Issued one) => ["--cacert", ca.AuthorityFile, "--cert", one.Certificate, "--key", one.Key];
    }

    [Fact]
    public async Task Users_move_to_etcd_and_back()
    {
        using (var source = await SingleServer.StartAsync(Tools.KvNode, In("kv")))
        {
            await EnableAsync(source.Url);
            await EtcdCtl.RunAsync(source.Url, "put", "a", "1", "--user", "ann:pw");
            await EtcdCtl.RunAsync(source.Url, "snapshot", "save", In("kv.db"), "--user", "root:rp");
        }

        await Command.RunAsync(Tools.EtcdUtl, "snapshot", "restore", In("kv.db"), "--data-dir", In("etcd"));
        using (var etcd = await SingleServer.StartAsync(Tools.Etcd, In("etcd")))
        {
            await AssertUsersAsync(etcd.Url);
            await EtcdCtl.RunAsync(etcd.Url, "snapshot", "save", In("etcd.db"), "--user", "root:rp");
        }

        await Command.RunAsync(Tools.KvNode, "snapshot", "restore", In("etcd.db"), "--data-dir", In("back"));
        using var back = await SingleServer.StartAsync(Tools.KvNode, In("back"));
        await AssertUsersAsync(back.Url);
    }

    private static async Task AssertUsersAsync(string url)
    {
        Assert.Equal("a\n1\n", await EtcdCtl.RunAsync(url, "get", "a", "--user", "ann:pw"));
        Assert.Contains("permission denied", (await EtcdCtl.TryAsync(url, "get", "q", "--user", "ann:pw")).Error, StringComparison.Ordinal);
        Assert.Contains("user name is empty", (await EtcdCtl.TryAsync(url, "get", "a")).Error, StringComparison.Ordinal);
        Assert.Contains("Role r", await EtcdCtl.RunAsync(url, "role", "get", "r", "--user", "root:rp"), StringComparison.Ordinal);
    }

    /// <summary>Enables authentication for root and for ann, who may read and write "a".</summary>
    private static async Task EnableAsync(string url)
    {
        await EtcdCtl.RunAsync(url, "user", "add", "root:rp");
        await EtcdCtl.RunAsync(url, "user", "grant-role", "root", "root");
        await EtcdCtl.RunAsync(url, "user", "add", "ann:pw");
        await EtcdCtl.RunAsync(url, "role", "add", "r");
        await EtcdCtl.RunAsync(url, "role", "grant-permission", "r", "readwrite", "a");
        await EtcdCtl.RunAsync(url, "user", "grant-role", "ann", "r");
        await EtcdCtl.RunAsync(url, "auth", "enable");
    }

    private static async Task<string> LoginAsync(Node node, string user)
    {
        using var client = new JsonClient(node.ClientUrl);
        var parts = user.Split(':');
        var reply = await client.PostAsync("/v3/auth/authenticate", $$"""{"name":"{{parts[0]}}","password":"{{parts[1]}}"}""");
        return (string)reply.Body["token"]!;
    }

    /// <summary>Returns the error of a put with this token, or an empty string if it succeeds.</summary>
    private static async Task<string> ErrorAsync(Node node, string? token)
    {
        using var client = new JsonClient(node.ClientUrl);
        client.UseToken(token);
        return (string?)(await client.PostAsync("/v3/kv/put", Put)).Body["message"] ?? "";
    }

    private string In(string name) => Path.Combine(_directory, name);
}
