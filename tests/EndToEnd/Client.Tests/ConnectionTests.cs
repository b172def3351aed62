using System.Net;
using System.Net.Sockets;
using Grpc.Core;
using Kv.Client.Transport;

namespace Kv.Client.Tests;

public sealed class ConnectionTests
{
    [Theory]
    [InlineData("Timeout=1", "Endpoints is missing")]
    [InlineData("Profile=no-such-profile", "invalid Profile: there is no profile \"no-such-profile\"")]
    [InlineData("Profile=missing.kvprofile", "missing.kvprofile")]
    [InlineData("Endpoint=127.0.0.1:1", "unknown key in the connection string: endpoint")]
    [InlineData("Endpoints=127.0.0.1:1;User=a;Password=top;secret=1", "put quotes around a password")]
    [InlineData("Endpoints=127.0.0.1:1;Password=secret", "a login needs User")]
    [InlineData("Endpoints=127.0.0.1:1;Timeout=5s", "Timeout must be a number of seconds")]
    [InlineData("Endpoints=127.0.0.1:1;FailoverTimeout=0", "FailoverTimeout must be between")]
    [InlineData("Endpoints=127.0.0.1:1;CaFile=missing.pem", "invalid CaFile")]
    [InlineData("Endpoints=http://127.0.0.1:1,https://127.0.0.1:2", "some endpoints use TLS")]
    public void A_mistake_is_named_without_the_password(string text, string expected)
    {
        var message = Assert.Throws<ArgumentException>(() => new KvClient(text)).Message;
        Assert.Contains(expected, message);
        Assert.DoesNotContain("secret", message);
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task A_silent_address_does_not_hold_up_the_next()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        using var open = new TcpListener(IPAddress.Loopback, 0);
        silent.Start(backlog: 0);
        open.Start();
        // Linux ignores connection attempts once the queue is full.
        using var filler = new TcpClient();
        await filler.ConnectAsync((IPEndPoint)silent.LocalEndpoint);
        using var limit = new CancellationTokenSource(Eventually.TimeLimit);
        using var socket = await Sockets.RaceAsync([(IPEndPoint)silent.LocalEndpoint, (IPEndPoint)open.LocalEndpoint], limit.Token);
        Assert.Equal(((IPEndPoint)open.LocalEndpoint).Port, ((IPEndPoint)socket.RemoteEndPoint!).Port);
    }

    [Fact]
    [Trait("Tier", "extended")]
    public async Task Waiting_calls_share_one_login_with_the_current_password()
    {
        using var cluster = TestCluster.PlanSecure(1, "--bcrypt-cost=4");
        using var authority = new TestCertificates(cluster.Directory);
        var (certificate, key, _) = authority.IssueNode("node");
        var metrics = $"http://127.0.0.1:{Ports.FreeOne()}";
        await cluster.Nodes[0].Start([.. TestCertificates.Flags(certificate, key, authority.AuthorityFile), $"--listen-metrics-urls={metrics}"]).WhenReadyAsync();
        foreach (var command in new[] { "user add root:pw", "user add app:old", "role add app", "role grant-permission app readwrite app/ --prefix", "user grant-role app app", "auth enable" })
        {
            await RunAsync(command);
        }

        var file = Path.Combine(cluster.Directory, "password");
        await File.WriteAllTextAsync(file, "old\r\n \r\n");
        using var kv = TestClients.Client(
            $"Endpoints={cluster.Endpoints};CaFile={authority.AuthorityFile};CertFile={certificate};KeyFile={key};User=app;PasswordFile={file}");
        await kv.PingAsync();
        Assert.Equal(StatusCode.PermissionDenied, (await Assert.ThrowsAsync<KvException>(() => kv.LockAsync("other"))).StatusCode);
        Assert.Equal(StatusCode.PermissionDenied, (await Assert.ThrowsAsync<KvException>(async () => await kv.WatchAsync("other").FirstAsync())).StatusCode);
        await (await kv.LockAsync("app")).DisposeAsync();

        await RunAsync("user passwd app --interactive=false", "new\n");
        await File.WriteAllTextAsync(file, "new\n");
        var before = await LoginsAsync();
        await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => kv.PutAsync("app/key", "")));
        Assert.Equal((50, before + 1), ((await kv.GetAsync("app/key"))!.Version, await LoginsAsync()));

        async Task RunAsync(string command, string input = "") => Assert.Equal(0, (await KvCtl.TryWithInputAsync(input, [
            $"--endpoints={cluster.Endpoints}", $"--cacert={authority.AuthorityFile}", $"--cert={certificate}", $"--key={key}", "--user=root:pw",
            .. command.Split(' ')])).ExitCode);

        async Task<int> LoginsAsync()
        {
            using var http = new HttpClient();
            var lines = (await http.GetStringAsync($"{metrics}/metrics")).Split('\n');
            return int.Parse(lines.Single(line => line.Contains("grpc_server_started_total") && line.Contains("\"Authenticate\"")).Split(' ')[^1], null);
        }
    }
}
