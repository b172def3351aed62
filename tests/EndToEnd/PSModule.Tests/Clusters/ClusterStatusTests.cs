// Tests the verdict on a cluster whose members are fake servers.

using Kv.PowerShell.Model;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Clusters;

public sealed class ClusterStatusTests
{
    /// <summary>A problem as etcd and Kv 0.5.0 report it.</summary>
    private const string Error = ""","errors":["the disk is full"]""";

    private const string Problem = Error + ""","verdict":{"problems":["the disk is full"]}""";

    /// <summary>An error that concerns another member.</summary>
    private const string NoProblem = ""","errors":["memberID:9 alarm:CORRUPT "],"verdict":{}""";

    [Theory]
    [InlineData("", "", KvHealth.Healthy, 1, null)]
    [InlineData(NoProblem, NoProblem, KvHealth.Healthy, 1, null)]
    [InlineData(Problem, "", KvHealth.Degraded, 0, "n1: the disk is full")]
    [InlineData(Error, "", KvHealth.Degraded, 0, "n1: the disk is full")]
    [InlineData(Problem, Error, KvHealth.Unhealthy, 0, "n1, n2: the disk is full")]
    public async Task The_health_follows_the_problems_that_members_report(
        string first, string second, KvHealth health, int tolerated, string? problem)
    {
        var (result, isAvailable) = await ReadAsync(first, second, "");

        var status = result.Single<KvClusterStatus>();
        Assert.Equal((health, tolerated, 3), (status.Health, status.FailuresTolerated, status.Online));
        Assert.Equal(problem, status.Problem.SingleOrDefault());
        Assert.Equal(status.Problem, result.Warnings);
        Assert.Equal(problem is null, status.Member[0].IsHealthy);
        Assert.Equal(health != KvHealth.Unhealthy, isAvailable);
    }

    [Fact]
    public async Task Each_warning_appears_once_and_does_not_affect_the_health()
    {
        var (result, _) = await ReadAsync(""","warnings":["One."]""", ""","warnings":["One.","Two."]""", "");

        var status = result.Single<KvClusterStatus>();
        Assert.Equal(KvHealth.Healthy, status.Health);
        Assert.Equal(["One.", "Two."], status.Warning);
        Assert.Equal(status.Warning, result.Warnings);
    }

    [Fact]
    public async Task A_member_that_does_not_respond_is_not_the_leader_although_the_others_name_it()
    {
        var status = (await ReadAsync("", null, "")).Status.Single<KvClusterStatus>();

        Assert.Equal(KvMemberStatus.Unreachable, status.Member[1].Status);
        Assert.DoesNotContain(status.Member, static member => member.IsLeader || member.Role == "Leader");
        // The leader may be healthy, and only hidden from this client by a firewall.
        Assert.Equal((null, KvHealth.Degraded), (status.Leader, status.Health));
    }

    [Fact]
    public async Task A_member_that_does_not_respond_has_the_reason_as_its_problem()
    {
        var (result, _) = await ReadAsync("", null, "");

        var status = result.Single<KvClusterStatus>();
        Assert.Contains("server stopped", Assert.Single(status.Member[1].Problem), StringComparison.Ordinal);
        Assert.StartsWith("n2: ", Assert.Single(result.Warnings), StringComparison.Ordinal);
    }

    /// <param name="fields">The additional fields in the status of each member; null if it fails.</param>
    private static async Task<(ShellResult Status, bool IsAvailable)> ReadAsync(params string?[] fields)
    {
        var members = "";
        var gateways = Array.ConvertAll(fields, more => new FakeGateway(request => request.Path switch
        {
            _ when more is null => FakeReply.Error(503, 14, "etcdserver: server stopped"),
            "/v3/maintenance/status" => FakeReply.Json($$"""{{{FakeGateway.Header}},"leader":"2"{{more}}}"""),
            "/v3/cluster/member/list" =>
                FakeReply.Json($$"""{{{FakeGateway.Header}},"members":[{{members}}]}"""),
            "/kv/backup" => new FakeReply { Status = 404, Body = "Not Found" },
            _ => FakeGateway.Healthy(request),
        }));
        members = string.Join(',', gateways.Select(
            static (gateway, i) =>
                $$"""{"ID":"{{i + 1}}","name":"n{{i + 1}}","clientURLs":["{{gateway.Url}}"]}"""));
        try
        {
            using var shell = new Shell();
            shell.Run("$null = Connect-KvCluster $a", gateways[0].Url).WithoutErrors();
            return (shell.Run("Get-KvClusterStatus").WithoutErrors(),
                shell.Run("Test-KvClusterHealth").Single<bool>());
        }
        finally
        {
            await Task.WhenAll(gateways.Select(static gateway => gateway.DisposeAsync().AsTask()));
        }
    }
}
