using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Tests gRPC clients in other languages.</summary>
[Trait("Tier", "interop")]
public sealed class GrpcClientsTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("kv-grpc-").FullName;
    private readonly TestCertificates _ca;

    public GrpcClientsTests() => _ca = new TestCertificates(_directory);

    public void Dispose()
    {
        _ca.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    /// <summary>The client makes half of its calls, some of which are canceled. Then the node is killed and restarted, and the
    /// client makes the other half. Debian's Netty has no ALPN, and therefore no gRPC over TLS.</summary>
    [Theory]
    [InlineData("grpcio", false)]
    [InlineData("grpcio", true)]
    [InlineData("grpc-js", false)]
    [InlineData("grpc-js", true)]
    [InlineData("grpc-java", false)]
    public async Task A_channel_lives_through_a_thousand_mixed_calls_and_a_restart(string client, bool isSecure)
    {
        using var cluster = Plan(isSecure);
        await cluster.StartAllAsync();
        string[] trusted = isSecure ? [_ca.AuthorityFile] : [];
        // grpc-js sends the host as the server name of TLS, where Node.js refuses an IP address.
        var address = $"localhost:{new Uri(cluster.Nodes[0].ClientUrl).Port}";
        await AssertMixedCalls(client, cluster.Nodes[0], [address, .. trusted]);
    }

    [Fact]
    public async Task Nginx_passes_all_of_them_on()
    {
        using var cluster = Plan(isSecure: false);
        await cluster.StartAllAsync();
        var port = Ports.FreeOne();
        var settings = Path.Combine(_directory, "nginx.conf");
        await File.WriteAllTextAsync(settings, $$"""
            daemon off; master_process off; pid {{_directory}}/nginx.pid; error_log stderr;
            events { }
            http {
              access_log off; client_body_temp_path {{_directory}}; proxy_temp_path {{_directory}};
              fastcgi_temp_path {{_directory}}; uwsgi_temp_path {{_directory}}; scgi_temp_path {{_directory}};
              upstream kv { server {{new Uri(cluster.Nodes[0].ClientUrl).Authority}} max_fails=0; keepalive 1; }
              server { listen 127.0.0.1:{{port}} http2; client_max_body_size 0; location / { grpc_pass grpc://kv; } }
            }
            """);
        using var nginx = ServerProcess.Start("/usr/sbin/nginx", ["-c", settings]);
        await AssertMixedCalls("grpcio", cluster.Nodes[0], $"127.0.0.1:{port}");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task H2load_gets_an_answer_to_every_request(bool isSecure)
    {
        using var cluster = Plan(isSecure);
        await cluster.StartAllAsync();
        var request = Path.Combine(_directory, "request");
        await File.WriteAllBytesAsync(request, [0, 0, 0, 0, 3, 0x0A, 1, (byte)'k']);
        var report = await Command.RunAsync(
            "h2load", "--requests=5000", "--clients=5", "--max-concurrent-streams=100", $"--data={request}",
            "--header=content-type: application/grpc", cluster.Nodes[0].ClientUrl + "/etcdserverpb.KV/Range");
        Assert.Contains("5000 succeeded, 0 failed, 0 errored, 0 timeout", report, StringComparison.Ordinal);
    }

    private static async Task AssertMixedCalls(string client, Node node, params string[] arguments)
    {
        string[] command = client switch
        {
            "grpcio" => [Tools.Python, Path.Combine(Tools.GrpcClients, "mixed.py")],
            "grpc-js" => [Tools.NodeJs, Path.Combine(Tools.NpmPrograms, "mixed.js")],
            _ => ["java", "-cp", Tools.GrpcJavaPackages, Path.Combine(Tools.GrpcClients, "Mixed.java")],
        };
        using var program = Command.Open(command[0], new Dictionary<string, string>(), [.. command[1..], .. arguments]);
        var error = program.StandardError.ReadToEndAsync();
        if (await program.StandardOutput.ReadLineAsync().WaitAsync(Eventually.TimeLimit) == "half")
        {
            node.Kill();
            await node.Start().WhenReadyAsync();
        }

        var end = await program.StandardOutput.ReadToEndAsync().WaitAsync(Eventually.TimeLimit);
        Assert.True(end == "done\n", end + await error);
    }

    private TestCluster Plan(bool isSecure)
    {
        if (!isSecure)
        {
            return TestCluster.Plan(1);
        }

        var node = _ca.IssueNode("node");
        return TestCluster.PlanSecure(1, "--cert-file", node.Certificate, "--key-file", node.Key, "--peer-auto-tls");
    }
}
