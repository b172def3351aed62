// Tests that Ctrl-C ends every cmdlet that can wait and leaves nothing behind. The time limits are a day, so only Ctrl-C can end
// the cmdlets.

using System.Management.Automation;
using System.Net;
using System.Net.Sockets;
using Harness;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Connections;

public sealed class StopTests
{
    private const string Day = "86400";

    [Theory]
    [InlineData("Get-KvKey a", "/v3/kv/range")]
    [InlineData("Set-KvKey a b", "/v3/kv/put")]
    [InlineData("1..1000 | ForEach-Object { [pscustomobject]@{ Key = \"$_\"; Value = 1 } } | Set-KvKey", "/v3/kv/txn")]
    [InlineData("Remove-KvKey a", "/v3/kv/deleterange")]
    [InlineData("Get-KvMember", "/v3/cluster/member/list")]
    [InlineData("Watch-KvKey a", "/v3/watch")]
    [InlineData("Watch-KvKey a -Prefix -IncludeSnapshot", "/v3/kv/range")]
    [InlineData("Wait-KvKey a", "/v3/watch")]
    [InlineData("Watch-KvElection e", "/v3/watch")]
    [InlineData("Get-KvKeyHistory a", "/v3/watch")]
    [InlineData("Get-KvKey a -AsOf ([DateTime]::Now)", "/kv/revision")]
    [InlineData("Get-KvBackup", "/kv/backup")]
    [InlineData("Invoke-KvTransaction -Then (New-KvOperation Get a)", "/v3/kv/txn")]
    [InlineData("Lock-KvResource a", "/v3/kv/txn")]
    [InlineData("Enter-KvElection a", "/v3/kv/txn")]
    [InlineData("Save-KvSnapshot ([System.IO.Path]::GetTempFileName()) -Force", "/v3/maintenance/snapshot")]
    [InlineData("Measure-KvPerformance", "/v3/kv/put")]
    [InlineData("Get-KvClusterStatus", "/v3/cluster/member/list")]
    [InlineData("Copy-KvKey a b", "/v3/kv/txn")]
    [InlineData("$f = [System.IO.Path]::GetTempFileName(); [System.IO.File]::WriteAllLines($f, [string[]]('{\"format\":\"kv-export\",\"version\":1}', "
        + "'{\"key\":\"a\",\"value\":\"b\"}', '{\"count\":1}')); Import-KvKey $f", "/v3/kv/txn")]
    public async Task A_request_without_answer_is_given_up(string script, string path)
    {
        await using var gateway = new FakeGateway(request =>
            request.Path.Split('?')[0] == path ? FakeReply.Silence() : FakeGateway.Healthy(request));
        using var shell = new Shell();
        shell.Run("$null = Connect-KvCluster $a -OperationTimeoutSeconds $b", gateway.Url, Day).WithoutErrors();
        await Stops(shell, script, () => gateway.Requests.Any(r => r.Path.Split('?')[0] == path));
    }

    [Fact]
    public async Task A_watch_that_waits_for_events_is_ended()
    {
        await using var gateway = new FakeGateway(static request => request.Path == "/v3/watch"
            ? FakeReply.Stream($"{{\"result\":{{{FakeGateway.Header},\"created\":true}}}}")
            : FakeGateway.Healthy(request));
        using var shell = new Shell();
        shell.Run("$null = Connect-KvCluster $a -OperationTimeoutSeconds $b", gateway.Url, Day).WithoutErrors();
        await Stops(shell, "Watch-KvKey a, b", () => gateway.Requests.Count(static r => r.Path == "/v3/watch") == 2);
    }

    [Fact]
    public async Task Connecting_to_a_host_that_takes_no_connection_is_given_up()
    {
        // A socket with a full queue does not respond, like a firewall that drops packets.
        using var hole = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        hole.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        hole.Listen(0);
        var fillers = Enumerable.Range(0, 4).Select(_ => new TcpClient()).ToList();
        try
        {
            var port = ((IPEndPoint)hole.LocalEndPoint!).Port;
            var filling = fillers.Select(f => f.ConnectAsync(IPAddress.Loopback, port)).ToList();
            using var shell = new Shell();
            await Stops(shell, $"Connect-KvCluster 127.0.0.1:{port} -ConnectionTimeoutSeconds 3600 -OperationTimeoutSeconds {Day}", static () => true);
            Assert.Contains(filling, static f => !f.IsCompleted);
        }
        finally
        {
            fillers.ForEach(static f => f.Dispose());
        }
    }

    /// <summary>The first connection has the request. The next two probe the certificate and the
    /// scheme.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Diagnosing_a_lost_connection_is_given_up(int connectionsToClose)
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        using var shell = new Shell();
        await Stops(shell, $"Connect-KvCluster https://{server.LocalEndpoint} -ConnectionTimeoutSeconds {Day} -OperationTimeoutSeconds {Day}", () =>
        {
            for (; connectionsToClose > 0 && server.Pending(); connectionsToClose--)
            {
                server.AcceptSocket().Dispose();
            }

            return connectionsToClose == 0 && server.Pending();
        });
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task Waiting_for_a_node_is_given_up()
    {
        using var shell = new Shell();
        var folder = TestPaths.NewFolder();
        shell.Run("$n = New-KvCluster -Count 1 -Path $a", folder).WithoutErrors();
        try
        {
            var program = FakeProgram.Create($"exec sleep {Day}");
            await Stops(shell, $"$n | Start-KvNode -NodePath '{program}' -TimeoutSec {Day}", () => File.Exists(Path.Combine(folder, "local-n1.pid")));
        }
        finally
        {
            shell.Run("$n | Stop-KvNode -Force").WithoutErrors();
        }
    }

    private static async Task Stops(Shell shell, string script, Func<bool> isWaiting)
    {
        using var pipeline = shell.Create(script);
        var running = pipeline.BeginInvoke();
        await Eventually.Holds(isWaiting, "the command waits");
        Assert.False(running.IsCompleted);
        pipeline.Stop();
        Assert.Equal(PSInvocationState.Stopped, pipeline.InvocationStateInfo.State);
        shell.Run("$null = Get-KvConnection").WithoutErrors();
    }
}
