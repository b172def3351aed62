using Xunit;
using static Kv.ClientSimulation.Plans;

namespace Kv.ClientSimulation;

public sealed class SavedPlanRulesTests
{
    private const ulong Cluster = 1;
    private const string Reviewed = "f/a=1 f/b=1 f/c=1 g=1";
    private const string Pending = "~f/b=2 -f/c +f/d=2 ~g=2 | f/a f/b f/c g";

    private readonly SavedPlan _plan = Save(Reviewed, "f/a=1 f/b=2 f/d=2 g=2");

    [Theory]
    [InlineData(Reviewed, Pending)]
    [InlineData($"{Reviewed} f/e=1@7#11 f/s=*1#11 h=1#11", Pending)]
    [InlineData($"{Reviewed} f/x=1#11", "Conflict f/x")]
    [InlineData($"{Reviewed} f/d=1@7#11", "Conflict f/d")]
    [InlineData("f/a=1#11 f/b=1 f/c=1 g=1", "Conflict f/a")]
    [InlineData("f/b=1 f/c=1 g=1", "Conflict f/a")]
    [InlineData("f/a=1 f/b=1 f/c=1 g=1#11", "Conflict g")]
    [InlineData("f/a=9 f/b=1 f/c=1 g=1", "Conflict")]
    [InlineData("f/a=1 f/b=2#11 f/d=2#11 g=2#11", "")]
    [InlineData("f/a=1 f/b=2#11 f/d=2@7#11 g=2#11", "Conflict f/b")]
    [InlineData("f/a=3#12 f/b=2#11 f/d=2#11 g=2#11", "Conflict f/a")]
    public void A_plan_applies_only_to_the_reviewed_keys_and_only_once(string stored, string change) =>
        Assert.Equal(change, Show(() => _plan.Decide(Cluster, ReadFor(stored))));

    [Fact]
    public void A_plan_is_refused_in_another_cluster() =>
        Assert.Equal("Conflict", Show(() => _plan.Decide(Cluster + 1, ReadFor(Reviewed))));

    [Fact]
    public void The_history_is_read_once_for_the_folder_and_for_no_foreign_key()
    {
        Assert.Equal(["g"], _plan.Named().Select(range => range.Key.Text()).Distinct());
        Assert.Equal(["g", "f/a f/c\0"], Around("f/a f/b f/c g"));
        Assert.Empty(Around(""));

        IEnumerable<string> Around(string keys) =>
            from range in _plan.RangesAround(Rows(keys).ConvertAll(row => row.Key))
            select $"{range.Key.Text()} {range.RangeEnd?.Text()}".TrimEnd(' ');
    }

    private static SavedPlan Save(string stored, string file)
    {
        var sync = new SyncIntent(Rows(file)) { Folder = "f/".Bytes(), Deletes = true };
        var keys = Read(stored, SyncRules.FoldersOf(sync), SyncRules.NamedBy(sync.Rows, null, sync.Folder));
        return SavedPlan.Of(Cluster, sync, SyncRules.Decide(sync, keys));
    }

    private ComparedKeys ReadFor(string stored) =>
        Read(stored, [KeyRanges.OfPrefix(_plan.Prefix)], _plan.Named());
}
