using Kv.PowerShell.Errors;
using PSModule.Tests.Hosting;

namespace Deployment.Tests.Rollouts;

public sealed class ClusterLockTests : RolloutTestBase
{
    private const string Grant = "/v3/lease/grant";
    private const string Revoke = "/v3/lease/revoke";

    private static readonly FakeReply Taken = FakeReply.Error(412, 9, "etcdserver: lease already exists");

    private string History => Cluster.History(Grant, Revoke, "BeginUpdate");

    [Theory]
    [InlineData("abc", "BeginUpdate b; BeginUpdate c; BeginUpdate a")]
    [InlineData("ab", $"{Grant}; BeginUpdate b; {Revoke}; {Grant}; BeginUpdate a; {Revoke}")]
    public void Each_restart_holds_the_lock_unless_all_voters_have_a_session(string sessions, string expected)
    {
        Update(sessions);
        Assert.Equal(expected, History);
    }

    [Fact]
    public void A_failed_restart_releases_the_lock()
    {
        Cluster["b"].Steps["EndUpdate"] = _ => new { Outcome = "Exited" };
        Assert.Throws<KvNodeException>(() => Update("b"));
        Assert.Equal($"{Grant}; BeginUpdate b; {Revoke}", History);
    }

    [Fact]
    public void A_restart_waits_until_another_command_releases_the_lock()
    {
        RefuseGrants(Taken);
        Cluster.OnPause = () => RefuseGrants(null);
        Update("b");
        Assert.Equal($"{Grant}; {Grant}; BeginUpdate b; {Revoke}", History);
    }

    [Fact]
    public void A_restart_is_refused_if_the_previous_holder_of_the_lock_has_left_a_member_down()
    {
        Cluster.WaitsForever = false;
        Cluster.Intercept = request =>
        {
            Cluster["c"].IsReady &= request.Path != Grant;
            return null;
        };
        Assert.Contains("would risk the quorum", Assert.Throws<RefusalException>(() => Update("b")).Message);
        Assert.Equal($"{Grant}; {Revoke}", History);
    }

    [Fact]
    public void A_command_that_never_gets_the_lock_does_not_revoke_it()
    {
        Cluster.WaitsForever = false;
        RefuseGrants(Taken);
        Assert.StartsWith("Another command", Assert.Throws<RefusalException>(() => Update("b")).Message);
        Assert.Equal(Grant, History);
    }

    [Fact]
    public void A_full_cluster_is_updated_without_the_lock_and_with_a_warning()
    {
        RefuseGrants(FakeReply.Error(429, 8, "etcdserver: mvcc: database space exceeded"));
        Update("b");
        Assert.EndsWith($"{Grant}; BeginUpdate b", History);
        Assert.Contains(Cluster.Warnings, text => text.StartsWith("The cluster cannot be locked"));
    }

    [Fact]
    public void Any_other_failure_of_the_lock_stops_the_update()
    {
        RefuseGrants(FakeReply.Error(403, 7, "etcdserver: permission denied"));
        Assert.Throws<KvNodeException>(() => Update("b"));
        Assert.Equal(Grant, History);
    }

    private void RefuseGrants(FakeReply? reply) =>
        Cluster.Intercept = request => request.Path == Grant ? reply : null;
}
