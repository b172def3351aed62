using Kv.PowerShell.Local;
using static Deployment.Tests.Given;

namespace Deployment.Tests;

public sealed class PredecessorTests
{
    [Theory]
    [InlineData("ready ready ready", "0,1")]
    [InlineData("returned stopped", "0,1")]
    [InlineData("emptied+interrupted", "1")]
    [InlineData("ready new", "0,1")]
    public void A_restore_replaces_the_clusters_of_its_machines_but_not_that_of_the_snapshot(
        string machines, string expected)
    {
        var facts = Cluster(machines).WithSource(90);
        facts = facts with { Source = new(0, facts.Source!.Data with { ClusterId = "f00" }) };
        Assert.Equal(expected, SettingsAfterRestore(facts)["replaces-clusters"]);
    }

    [Fact]
    public void A_copy_replaces_no_cluster_even_on_a_former_machine_of_the_original()
    {
        var facts = Cluster("emptied").WithSource(90);
        facts = facts with { Source = new(0, facts.Source!.Data with { MemberHosts = ["a"] }) };
        var machine = facts.Machines[0] with { Settings = SettingsText.OfCluster("prod") };
        Assert.Null(SettingsAfterRestore(facts with { Machines = [machine] })["replaces-clusters"]);
    }

    [Theory]
    [InlineData("wiped", "a", true)]
    [InlineData("wiped", "elsewhere", false)]
    [InlineData("wiped", "a elsewhere", false)]
    [InlineData("ready", "a", false)]
    public void An_imported_profile_counts_if_its_machines_have_lost_all_data(
        string machines, string hosts, bool counts)
    {
        var endpoints = Array.ConvertAll(hosts.Split(' '), host => $"https://{host}:2379");
        var local = new LocalFacts { ClusterId = "ab", Endpoints = endpoints };
        Assert.Equal(counts, Predecessors.Of(Cluster(machines) with { Local = local }).Contains("ab"));
    }

    [Fact]
    public void The_comment_of_an_earlier_release_identifies_returning_machines_but_redirects_no_client()
    {
        var settings = new SettingsText("# Clusters that this one replaces: a1 b2\n").Replacing(["c3"]);
        Assert.Equal(["a1", "b2", "c3"], settings.ReplacedClusters);
        Assert.Equal(["c3"], settings.Predecessors);
    }

    [Theory]
    [InlineData("replaces-clusters: a1,B2\n")]
    [InlineData("replaces-clusters: 'a1, b2' # after the outage\n")]
    [InlineData("replaces-clusters: [a1, \"b2\"]\n")]
    [InlineData("replaces-clusters:\n  - a1\n  - b2\n")]
    public void The_setting_is_read_in_each_form_of_a_list(string text) =>
        Assert.Equal(["a1", "b2"], new SettingsText(text).Predecessors);

    [Theory]
    [InlineData("ready", "0", "a", true, "Existing profiles keep working")]
    [InlineData("ready", "0", "a", false, "has a new key. Give other computers a new profile")]
    [InlineData("ready", "0", "x", true, "has new addresses")]
    [InlineData("ready", "f00", "a", true, "is not known to replace theirs")]
    public void The_advice_says_whether_existing_profiles_work(
        string machines, string id, string host, bool isTrusted, string expected)
    {
        var profile = new LocalFacts { ClusterId = id, Endpoints = [$"https://{host}:2379"] };
        var advice = Predecessors.AdviceOnProfiles(Cluster(machines).Machines, profile, isTrusted);
        Assert.Contains(expected, advice);
    }

    private static SettingsText SettingsAfterRestore(ClusterFacts facts)
    {
        var (machines, change) = RecoveryPlan.Restore(facts, Recovery).Steps.OfType<Step.Edit>().First();
        return change(machines[0], new(""));
    }
}
