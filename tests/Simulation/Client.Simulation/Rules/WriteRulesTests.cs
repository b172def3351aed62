using Xunit;
using static Kv.ClientSimulation.Plans;

namespace Kv.ClientSimulation;

/// <summary>Checks the request that writes a change.</summary>
public sealed class WriteRulesTests
{
    private static readonly RangeRequest Folder = KeyRanges.OfPrefix("f/".Bytes());

    /// <summary>Each ignored key divides the folder, so the exact conditions do not fit.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(ChangeCall.SmallOperationsMax - 2)]
    public void With_more_conditions_than_etcd_allows_each_write_of_a_compared_key_is_still_noticed(int puts)
    {
        var stored = string.Join(' ', Enumerable.Range(100, 200).Select(n => $"f/{n}=1 f/{n}s=*1"));
        RangeRequest[] named = [new() { Key = "n".Bytes() }, new() { Key = "g".Bytes() }];
        var keys = Read(stored + " g=1", [Folder], named) with { Includes = row => !PlanRules.IsSecret(row) };
        List<Difference> differences = [.. keys.Included.Take(puts).Select(row => new Difference(row, row))];

        var (txn, counts) = new KeyChange(differences) { Compared = keys }.ToRequest(isForKv: false);

        Assert.Equal((ChangeCall.SmallOperationsMax, 0), (txn.Compare.Length, counts.Length));
        Assert.True(Conditions.Hold(txn, [], keys.Rows));
        foreach (var key in keys.Included.Select(PlanRules.NameOf).Concat(["f/", "f/zzz", "n"]))
        {
            Assert.False(Conditions.Hold(txn, [], [.. Without(key), Row($"{key}#11")]), key);
        }

        // The remaining conditions notice the deletion of the first keys.
        Assert.All(keys.Included.Take(100), row => Assert.False(Holds(Without(row.Key.Text()))));

        bool Holds(List<KeyValue> rows) => Conditions.Hold(txn, [], rows);

        List<KeyValue> Without(string key) => keys.Rows.FindAll(row => row.Key.Text() != key);
    }

    /// <summary>Each secret divides the folder, and so costs one condition.</summary>
    [Theory]
    [InlineData(ChangeCall.SmallOperationsMax - 1, false, true)]
    [InlineData(ChangeCall.SmallOperationsMax, false, false)]
    [InlineData(10 * ChangeCall.SmallOperationsMax, true, true)]
    public void The_rotation_of_a_secret_fails_a_change_only_if_exact_conditions_do_not_fit(
        int secrets, bool isForKv, bool holds)
    {
        var stored = string.Join(' ', Enumerable.Range(0, secrets).Select(n => $"f/{n}s=*1"));
        var keys = Read(stored, [Folder], []) with { Includes = _ => false };

        var (txn, counts) = new KeyChange([]) { Compared = keys }.ToRequest(isForKv);

        Assert.Equal(holds, Conditions.Hold(txn, counts, [Row("f/0s=*2#11"), .. keys.Rows.Skip(1)]));
        Assert.False(Conditions.Hold(txn, counts, [.. keys.Rows, Row("f/new=1#11")]));
    }

    [Theory]
    [InlineData("f/a=1@7 f/e=2@9#11 f/s=*2#11", true)]
    [InlineData("f/a=2@7#11 f/e=1@7 f/s=*1", false)]
    [InlineData("f/e=1@7 f/s=*1", false)]
    public void An_expiring_key_must_stay_unchanged_only_if_the_plan_has_compared_it(string now, bool holds)
    {
        var keys = Read("f/a=1@7 f/e=1@7 f/s=*1", [Folder], []) with { Includes = row => row.Key[^1] == 'a' };

        var (txn, counts) = new KeyChange([]) { Compared = keys }.ToRequest(isForKv: true);

        Assert.Equal(holds, Conditions.Hold(txn, counts, Rows(now)));
    }

    [Fact]
    public void A_put_keeps_its_condition_if_not_all_conditions_fit()
    {
        var names = Enumerable.Range(1, ChangeCall.SmallOperationsMax).Select(n => $"f/{n}");
        var keys = Read(string.Join(' ', names), [Folder], []);
        var deletions = keys.Rows.SkipLast(1).Select(row => new Difference(row, null));
        var change = new KeyChange([.. deletions, new(keys.Rows[^1], keys.Rows[^1])]) { Compared = keys };

        var (txn, _) = change.ToRequest(isForKv: false);

        Assert.False(Conditions.Hold(txn, [], keys.Rows[..^1]));
    }

    [Theory]
    [InlineData("a=1 c=1@7 e=2@9#11", "")]
    [InlineData("a=2#11 b=1#11 c=1@7 e=1@7", "a b")]
    [InlineData("c=2@7#11 e=1#11", "a c e")]
    [InlineData("a=1 c=1@7", "e")]
    public void A_conflict_names_the_changed_keys_but_no_program_that_has_registered_again(
        string now, string changed)
    {
        var keys = Read("", [], []) with { Includes = row => row.Key.Text() != "e" };
        var differences = Rows("a=1 c=1@7 e=1@7").Select(row => new Difference(row, row));
        var change = new KeyChange([.. differences, new(null, Row("b"))]) { Compared = keys };

        var states = change.StatesIn(Rows(now)).Where(one => one.ChangesRevision);

        Assert.Equal(Words(changed), states.Select(one => one.Key.Text()));
    }

    [Theory]
    [InlineData("a=1 b=1 e=1@7 s=*1 w=1@7", true)]
    [InlineData("a=1 b=1 e=2@9#11 s=*2#11 w=2@9#11", true)]
    [InlineData("a=2#11 b=1 w=1@7", false)]
    [InlineData("a=1 b=2#11 w=1@7", false)]
    [InlineData("a=1 w=1@7", false)]
    [InlineData("a=1 b=1 c=1#11 w=1@7", false)]
    [InlineData("a=1 b=1 w=1#11", false)]
    [InlineData("a=1 b=1", false)]
    public void A_change_needs_its_named_keys_unchanged_except_those_of_programs(string now, bool holds)
    {
        RangeRequest[] named = [.. Rows("a b c e s w").Select(row => new RangeRequest { Key = row.Key })];
        var keys = Read("a=1 b=1 e=1@7 s=*1 w=1@7", [], named) with
        {
            Includes = row => SyncIntent.MayRemove(row, includesLeased: false),
        };
        var change = new KeyChange([new(Row("a=1"), null), new(Row("w=1@7"), Row("w=2@7"))]);

        foreach (var isForKv in (bool[])[false, true])
        {
            var (txn, counts) = (change with { Compared = keys }).ToRequest(isForKv);
            Assert.Equal((holds, 4), (Conditions.Hold(txn, counts, Rows(now)), txn.Compare.Length));
        }

        Assert.Empty((change with { IsUnconditional = true }).ToRequest(isForKv: true).Txn.Compare);
    }

    [Theory]
    [InlineData("k=1@7", "k=2@7", 0, true)]
    [InlineData("k=1@8", "k=2@7", 7, false)]
    [InlineData("k=1@7", "k=2", 0, false)]
    [InlineData("k=1", "k=2", 0, false)]
    [InlineData(null, "k=2@7", 7, false)]
    public void A_put_names_only_a_new_lease(string? before, string after, long lease, bool keepsLease)
    {
        var difference = new Difference(before is null ? null : Row(before), Row(after));

        var (put, written) = (difference.ToOperation().Put!, difference.WrittenAt(20).After!);

        Assert.Equal((lease, keepsLease), (put.Lease, put.IgnoreLease));
        Assert.Equal((before is null ? 20 : 0, 20), (written.CreateRevision, written.ModRevision));
    }

    [Theory]
    [InlineData(0, 3, "+a= -b", true)]
    [InlineData(0, 2, "+a= -b", true)]
    [InlineData(0, 1, "+a=", true)]
    [InlineData(2, 3, "+c= -d -e", false)]
    [InlineData(3, 2, "-d -e", false)]
    [InlineData(4, 2, "-e -f", false)]
    [InlineData(5, 9, "-f +g= +h=", false)]
    [InlineData(5, 2, "-f +g=", false)]
    public void A_part_keeps_both_names_of_a_renamed_key_together(
        int start, int count, string part, bool hasRanges)
    {
        var differences = Words("+a -b +c -d -e -f +g +h").Select(word =>
            word[0] == '+' ? new Difference(null, Row(word[1..])) : new(Row(word[1..]), null));
        var change = new KeyChange([.. differences]) { Compared = Read("", [Folder], []) };

        var taken = change.Part(start, count);

        Assert.Equal(part, string.Join(' ', taken.Differences.Select(Show)));
        Assert.Equal(hasRanges, taken.Compared!.Folders.Length > 0);
    }

    [Theory]
    [InlineData(KeyChange.KeysMax, KeyChange.BytesMax, false)]
    [InlineData(KeyChange.KeysMax + 1, 0, true)]
    [InlineData(0, KeyChange.BytesMax + 1, true)]
    public void A_change_may_reach_its_limits(long keys, long bytes, bool isTooLarge) =>
        Assert.Equal(isTooLarge, KeyChange.ExceededLimit(keys, bytes) is not null);

    [Fact]
    public void Puts_and_deletions_have_separate_limits()
    {
        var (put, deletion) = (new Difference(null, Row("a")), new Difference(Row("b"), null));
        var renaming = Enumerable.Repeat(put, KeyChange.KeysMax)
            .Concat(Enumerable.Repeat(deletion, KeyChange.KeysMax)).ToList();

        Assert.Null(new KeyChange(renaming).ExceededLimit());
        Assert.NotNull(new KeyChange([.. renaming, put]).ExceededLimit());
    }
}
