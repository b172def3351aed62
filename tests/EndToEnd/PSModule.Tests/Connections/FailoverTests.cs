// Tests the failure of one of several endpoints: reads move to the next one, writes only if they were certainly not received.

using System.Net;
using System.Net.Sockets;
using Harness;
using Kv.PowerShell.Errors;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Connections;

[Trait("Tier", "faults")]
[Trait("Tier", "ci")]
public sealed class FailoverTests
{
    private const string Row = "\"kvs\":[{\"key\":\"YQ==\",\"mod_revision\":\"4\",\"version\":\"1\",\"value\":\"eA==\"}],\"count\":\"1\"";

    [Fact]
    public async Task A_read_moves_to_the_next_endpoint_and_stays_there()
    {
        var failing = new FakeGateway(FakeGateway.Healthy);
        await using var working = new FakeGateway(Answer);
        using var shell = Connect(failing, working);
        await failing.DisposeAsync();
        var first = shell.Run("(Get-KvKey a).Value").WithoutErrors();
        Assert.Equal("x", first.Single<string>());
        Assert.Contains(working.Url, Assert.Single(first.Warnings));
        Assert.Empty(shell.Run("Get-KvKey a").WithoutErrors().Warnings);
    }

    [Fact]
    public async Task A_request_that_reached_nothing_is_tried_again_as_often_as_told()
    {
        using var shell = new Shell();
        var gateway = new FakeGateway(Answer);
        shell.Run("$null = Connect-KvCluster $a -MaximumRetryCount 2 -RetryIntervalSec 1", gateway.Url).WithoutErrors();
        await gateway.DisposeAsync();
        var result = shell.Run("Set-KvKey a b -Verbose");
        Assert.Equal(KvErrorId.EndpointUnavailable, result.ErrorId);
        Assert.Equal(2, result.Verbose.Count(static v => v.Contains("Retrying")));
    }

    [Theory]
    [InlineData("Wait-KvKey a -TimeoutSec 1")]
    [InlineData("Use-KvLease 5 { } -TimeoutSec 1")]
    [InlineData("Use-KvLock a { } -TimeoutSec 1")]
    [InlineData("Get-KvKey a -TimeoutSec 1")]
    public async Task A_lost_majority_ends_the_script_with_one_error_id(string command)
    {
        var hasLeader = true;
        await using var survivor = new FakeGateway(
            request => hasLeader ? Answer(request) : FakeReply.Error(503, 14, "etcdserver: no leader"));
        var dead = new FakeGateway(Answer);
        using var shell = Connect(survivor, dead);
        await dead.DisposeAsync();
        hasLeader = false;

        var result = shell.Run($"try {{ {command}; 'next' }} catch {{ $_.Exception.ErrorId }}");

        Assert.Equal(KvErrorId.EndpointUnavailable, result.Single<string>());
    }

    [Fact]
    public async Task A_watch_that_starts_without_a_leader_waits_for_one()
    {
        var refusals = 0;
        await using var gateway = new FakeGateway(request =>
            request.Path != "/v3/watch" ? Answer(request) : Watch());
        using var shell = new Shell();
        shell.Run("$null = Connect-KvCluster $a -OperationTimeoutSeconds 1", gateway.Url);

        Assert.Equal("a", shell.Run("(Watch-KvKey a -First 1).Key").WithoutErrors().Single<string>());

        // The pauses between these attempts add up to more than the time limit of a call.
        FakeReply Watch() => Interlocked.Increment(ref refusals) <= 25
            ? FakeReply.Error(503, 14, "etcdserver: no leader")
            : FakeReply.Stream(
                Line("\"created\":true"), Line("""  "events":[{"kv":{"key":"YQ==","mod_revision":"99"}}]"""));

        static string Line(string fields) => $"{{\"result\":{{{FakeGateway.Header},{fields}}}}}";
    }

    [Fact]
    public async Task A_proxy_is_gone_through()
    {
        await using var proxy = new FakeGateway(static r => Answer(r with { Path = new Uri(new Uri("http://x"), r.Path).AbsolutePath }));
        using var shell = new Shell();
        shell.Run("$null = Connect-KvCluster http://nowhere.invalid:2379 -Proxy $a", proxy.Url).WithoutErrors();
        Assert.Equal("x", shell.Run("(Get-KvKey a).Value").WithoutErrors().Single<string>());
        Assert.All(proxy.Requests, static r => Assert.StartsWith("http://nowhere.invalid:2379/", r.Path));
    }

    [Fact]
    public async Task The_first_rows_are_there_before_the_last_are_asked_for()
    {
        await using var gateway = new FakeGateway(static r => r.Path != "/v3/kv/range" ? FakeGateway.Healthy(r)
            : r.Body.Contains("\"revision\"", StringComparison.Ordinal) ? FakeReply.Silence()
            : FakeReply.Json($"{{{FakeGateway.Header},{Row},\"more\":true}}"));
        using var shell = Connect(gateway);
        using var pipeline = shell.Create("Get-KvKey a -Prefix");
        using var output = new System.Management.Automation.PSDataCollection<System.Management.Automation.PSObject>();
        pipeline.BeginInvoke<System.Management.Automation.PSObject, System.Management.Automation.PSObject>(null, output);
        await Eventually.Holds(() => output.Count == 1, "the first row comes");
        await Eventually.Holds(() => gateway.Requests.Count(static r => r.Path == "/v3/kv/range") == 2, "the rest is requested");
        pipeline.Stop();
    }

    [Fact]
    public async Task A_write_moves_on_if_it_was_not_sent()
    {
        var failing = new FakeGateway(FakeGateway.Healthy);
        await using var working = new FakeGateway(Answer);
        using var shell = Connect(failing, working);
        await failing.DisposeAsync();
        shell.Run("Set-KvKey a b").WithoutErrors();
        Assert.Single(working.Requests, static r => r.Path == "/v3/kv/put");
    }

    [Theory]
    [InlineData("Set-KvKey a b", "/v3/kv/put")]
    [InlineData("Update-KvKey a { 'new' }", "/v3/kv/txn")]
    public async Task A_write_that_may_have_been_received_is_not_repeated(string script, string path)
    {
        await using var failing = new FakeGateway(r =>
            r.Path == path ? new FakeReply { Lines = [], IsDropped = true } : FakeGateway.Healthy(r));
        await using var working = new FakeGateway(Answer);
        using var shell = Connect(failing, working);
        var result = shell.Run(script);
        Assert.Equal(KvErrorId.EndpointUnavailable, result.ErrorId);
        Assert.Contains("unknown", result.Errors[0].ToString());
        Assert.DoesNotContain(working.Requests, r => r.Path == path);
    }

    [Fact]
    public async Task A_read_leaves_a_member_that_never_answers_and_one_without_leader()
    {
        await using var silent = new FakeGateway(static r => r.Path == "/v3/kv/range" ? FakeReply.Silence() : FakeGateway.Healthy(r));
        await using var leaderless = new FakeGateway(static r =>
            r.Path == "/v3/kv/range" ? FakeReply.Error(503, 14, "etcdserver: no leader") : FakeGateway.Healthy(r));
        await using var working = new FakeGateway(Answer);
        using var shell = Connect(silent, leaderless, working);
        Assert.Equal("x", shell.Run("(Get-KvKey a -TimeoutSec 15).Value").WithoutErrors().Single<string>());
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task A_login_is_not_sent_in_the_clear_to_members_elsewhere()
    {
        // This is a loopback address, but not one that is recognized as such.
        using var listener = new TcpListener(IPAddress.Parse("127.0.0.2"), 0);
        listener.Start();
        var elsewhere = $"http://[::ffff:127.0.0.2]:{((IPEndPoint)listener.LocalEndpoint).Port}";
        await using var gateway = new FakeGateway(r => r.Path == "/v3/cluster/member/list"
            ? FakeReply.Json($"{{{FakeGateway.Header},\"members\":[{{\"ID\":\"7\",\"name\":\"n1\",\"clientURLs\":[\"{elsewhere}\"]}}]}}")
            : r.Path == "/v3/auth/authenticate" ? FakeReply.Json("{\"token\":\"t\"}") : FakeGateway.Healthy(r));
        using var shell = new Shell();
        shell.Run("$null = Connect-KvCluster $a -Credential ([pscredential]::new('anna', $b))", gateway.Url, new NetworkCredential("", "pw").SecurePassword).WithoutErrors();
        Assert.Contains("unencrypted", Assert.Single(shell.Run("Get-KvMember").WithoutErrors().Warnings));
    }

    [Theory]
    [InlineData(503, 14, "etcdserver: no leader", KvErrorId.NoLeader)]
    [InlineData(503, 14, "etcdserver: request timed out", KvErrorId.Timeout)]
    [InlineData(
        503, 14, "etcdserver: this member's disk is full or cannot be written", KvErrorId.EndpointUnavailable)]
    [InlineData(429, 8, "etcdserver: mvcc: database space exceeded", KvErrorId.NoSpace)]
    [InlineData(400, 3, "etcdserver: request is too large", KvErrorId.RequestTooLarge)]
    [InlineData(403, 7, "etcdserver: permission denied", KvErrorId.PermissionDenied)]
    [InlineData(401, 16, "etcdserver: invalid auth token", KvErrorId.AuthFailed)]
    [InlineData(400, 3, "etcdserver: user name is empty", KvErrorId.AuthFailed)]
    [InlineData(404, 5, "etcdserver: requested lease not found", KvErrorId.LeaseNotFound)]
    [InlineData(400, 9, "etcdserver: not capable", KvErrorId.RequestRefused)]
    public async Task Refusals_have_ids_of_their_own(int status, int code, string message, string errorId)
    {
        await using var gateway = new FakeGateway(r =>
            r.Path == "/v3/kv/put" ? FakeReply.Error(status, code, message) : FakeGateway.Healthy(r));
        using var shell = Connect(gateway);
        var result = shell.Run("Set-KvKey a b");
        Assert.Equal(errorId, result.ErrorId);
        var exception = Assert.IsAssignableFrom<KvException>(result.Errors[0].Exception);
        Assert.Equal(code, (int)exception.Code);
        Assert.Equal(gateway.Url, exception.Endpoint);
        Assert.Contains(message, exception.Message);
    }

    [Fact]
    public async Task A_lasting_overload_is_reported_with_its_own_id()
    {
        var overload = FakeReply.Error(500, 2, "etcdserver: too many requests");
        await using var gateway = new FakeGateway(
            request => request.Path == "/v3/kv/put" ? overload : FakeGateway.Healthy(request));
        using var shell = Connect(gateway);
        Assert.Equal(KvErrorId.TooManyRequests, shell.Run("Set-KvKey a b -TimeoutSec 30").ErrorId);
    }

    [Theory]
    [InlineData(200, "<html>")]
    [InlineData(200, "{\"kvs\":[{\"key\":\"%%\"}]}")]
    [InlineData(200, "{\"count\":\"many\"}")]
    [InlineData(404, "404 page not found")]
    public async Task What_is_not_etcds_json_is_said_to_be_that(int status, string body)
    {
        await using var gateway = new FakeGateway(r =>
            r.Path == "/v3/kv/range" ? new FakeReply { Status = status, Body = body } : FakeGateway.Healthy(r));
        using var shell = Connect(gateway);
        Assert.Equal(KvErrorId.Protocol, shell.Run("Get-KvKey a").ErrorId);
    }

    [Fact]
    public async Task The_time_limit_of_one_command_holds()
    {
        await using var gateway = new FakeGateway(static r => r.Path == "/v3/kv/put" ? FakeReply.Silence() : FakeGateway.Healthy(r));
        using var shell = Connect(gateway);
        var result = shell.Run("Set-KvKey a b -TimeoutSec 1");
        Assert.Equal(KvErrorId.Timeout, result.ErrorId);
        Assert.Contains("unknown", result.Errors[0].ToString());
    }

    private static FakeReply Answer(FakeRequest request) =>
        request.Path == "/v3/kv/range" ? FakeReply.Json($"{{{FakeGateway.Header},{Row}}}") : FakeGateway.Healthy(request);

    private static Shell Connect(params FakeGateway[] gateways)
    {
        var shell = new Shell();
        shell.Run("$null = Connect-KvCluster $a", (object)gateways.Select(static g => g.Url).ToArray()).WithoutErrors();
        return shell;
    }
}
