namespace Deployment.Tests;

public sealed class SupportedReleaseTests
{
    [Fact]
    public void A_machine_with_a_release_before_the_previous_one_is_refused_with_the_upgrade_path()
    {
        var facts = Given.Cluster("ready+older ready new");
        Require.SupportedRelease(facts);

        facts.Machines[1] = facts.Machines[1] with { Version = new(0, 7, 0) };
        var refusal = Assert.Throws<RefusalException>(() => Require.SupportedRelease(facts));
        Assert.Matches("^b: it has Kv 0.7.0.*Upgrade to 0.8.0 first.*$", refusal.Message);
    }
}
