using Kv.PowerShell.Errors;
using PSModule.Tests.Hosting;

namespace Deployment.Tests.Rollouts;

public sealed class MemberChangesTests : RolloutTestBase
{
    private const string Removal = "/v3/cluster/member/remove";

    [Fact]
    public void An_update_restarts_one_member_at_a_time_and_the_leader_last()
    {
        Assert.Equal(["b", "c", "a"], Update("abc").Cluster!.Changed);
        Assert.Equal(
            "BeginUpdate b; EndUpdate b; BeginUpdate c; EndUpdate c; BeginUpdate a; EndUpdate a",
            Cluster.History("Update"));
    }

    [Theory]
    [InlineData("Exited", "Ready", null, KvErrorId.NodeExited, "It was rolled back, and it is ready again.")]
    [InlineData("NotReady", "Exited", null, KvErrorId.NodeNotReady, "without success: the node has exited.")]
    [InlineData("Exited", "Ready", "format 6", KvErrorId.NodeExited, "no longer read the data (format 6)")]
    [InlineData("no space.", null, null, KvErrorId.MachineFailed, "c: no space. Remove the cause")]
    public void A_failed_member_stops_the_update_and_the_error_describes_its_rollback(
        string outcome, string? rollback, string? obstacle, string errorId, string text)
    {
        Cluster["c"].Steps["EndUpdate"] = _ => new { outcome, rollback, obstacle, Log = "last line" };
        var failure = Assert.Throws<KvNodeException>(() => Update("abc"));
        Assert.Equal((errorId, "last line"), (failure.ErrorId, failure.LogTail));
        Assert.Contains(text, failure.Message);
        Assert.EndsWith("Updated: b. Unchanged: a. Snapshot: none", failure.Message);
        Assert.Equal("BeginUpdate b; BeginUpdate c", Cluster.History("BeginUpdate", "Record"));
    }

    [Fact]
    public void An_update_stops_if_another_member_fails_between_two_restarts()
    {
        Cluster.WaitsForever = false;
        Cluster["b"].Steps["BeginUpdate"] = _ => new { IsReady = Cluster["a"].IsReady = false };
        var refusal = Assert.Throws<RefusalException>(() => Update("abc"));
        Assert.Contains("would risk the quorum", refusal.Message);
        Assert.Equal("BeginUpdate b", Cluster.History("BeginUpdate"));
    }

    [Fact]
    public void An_update_waits_for_a_member_that_is_briefly_not_ready()
    {
        Cluster["b"].Steps["BeginUpdate"] = _ => new { IsReady = Cluster["a"].IsReady = false };
        Cluster.OnPause = () =>
        {
            Cluster.Events.Enqueue("recovered a");
            Cluster["a"].IsReady = true;
        };
        Update("abc");
        Assert.Equal(
            "BeginUpdate b; recovered a; BeginUpdate c; BeginUpdate a",
            Cluster.History("BeginUpdate", "recovered"));
    }

    [Fact]
    public void A_machine_that_cannot_probe_its_member_gets_a_confirmation_only_when_the_member_is_ready()
    {
        var member = Cluster["b"];
        List<object?> confirmations = [];
        member.Steps["EndUpdate"] = with =>
        {
            confirmations.Add(with["Confirmed"]);
            member.IsReady = confirmations.Count >= 3;
            return with["Confirmed"] is null ? new { Question = "q" } : new { Outcome = "Ready" };
        };
        Update("abc");
        Assert.Equal([null, null, null, "q"], confirmations);
    }

    [Fact]
    public void An_update_that_never_ends_on_its_machine_stops_the_command()
    {
        Cluster.WaitsForever = false;
        Cluster["b"].Steps["EndUpdate"] = _ => new { };
        var failure = Assert.Throws<KvNodeException>(() => Update("abc"));
        Assert.StartsWith("b: the update is still running there.", failure.Message);
        Assert.Equal("BeginUpdate b", Cluster.History("BeginUpdate"));
    }

    [Fact]
    public void A_removal_is_repeated_until_the_cluster_accepts_it_and_only_then_touches_the_machine()
    {
        var refusals = 2;
        Cluster.Intercept = request => request.Path == Removal && refusals-- > 0 ? Unhealthy() : null;
        Assert.Equal(2, Remove("abc", "c").Cluster!.Endpoint.Length);
        Assert.Equal(
            $"{Removal}; {Removal}; {Removal}; Uninstall c; SetAside c; RemoveSettings c",
            Cluster.History(Removal, "Uninstall", "SetAside", "RemoveSettings"));
    }

    [Fact]
    public void A_removal_that_the_cluster_keeps_refusing_leaves_the_machine_installed()
    {
        Cluster.WaitsForever = false;
        Cluster.Intercept = request => request.Path == Removal ? Unhealthy() : null;
        var failure = Assert.Throws<KvNodeException>(() => Remove("abc", "c"));
        Assert.Contains("unhealthy cluster", failure.Message);
        Assert.Empty(Cluster.History("Uninstall", "SetAside"));
    }

    [Fact]
    public void A_member_that_is_already_gone_counts_as_removed()
    {
        Cluster.Intercept = request => request.Path == Removal && Cluster.Members.Remove(Cluster["c"])
            ? FakeReply.Error(404, 5, "etcdserver: member not found")
            : null;
        Remove("abc", "c");
        Assert.Equal($"{Removal}; Uninstall c", Cluster.History(Removal, "Uninstall"));
    }

    [Fact]
    public void A_removal_is_refused_if_a_member_has_failed_since_the_plan_was_made()
    {
        Cluster.WaitsForever = false;
        var refusal = Assert.Throws<RefusalException>(() => Cluster.Run("abc", facts =>
        {
            Cluster["b"].IsReady = false;
            return RemovalPlan.Remove(facts, "c");
        }));
        Assert.Contains("would cost the quorum", refusal.Message);
        Assert.Empty(Cluster.History(Removal, "Uninstall"));
    }

    private static FakeReply Unhealthy() => FakeReply.Error(503, 14, "etcdserver: unhealthy cluster");
}
