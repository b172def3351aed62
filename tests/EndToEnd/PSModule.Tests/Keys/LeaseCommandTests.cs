// Tests the limits of leases, and their renewal with a fake server.

using Kv.Client.Core.Leases;
using Kv.PowerShell.Client;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Keys;

public sealed class LeaseCommandTests
{
    [Theory]
    [InlineData("0")]
    [InlineData("-5")]
    [InlineData("9000000001")]
    public void A_life_etcd_would_refuse_is_refused_before_it_is_sent(string seconds)
    {
        using var shell = new Shell();
        Assert.Equal("KvArgumentInvalid", shell.Run($"New-KvLease {seconds}").ErrorId);
    }

    [Fact]
    public async Task What_became_of_renewals_is_told()
    {
        var renewals = 0;
        await using var gateway = new FakeGateway(request => request.Path switch
        {
            "/v3/lease/grant" => FakeReply.Json($"{{{FakeGateway.Header},\"ID\":\"7\",\"TTL\":\"6\"}}"),
            "/v3/lease/keepalive" => Interlocked.Increment(ref renewals) == 1
                ? FakeReply.Error(500, 2, "the disk is slow")
                : FakeReply.Json($"{{\"result\":{{{FakeGateway.Header},\"ID\":\"7\",\"TTL\":\"6\"}}}}"),
            _ => FakeGateway.Healthy(request),
        });
        using var shell = new Shell();
        shell.Run("$null = Connect-KvCluster $a", gateway.Url).WithoutErrors();
        var result = shell.Run("Use-KvLease 6 -StopOnLoss:$false -Verbose { while (-not $a.Invoke()) { [System.Threading.Thread]::Sleep(20) } }", new Func<bool>(() => Volatile.Read(ref renewals) >= 3)).WithoutErrors();
        Assert.Contains(
            result.Verbose,
            static v =>
                v.Contains("0000000000000007 could not be renewed: ") && v.Contains("the disk is slow"));
        Assert.Contains(result.Verbose, static v => v.Contains("0000000000000007 is renewed again"));
    }

    [Fact]
    public async Task The_lease_of_a_lock_is_requested_again_if_a_member_fails_during_the_grant()
    {
        var grants = 0;
        await using var first = new FakeGateway(Reply);
        await using var second = new FakeGateway(Reply);
        using var client = new KvClient(
            new KvClientOptions { Endpoints = [KvEndpoint.Parse(first.Url), KvEndpoint.Parse(second.Url)] });
        var call = new KvCall(TimeSpan.FromMinutes(2), CancellationToken.None);

        var keeper = await LeaseKeeper.GrantAsync(client.Core, 3600, call);
        Assert.Equal(7, keeper.Lease.Id);

        FakeReply Reply(FakeRequest request) =>
            request.Path != "/v3/lease/grant" ? FakeGateway.Healthy(request)
            : Interlocked.Increment(ref grants) == 1 ? FakeReply.Error(503, 14, "etcdserver: leader changed")
            : FakeReply.Json($"{{{FakeGateway.Header},\"ID\":\"7\",\"TTL\":\"3600\"}}");
    }
}
