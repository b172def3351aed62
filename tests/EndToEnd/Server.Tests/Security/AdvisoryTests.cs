using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Tries to reproduce the vulnerabilities from etcd's 2026 security advisories on kvnode. TlsTests covers the handshake
/// that blocked all clients, and AuthWalkTests checks the permissions of every RPC.</summary>
[Trait("Tier", "interop")]
public sealed class AdvisoryTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("kv-advisory-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    /// <summary>CVE-2026-33413: these RPCs did not check the caller.</summary>
    [Fact]
    public async Task Nobody_unknown_sees_members_or_alarms_grants_leases_or_compacts()
    {
        using var cluster = await StartAsync();
        foreach (var command in new[] { "member list", "alarm list", "alarm disarm", "lease grant 100", "compact 1", "defrag", "endpoint hashkv" })
        {
            var result = await EtcdCtl.TryAsync(cluster.Nodes[0].ClientUrl, command.Split(' '));
            Assert.True(
                (result.Output + result.Error).Contains("etcdserver: user name is empty", StringComparison.Ordinal),
                $"{command}: {result.Output}{result.Error}");
        }
    }

    /// <summary>CVE-2026-33343: nested transactions were not checked. CVE-2026-44283: neither were previous values
    /// and leases. GHSA-xg4h-6gfc-h4m8: permission to read one key was enough to watch all keys after it.</summary>
    [Fact]
    public async Task A_user_gets_no_further_than_his_keys()
    {
        using var cluster = await StartAsync();
        using var json = new JsonClient(cluster.Nodes[0].ClientUrl);
        json.UseToken((string)(await json.PostAsync("/v3/auth/authenticate", """{"name":"ann","password":"p"}""")).Body["token"]!);
        foreach (var (path, request) in new[]
        {
            ("/v3/kv/txn", """{"success":[{"request_txn":{"success":[{"request_put":{"key":"eg=="}}]}}]}"""),
            ("/v3/kv/txn", """{"failure":[{"request_txn":{"failure":[{"request_txn":{"success":[{"request_range":{"key":"eg=="}}]}}]}}]}"""),
            ("/v3/kv/txn", """{"success":[{"request_txn":{"compare":[{"key":"eg==","target":"VERSION"}]}}]}"""),
            ("/v3/kv/txn", """{"success":[{"request_put":{"key":"dw==","prev_kv":true}}]}"""),
            ("/v3/kv/txn", """{"success":[{"request_delete_range":{"key":"dw==","prev_kv":true}}]}"""),
            ("/v3/kv/txn", """{"success":[{"request_put":{"key":"dw==","lease":77}}]}"""),
            ("/v3/watch", """{"create_request":{"key":"YQ==","range_end":"AA=="}}"""),
        })
        {
            using var lines = await json.OpenAsync(path, request);
            Assert.Contains("etcdserver: permission denied", await lines.ReadLineAsync(), StringComparison.Ordinal);
        }
    }

    /// <summary>GHSA-3wh4-j44w-pg92: with a separate port for HTTP, the port for gRPC accepted revoked
    /// certificates.</summary>
    [Fact]
    public async Task A_revoked_certificate_is_refused_on_both_ports_when_there_are_two()
    {
        using var ca = new TestCertificates(_directory);
        var node = ca.IssueNode("node");
        var (good, revoked) = (ca.Issue("good", "user", []), ca.Issue("revoked", "user", []));
        var http = $"https://127.0.0.1:{Ports.FreeOne()}";
        using var cluster = TestCluster.PlanSecure(1,
        [
            .. TestCertificates.Flags(node.Certificate, node.Key, ca.AuthorityFile),
            "--client-crl-file", ca.Revoke("crl.pem", revoked), "--listen-client-http-urls", http,
        ]);
        await cluster.StartAllAsync();

        foreach (var (user, isLetIn) in new[] { (good, true), (revoked, false) })
        {
            string[] identity = ["--cacert", ca.AuthorityFile, "--cert", user.Certificate, "--key", user.Key];
            var overGrpc = await EtcdCtl.TryAsync(cluster.Nodes[0].ClientUrl, ["--command-timeout", isLetIn ? "1m" : "3s", "put", "k", "v", .. identity]);
            var overHttp = await Command.TryAsync("curl", ["-sSf", .. identity, http + "/health"]);
            Assert.Equal((isLetIn, isLetIn), (overGrpc.ExitCode == 0, overHttp.ExitCode == 0));
        }
    }

    /// <summary>Starts a node with the users root and ann, who may read the key "a" and write the key "w". A key of root's is
    /// attached to lease 77.</summary>
    private static async Task<TestCluster> StartAsync()
    {
        var cluster = await TestCluster.StartAsync(1, "--bcrypt-cost", "4");
        var url = cluster.Nodes[0].ClientUrl;
        using var json = new JsonClient(url);
        await json.PostAsync("/v3/lease/grant", """{"ID":77,"TTL":6000}""");
        await json.PostAsync("/v3/kv/put", """{"key":"eg==","lease":77}""");
        foreach (var command in new[]
        {
            "user add root:p", "user grant-role root root", "user add ann:p", "role add r", "role grant-permission r read a",
            "role grant-permission r write w", "user grant-role ann r", "auth enable",
        })
        {
            await EtcdCtl.RunAsync(url, command.Split(' '));
        }

        return cluster;
    }
}
