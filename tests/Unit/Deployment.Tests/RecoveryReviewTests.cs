using Kv.PowerShell.Local;
using static Deployment.Tests.Given;
using static Deployment.Tests.InventoryChangesTests;

namespace Deployment.Tests;

public sealed class RecoveryReviewTests
{
    private const string Saved = "user:bob:1: lock:job:al:60";

    [Theory]
    [InlineData("ready", 90, "^Users that return: 'bob'.*Locks that return.*with those of member a\\.$")]
    [InlineData("ready", 101, "^Users that return: 'bob'")]
    [InlineData("stopped ready", 90, "with those of member b\\.$")]
    [InlineData("stopped ahead deposed", 90, "^Users that return.*member b, which is not ready")]
    [InlineData("stopped", 100, "^Users that return: 'bob'")]
    [InlineData("stopped", 101, "^[^']*no member has later data.*Locks in the restored data: 'job'")]
    [InlineData("emptied", 90, "^[^']*no machine has data")]
    [InlineData("damaged", 90, @"^Could not compare users.*a did not report them .*\(bad checksum\)")]
    [InlineData("unknown", 90, "^Could not compare users")]
    [InlineData("new", 90, "Could not compare authentication, users, roles and locks yet")]
    public void A_restore_compares_its_source_with_the_most_recent_member(
        string machines, long revision, string expected) =>
        Assert.Matches(expected, Text(Restore(Facts(machines, "", Saved, revision))));

    [Fact]
    public void A_restore_says_that_nothing_changes_only_if_it_has_compared_everything()
    {
        var facts = Facts("ready", Saved, Saved, 90);
        Assert.EndsWith("None of them changes.", Text(Restore(facts)));

        var text = Text(Restore(WithSource(facts, data => data with
        {
            Inventory = data.Inventory! with { Locks = null },
        })));
        Assert.StartsWith("Could not compare locks: there are too many.", text);
        Assert.DoesNotContain("None of them", text);
    }

    [Theory]
    [InlineData("ready", "", "open", true, "^Authentication will be lost")]
    [InlineData("stopped", "", "open", true, "^Authentication will be lost")]
    [InlineData("damaged", "", "open", true, "^Authentication will be off")]
    [InlineData("emptied", "", "open", true, "^Authentication will be off")]
    [InlineData("ready", "open", "", false, "^Authentication will be enabled")]
    [InlineData("ready", "open", "open", false, "^$")]
    [InlineData("ready", "", "", false, "^$")]
    public void Losing_authentication_needs_its_own_confirmation(
        string machines, string current, string saved, bool asks, string expected)
    {
        var plan = Restore(Facts(machines, current, saved, 90));
        Assert.Equal(asks, plan.Question is not null);
        Assert.Matches(expected, string.Join(" ", plan.Findings));
    }

    [Theory]
    [InlineData("stopped lost lost", 90, false, "no member has later data than the data of a")]
    [InlineData(
        "stopped lost lost", 101, true, "^Authentication will be lost[^']*Locks in the restored data")]
    [InlineData("deposed lost lost", 101, true, "^Authentication will be lost.*Users that return: 'bob'")]
    [InlineData("waiting lost lost", 101, true, "^Authentication will be lost")]
    public void A_repair_reports_only_the_changes_that_it_can_know(
        string machines, long backup, bool asks, string expected)
    {
        var plan = RecoveryPlan.Repair(Facts(machines, "", Saved + " open", backup), Recovery);
        Assert.Equal(asks, plan.Question is not null);
        Assert.Matches(expected, Text(plan));
    }

    [Theory]
    [InlineData("ready", Id, null, "")]
    [InlineData("ready", "0", null, "")]
    [InlineData("ready", "7", Id, ": its id is 7, and 'prod' has the id 1")]
    [InlineData("emptied", "7", null, "")]
    [InlineData("emptied", "7", "7", "")]
    [InlineData("emptied", "7", "8", ", or from before a restore: its id is 7, and 'prod' has the id 8")]
    public void A_backup_of_another_cluster_is_recognized_by_its_id(
        string machines, string id, string? profile, string expected)
    {
        var facts = WithSource(Facts(machines, "", "", 90), data => data with { ClusterId = id });
        Assert.Equal(
            expected is "" ? [] : [$"/mnt/kv is from another cluster{expected}."],
            Restore(facts with { Local = new() { ClusterId = profile } }).Findings);
    }

    [Theory]
    [InlineData("ready", false, "a1", "x", "^Users, roles and locks were compared")]
    [InlineData(
        "ready", false, "f1", "a", "^kv.db is from another cluster than 'prod'. Its members were a\\.")]
    [InlineData("ready", true, "f1", "a", "^kv.db is probably from a cluster that 'prod' has replaced")]
    [InlineData("ready", true, "f1", "x", "^kv.db is probably from another cluster")]
    [InlineData(
        "emptied", true, "f1", "x", "^Could not check which cluster kv.db is from. Its members were x")]
    public void A_snapshot_of_another_cluster_is_recognized_by_its_members(
        string machines, bool wasRestored, string memberId, string host, string expected)
    {
        var facts = WithSource(Facts(machines, "", "", 90), data => data with
        {
            ClusterId = null,
            Inventory = data.Inventory! with { MemberIds = [memberId], PeerUrls = [$"https://{host}:2380"] },
        });
        var settings = SettingsText.OfCluster("prod").Replacing(wasRestored ? ["0"] : []);
        facts = facts with { Machines = [facts.Machines[0] with { Settings = settings }] };
        Assert.Matches(expected, Text(RecoveryPlan.Restore(facts, Recovery with { Snapshot = "kv.db" })));
    }

    private static Plan Restore(ClusterFacts facts) =>
        RecoveryPlan.Restore(facts, Recovery with { From = "/mnt/kv" });

    /// <summary>Leaves out the lines about revisions, lost members and the next backup.</summary>
    private static string Text(Plan plan) => string.Join(
        " ",
        plan.Findings.Concat(plan.Warnings).Concat(plan.Notes).Where(line =>
            !line.Contains("revision") && !line.Contains("Install-KvCluster")
                && !line.Contains("-BackupTo")));

    private static ClusterFacts WithSource(ClusterFacts facts, Func<DataFacts, DataFacts> change) =>
        facts.Source is { } read ? facts with { Source = read with { Data = change(read.Data) } } : facts;

    /// <summary>Adds an inventory to all data that can be read.</summary>
    private static ClusterFacts Facts(string machines, string current, string saved, long revision)
    {
        var facts = Cluster(machines).WithSource(revision);
        return WithSource(facts, data => Add(data, saved)) with
        {
            Machines =
            [
                .. facts.Machines.Select(m =>
                    m.HasService ? m with { Data = Add(m.Data, current) } : m),
            ],
        };

        static DataFacts Add(DataFacts data, string words) => data.Revision is { } index
            ? data with { Inventory = State(words) with { Index = (ulong)index, MemberIds = ["a1"] } }
            : data;
    }
}
