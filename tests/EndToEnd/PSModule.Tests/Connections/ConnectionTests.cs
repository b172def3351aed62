// Tests the endpoints of connections, their errors, and the default connection of each runspace.

using System.Collections.ObjectModel;
using System.Management.Automation;
using Harness;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Connections;

[Collection(NodeFixture.Name)]
public sealed class ConnectionTests(NodeFixture node)
{
    [Fact]
    public void Without_a_connection_cmdlets_say_what_to_do()
    {
        using var shell = new Shell();
        var result = shell.Run("Get-KvKey a");
        Assert.Equal(KvErrorId.NotConnected, result.ErrorId);
        Assert.Contains("Connect-KvCluster", result.Errors[0].ErrorDetails.RecommendedAction);
        Assert.Equal(KvErrorId.NotConnected, shell.Run("Disconnect-KvCluster").ErrorId);
        Assert.Equal(KvErrorId.NotConnected, shell.Run("Wait-KvCluster").ErrorId);
    }

    [Fact]
    public async Task A_step_with_a_login_takes_one_connection_and_three_requests()
    {
        await using var gateway = new FakeGateway(static request => request.Path == "/v3/auth/authenticate"
            ? FakeReply.Json("""{"token":"t"}""")
            : FakeGateway.Healthy(request));
        using var shell = new Shell();
        var login = new PSCredential("app", new System.Net.NetworkCredential("", "pass").SecurePassword);

        shell.Run("$null = Connect-KvCluster $a -Credential $b; Set-KvKey a 1", gateway.Url, login)
            .WithoutErrors();

        Assert.Equal(
            ["/v3/auth/authenticate", "/v3/maintenance/status", "/v3/kv/put"],
            gateway.Requests.Select(static request => request.Path));
        Assert.Equal(1, gateway.ConnectionCount);
    }

    [Theory]
    [InlineData("localhost", "http://localhost:2379")]
    [InlineData("localhost/", "http://localhost:2379")]
    [InlineData("10.0.0.1:80", "http://10.0.0.1:80")]
    [InlineData("::1", "http://[::1]:2379")]
    [InlineData("[::1]", "http://[::1]:2379")]
    [InlineData("[::1]:1", "http://[::1]:1")]
    [InlineData("https://host", "https://host:443")]
    public void A_host_alone_has_the_port_of_etcd(string text, string url) => Assert.Equal(new Uri(url), KvEndpoint.Parse(text).Uri);

    [Theory]
    [InlineData("")]
    [InlineData("ftp://127.0.0.1:1")]
    [InlineData("http://")]
    [InlineData("127.0.0.1:99999")]
    [InlineData("127.0.0.1:0")]
    [InlineData("http://127.0.0.1:2379/path")]
    public void What_is_no_endpoint_is_refused(string text) =>
        Assert.Equal(KvErrorId.EndpointInvalid, Assert.Throws<KvConnectionException>(() => KvEndpoint.Parse(text)).ErrorId);

    [Fact]
    public async Task Endpoints_of_different_clusters_are_refused()
    {
        await using var other = new FakeGateway(FakeGateway.Healthy);
        using var shell = new Shell();
        Assert.Equal(KvErrorId.ClusterMismatch, shell.Run("Connect-KvCluster $a, $b", other.Url, node.Endpoints[0]).ErrorId);
    }

    [Fact]
    public async Task Runspaces_do_not_share_a_default()
    {
        await using var other = new FakeGateway(FakeGateway.Healthy);
        using var first = node.Connect();
        using var second = new Shell();
        second.Run("$null = Connect-KvCluster $a", other.Url).WithoutErrors();
        Assert.Equal(1UL, second.Run("Get-KvConnection -Default").Single<KvConnection>().ClusterId);
        Assert.NotEqual(1UL, first.Run("Get-KvConnection -Default").Single<KvConnection>().ClusterId);
        using var third = new Shell();
        Assert.Equal(KvErrorId.NotConnected, third.Run("Get-KvMember").ErrorId);
    }

    [Fact]
    public async Task Completion_does_not_wait_for_an_answer_that_never_comes()
    {
        await using var silent = new FakeGateway(static r => r.Path == "/v3/kv/range" ? FakeReply.Silence() : FakeGateway.Healthy(r));
        using var shell = new Shell();
        shell.Run("$null = Connect-KvCluster $a -OperationTimeoutSeconds 86400", silent.Url).WithoutErrors();
        await Eventually.Holds(
            () =>
            {
                Assert.Empty(Complete(shell, "Get-KvKey silent/"));
                return silent.Requests.Any(static r => r.Path == "/v3/kv/range");
            },
            "the keys are requested");
    }

    private static List<string> Complete(Shell shell, string line)
    {
        var result = shell.Run("[System.Management.Automation.CommandCompletion]::CompleteInput($a, $a.Length, $null)", line)
            .WithoutErrors().Single<CommandCompletion>();
        Collection<CompletionResult> matches = result.CompletionMatches;
        return [.. matches.Where(static m => m.ResultType == CompletionResultType.ParameterValue).Select(static m => m.CompletionText)];
    }
}
