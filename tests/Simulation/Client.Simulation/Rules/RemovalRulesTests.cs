using Xunit;
using static Kv.ClientSimulation.Plans;

namespace Kv.ClientSimulation;

/// <summary>Removes the keys from a to z, for each subset of some stored keys.</summary>
public sealed class RemovalRulesTests
{
    private static readonly RangeRequest Range = new() { Key = "a".Bytes(), RangeEnd = "z".Bytes() };

    private static readonly List<KeyValue> Keys =
        Rows("b=1 c=1 d=1 e=1 f=1@7 g/7@7 h=1 kv-tasks/=1 kv-tasks/t/record=1 m=1");

    private static readonly KeyValue[] Newcomers =
        [.. Rows("a=1#11 bb=1#11 dd=1#11 i=1#11 n=1#11 bb/9@9#11 n/9@9#11 kv-tasks/u/record=1#11")];

    public static MatrixTheoryData<bool, bool> Options => new([false, true], [false, true]);

    [Theory]
    [MemberData(nameof(Options))]
    public void A_removal_takes_the_selected_keys_and_never_one_of_Kvs_own(bool isFiltered, bool isReviewed)
    {
        var remove = new RemoveIntent(Range)
        {
            Filter = isFiltered ? key => key[0] != 'c' : null,
            IsReviewed = isReviewed,
        };
        foreach (var rows in Subsets())
        {
            var selected = rows.FindAll(row => !OwnKeys.Contains(row) && !(isFiltered && row.Key[0] == 'c'));
            var removal = Scan(remove, rows);
            var txn = removal.ToTransaction()!;

            Assert.True(Conditions.Hold(txn, removal.Counts, rows));
            Assert.Equal(selected, rows.Where(row => Deletes(txn, row)));
            Assert.Equal(selected, removal.Listed);
            Assert.Equal(selected.Count, removal.Count);
            Assert.Equal(rows.Count(OwnKeys.Contains), removal.OwnKeysLeftOut);
            foreach (var added in Newcomers.Where(row => Conditions.Hold(txn, [], [.. rows, row])))
            {
                Assert.False(OwnKeys.Contains(added) && Deletes(txn, added));
                Assert.False(isReviewed && added.Lease == 0 && !OwnKeys.Contains(added));
            }

            foreach (var row in selected)
            {
                var others = rows.FindAll(other => other != row);
                var rewritten = new KeyValue { Key = row.Key, Lease = row.Lease, ModRevision = Revision + 1 };
                var isGuarded = isReviewed && row.Lease == 0;
                Assert.Equal(!isGuarded, Conditions.Hold(txn, removal.Counts, [.. others, rewritten]));
                // The end of an expiring key may fail a condition, after which the keys are read again.
                if (row.Lease == 0)
                {
                    Assert.Equal(!isGuarded, Conditions.Hold(txn, removal.Counts, others));
                }
            }
        }
    }

    [Theory]
    [InlineData("b=1 c=1 d=1", "a..z")]
    [InlineData("b=1 c=1 f=1@7 h=1 i=1", "a..c\0 f h..z")]
    public void Neighbouring_permanent_keys_are_one_operation(string stored, string operations)
    {
        var remove = new RemoveIntent(Range with { RangeEnd = "k".Bytes() });

        var deletes = Scan(remove, Rows(stored)).ToTransaction()!.Success.Select(one => one.DeleteRange!);

        var shown = deletes.Select(one => $"{one.Key.Text()}..{one.RangeEnd?.Text()}".TrimEnd('.'));
        Assert.Equal(operations.Replace('z', 'k'), string.Join(' ', shown));
    }

    [Theory]
    [InlineData(false, 500)]
    [InlineData(true, 600)]
    public void A_removal_keeps_all_keys_in_memory_only_if_it_returns_them(bool returnsKeys, int listed)
    {
        var rows = Rows(string.Join(' ', Enumerable.Range(0, 600).Select(number => $"b{number}")));

        var removal = Scan(new(Range) { ReturnsKeys = returnsKeys }, rows);

        Assert.Equal((600, listed), (removal.Count, removal.Listed.Count));
    }

    [Theory]
    [InlineData(KeyChange.KeysMax, true)]
    [InlineData(KeyChange.KeysMax + 1, false)]
    public void A_removal_has_a_limit_for_its_operations(int keys, bool fits)
    {
        var removal = new KeyRemoval(new(Range));
        Enumerable.Repeat(Row("b"), keys).ToList().ForEach(removal.AddKey);

        Assert.Equal(fits, removal.ToTransaction() is not null);
    }

    [Fact]
    public void A_reviewed_removal_ignores_the_keys_that_its_filter_leaves_out()
    {
        var remove = new RemoveIntent(Range) { Filter = key => key[0] != 'c', IsReviewed = true };

        var removal = Scan(remove, Rows("b=1 c=1 d=1"));

        Assert.True(Conditions.Hold(removal.ToTransaction()!, removal.Counts, Rows("b=1 c=2#11 d=1")));
    }

    [Theory]
    [InlineData(false, "-n -b -f")]
    [InlineData(true, "-n -b -f | b")]
    public void A_removal_by_name_has_conditions_only_after_a_review(bool isReviewed, string plan)
    {
        var remove = new RemoveIntent(Range) { IsReviewed = isReviewed };

        var change = RemovalScan.ByName(remove, Rows("n=1"), Read("b=1 f=1@7 g/7@7", [Range], []));

        Assert.Equal((plan, !isReviewed), (Show(() => change), change.IsUnconditional));
    }

    private static IEnumerable<List<KeyValue>> Subsets() => Enumerable.Range(0, 1 << Keys.Count)
        .Select(bits => Keys.Where((_, at) => (bits & (1 << at)) != 0).ToList());

    private static KeyRemoval Scan(RemoveIntent remove, List<KeyValue> rows)
    {
        var scan = new RemovalScan(remove, new(remove));
        rows.ForEach(scan.Add);
        return scan.Finish(Revision, new());
    }

    private static bool Deletes(TxnRequest txn, KeyValue row) => txn.Success.Any(one =>
        new RangeRequest { Key = one.DeleteRange!.Key, RangeEnd = one.DeleteRange.RangeEnd }
            .Contains(row.Key));
}
