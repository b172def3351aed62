using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;

namespace Deployment.Tests.Rollouts;

public sealed class CompletionTests : RolloutTestBase
{
    [Fact]
    public void All_voters_are_recorded_and_one_without_a_session_causes_a_warning()
    {
        Cluster["a"].Settings = Cluster["a"].Settings.Recovering(true);
        var voters = Cluster.Members.OrderBy(m => m.Address, StringComparer.Ordinal).ToList();
        var hosts = voters.ConvertAll(m => m.Address);
        Assert.Equal(voters.Select(m => m.Url), Complete("ab").Cluster!.Endpoint);
        var local = Cluster.Record.Read();
        Assert.Equal("1", local.ClusterId);
        Assert.Equal(hosts, local.Members);
        Assert.All([Cluster["a"], Cluster["b"]], machine =>
        {
            Assert.Equal(hosts, machine.RecordedMembers);
            Assert.Equal(JoinHost.List(hosts), machine.Settings["join"]);
            Assert.False(machine.Settings.IsRecovering);
        });
        Assert.StartsWith($"{Cluster["c"].Address} is also a member", Assert.Single(Cluster.Warnings));
    }

    [Fact]
    public void The_profile_gets_the_new_id_of_a_restored_cluster()
    {
        Complete("abc");
        Cluster.Members.ForEach(machine => machine.ClusterId = 2);
        Complete("abc");
        Assert.Equal("2", Cluster.Record.Read().ClusterId);
        Assert.True(Cluster.Record.Trusts(File.ReadAllBytes(Cluster.Record.AuthorityFile)));
    }

    [Theory]
    [InlineData(2, true, KvErrorId.MachineUnfit, "different clusters")]
    [InlineData(1, false, KvErrorId.NodeNotReady, "b: its member is no longer ready")]
    public void Nothing_is_recorded_unless_all_machines_are_ready_members_of_one_cluster(
        int clusterId, bool isReady, string errorId, string text)
    {
        Cluster.WaitsForever = false;
        Cluster["a"].Settings = Cluster["a"].Settings.Recovering(true);
        (Cluster["b"].ClusterId, Cluster["b"].IsReady) = (clusterId, isReady);
        var refusal = Assert.Throws<RefusalException>(() => Complete("abc"));
        Assert.Equal(errorId, refusal.ErrorId);
        Assert.Contains(text, refusal.Message);
        Assert.Empty(Cluster.History("Record", "WriteSettings"));
        Assert.False(File.Exists(Cluster.Record.ProfileFile));
    }

    private Rollout Complete(string sessions) => Apply(sessions, all => [new Step.Complete(all, [])]);
}
