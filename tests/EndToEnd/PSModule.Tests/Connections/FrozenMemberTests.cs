using System.Management.Automation;
using System.Net;
using Harness;
using Kv.PowerShell.Errors;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Connections;

/// <summary>The first of two members accepts connections, but stops responding. Operations have a limit of a
/// day, so a command ends only if it leaves that member by itself.</summary>
public sealed class FrozenMemberTests : IAsyncLifetime
{
    private const string Connect =
        "$null = Connect-KvCluster $a, $b -Credential $c -OperationTimeoutSeconds 1d -ConnectionTimeoutSeconds 3 -WaitSec 120";

    private const string Created = $"{{\"result\":{{{FakeGateway.Header},\"created\":true}}}}";
    private const string Event = $"{{\"result\":{{{FakeGateway.Header},\"events\":[{{\"kv\":{{\"key\":\"YQ==\",\"mod_revision\":\"6\"}}}}]}}}}";

    private readonly Shell _shell = new();
    private readonly FakeGateway _first;
    private readonly FakeGateway _second;
    private Func<FakeRequest, FakeReply> _firstReply = Healthy;
    private Func<FakeRequest, FakeReply> _secondReply = Healthy;

    public FrozenMemberTests() =>
        (_first, _second) = (new(request => _firstReply(request)), new(request => _secondReply(request)));

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _first.DisposeAsync();
        await _second.DisposeAsync();
        _shell.Dispose();
    }

    [Fact]
    public async Task A_login_reaches_the_other_member()
    {
        _firstReply = Frozen;
        var result = await RunAsync($"{Connect}; (Get-KvConnection).CurrentEndpoint");
        Assert.Equal(_second.Url, result.WithoutErrors().Single<string>());
        Assert.Contains(_first.Url, Assert.Single(result.Warnings));
    }

    [Theory]
    [InlineData("Test-KvKey a", "/v3/kv/range")]
    [InlineData("Watch-KvKey a -First 1", "/v3/watch")]
    // A write cannot move once it is sent, so it checks a member that has been idle.
    [InlineData("[Threading.Thread]::Sleep(1100); Set-KvKey a b", "/v3/kv/put")]
    public async Task A_request_moves_to_the_other_member(string script, string path)
    {
        await RunAsync(Connect);
        _firstReply = Frozen;
        (await RunAsync(script)).WithoutErrors();
        Assert.Contains(_second.Requests, request => request.Path == path);
        Assert.DoesNotContain(_first.Requests, static request => request.Path == "/v3/kv/put");
    }

    [Fact]
    public async Task An_open_watch_moves_to_the_other_member()
    {
        await RunAsync(Connect);
        _firstReply = static request =>
            request.Path == "/v3/watch" ? FakeReply.Stream(Created) : Frozen(request);
        Assert.Single((await RunAsync("Watch-KvKey a -First 1")).WithoutErrors().Output);
    }

    [Fact]
    public async Task An_endpoint_that_was_frozen_gets_no_write_if_it_belongs_to_another_cluster()
    {
        _firstReply = Frozen;
        await RunAsync(Connect);
        _firstReply = static _ => FakeReply.Json("""{"header":{"cluster_id":"9"}}""");
        _secondReply = static _ => FakeReply.Error(503, 14, "etcdserver: rpc not supported for learner");

        var result = await RunAsync("Set-KvKey a b");

        Assert.Contains("belongs to cluster", Assert.Single(result.Errors).ToString());
        Assert.DoesNotContain(_first.Requests, static request => request.Path == "/v3/kv/put");
    }

    [Fact]
    public async Task A_lock_is_not_reported_as_busy_while_all_members_are_frozen()
    {
        await RunAsync(Connect.Replace("1d", "5"));
        _firstReply = _secondReply = Frozen;
        var result = await RunAsync("Lock-KvResource a -LeaseId 7 -TimeoutSec 1");
        Assert.Contains(result.ErrorId, (string[])[KvErrorId.EndpointUnavailable, KvErrorId.Timeout]);
        Assert.IsNotType<KvBusyException>(result.Errors[0].Exception);
    }

    private static FakeReply Frozen(FakeRequest request) => FakeReply.Silence();

    private static FakeReply Healthy(FakeRequest request) => request.Path switch
    {
        "/v3/auth/authenticate" => FakeReply.Json("""{"token":"t"}"""),
        "/v3/watch" => FakeReply.Stream(Created, Event),
        _ => FakeGateway.Healthy(request),
    };

    private Task<ShellResult> RunAsync(string script)
    {
        var login = new PSCredential("anna", new NetworkCredential("", "pw").SecurePassword);
        return Task.Run(() => _shell.Run(script, _first.Url, _second.Url, login))
            .WaitAsync(Eventually.TimeLimit);
    }
}
