using Kv.PowerShell.Local;
using static Deployment.Tests.Given;

namespace Deployment.Tests;

public sealed class ReplacementTests
{
    [Theory]
    [InlineData("ready ready lost new", "c", "^RemoveMember c; Install d; Start d$")]
    [InlineData("ready ready lost new", "", "^refused c: .*d cannot join.*-Replace c ")]
    [InlineData("ready ready ready lost lost new", "", "^refused d: .*\ne: .*f cannot join")]
    [InlineData("ready ready ready lost lost new", "d e", "^RemoveMember d; RemoveMember e; Install f;")]
    [InlineData("ready ready ready ready lost new", "", "^Install f; Start f$")]
    [InlineData("ready ready ready wiped lost", "", "^Install d; Start d$")]
    [InlineData("ready stopped lost", "", "^Start b$")]
    [InlineData("ready ready wiped", "c", "^Install c; Start c$")]
    [InlineData("ready ready away new", "c", "^refused c: the machine responds")]
    [InlineData("ready ready stopped new", "c", "^refused c: the machine responds")]
    [InlineData("ready ready lost", "c", "^refused c: no new machine")]
    [InlineData("ready ready lost new", "x", "^refused x: .*no such member")]
    [InlineData("waiting lost lost new", "c", "^refused .*needs a ready member")]
    [InlineData("lost new", "a", "^refused b: no data was found")]
    public void A_dead_member_is_removed_before_its_replacement_starts(
        string machines, string replaced, string expected)
    {
        var request = Setup with { Replaced = replaced.Split(' ', StringSplitOptions.RemoveEmptyEntries) };

        Assert.Matches(expected, Outcome(() => InstallPlan.For(Cluster(machines), request, "pw")));
    }

    [Fact]
    public void An_interrupted_replacement_can_be_repeated()
    {
        var facts = Cluster("ready ready lost new");
        facts.Machines[0] = facts.Machines[0] with { Members = facts.Listed![..2] };

        var outcome = Outcome(() => InstallPlan.For(facts, Setup with { Replaced = ["c"] }, "pw"));

        Assert.Equal("Install d; Start d", outcome);
    }

    [Theory]
    [InlineData("lost", "c", "c.corp.example", "c")]
    [InlineData("lost", "c", "c", "c")]
    [InlineData("lost", "kv3.corp.example", "kv3.corp.example", "c")]
    [InlineData("lost", "kv3.corp.example", "kv3", "c")]
    [InlineData("lost", "c", "cc.corp.example", null)]
    [InlineData("away", "c", "c.corp.example", null)]
    public void A_reinstalled_machine_is_recognized_by_any_form_of_its_names(
        string state, string clientHost, string session, string? expected)
    {
        var facts = Reinstalled(state, clientHost, session);

        Assert.Equal(expected, Replacements.FormerMember(facts, Setup, facts.Machines[2])?.Address);
    }

    [Fact]
    public void A_machine_with_a_similar_name_is_new_if_the_user_names_its_host_or_replaces_the_member()
    {
        var facts = Reinstalled("lost", "c", "c.other.example");
        SetupRequest[] requests =
            [Setup with { NamedHosts = ["c.other.example"] }, Setup with { Replaced = ["c"] }];

        Assert.All(requests, one => Assert.Null(Replacements.FormerMember(facts, one, facts.Machines[2])));
    }

    [Fact]
    public void A_reinstalled_machine_advertises_the_client_url_of_its_member()
    {
        var facts = Cluster("ready ready wiped");
        facts.Machines[2] = facts.Machines[2] with { FormerClientUrl = new("https://c.corp.example:2379") };

        var settings = InstallPlan.For(facts, Setup, "pw").Staged.Single().Settings;

        Assert.Equal("c", settings["host"]);
        Assert.Equal("https://c.corp.example:2379", settings["advertise-client-urls"]);
    }

    private static ClusterFacts Reinstalled(string state, string clientHost, string session)
    {
        var facts = Cluster($"ready ready {state} new");
        facts.Listed![2] = facts.Listed[2] with { ClientUrl = $"https://{clientHost}:2379" };
        facts.Machines[2] = facts.Machines[2] with { Name = session, Host = JoinHost.Parse(session) };
        return facts;
    }
}
