using static Deployment.Tests.Given;

namespace Deployment.Tests;

public sealed class SafeDefaultsTests
{
    [Theory]
    [InlineData("new new", "/var/lib/kvnode/audit.log", "none")]
    [InlineData("ready new", null, null)]
    [InlineData("ready returned", null, null)]
    public void Only_a_new_cluster_gets_the_safe_defaults(string machines, string? audit, string? cors)
    {
        var staged = InstallPlan.For(Cluster(machines), Setup, "pw").Staged;
        Assert.NotEmpty(staged);
        Assert.All(staged, next => Assert.Equal((audit, cors), Of(next)));
    }

    [Fact]
    public void An_update_adds_no_defaults() =>
        Assert.Equal((null, null), Of(UpdatePlan.For(Cluster("ready+older"), Update).Staged.Single()));

    [Fact]
    public void Settings_replace_the_defaults()
    {
        var changes = new Dictionary<string, string?> { ["audit-log"] = null, ["cors"] = "https://app" };
        var plan = InstallPlan.For(Cluster("new"), Setup with { Changes = changes }, "pw");
        Assert.Equal((null, "https://app"), Of(plan.Staged.Single()));
    }

    [Fact]
    public void A_machine_with_another_system_gets_its_own_path_for_the_audit_log()
    {
        var facts = Cluster("ready new");
        facts.Machines[0] = facts.Machines[0] with { Settings = SafeDefaults.For("prod", facts.Machines[0]) };
        facts.Machines[1] = facts.Machines[1] with { System = "win-x64", SettingsFolder = @"C:\Data\kvnode" };
        var next = InstallPlan.For(facts, Setup, "pw").Staged.Single();
        Assert.Equal(("C:/Data/kvnode/audit.log", "none"), Of(next));
    }

    private static (string?, string?) Of(Installation next) =>
        (next.Settings["audit-log"], next.Settings["cors"]);
}
