using System.Text;
using Harness;
using Kv.Client.Core.Locks;
using Xunit;

namespace Kv.Node.Tests.Net;

public sealed class LockStateTests
{
    private const long Lease = 0x694d77aa9e38260f;

    private static readonly byte[] Name = "job"u8.ToArray();

    [Theory]
    [InlineData("job/694d77aa9e38260f", "", Lease, 1, true)]
    [InlineData("job/694d77aa9e38260f", "host-a", Lease, 1, true)]
    [InlineData("job/1f", "", 0x1f, 1, true)]
    [InlineData("job/000000000000001f", "", 0x1f, 1, true)]
    [InlineData("job/-1f", "", -0x1f, 1, true)]
    [InlineData("job/31", "host-a", 0x1f, 1, true)]
    [InlineData("job/1f", "kv-lock; max=1; owner=run7", Lease, 2, true)]
    [InlineData("job/694d77aa9e382600", "a resumed leader", Lease, 2, true)]
    [InlineData("job/694d77aa9e382600", "named after a hash", Lease, 1, false)]
    [InlineData("job/2027-01-03", "done", Lease, 1, false)]
    [InlineData("job/20270103", "done", Lease, 2, false)]
    [InlineData("job/", "", Lease, 1, false)]
    [InlineData("job/eu/1f", "kv-lock; max=1", 0x1f, 1, false)]
    public void The_oldest_key_holds_the_lock_only_if_it_is_a_claim_and_blocks_later_claims_in_any_case(
        string key, string value, long lease, long modRevision, bool isClaim)
    {
        LockEntry first = new(Bytes(key), Bytes(value), lease, 1, modRevision);
        var second = Claim(5, limit: 1);

        LockState state = new(Name, [second, first]);

        Assert.Equal(isClaim ? [first] : [], state.Holders);
        Assert.Equal(isClaim ? [] : [first], state.Blockers);
        Assert.Equal([second], state.Waiters);
    }

    [Theory]
    [InlineData("job/version", "7")]
    [InlineData("job/0", "")]
    [InlineData("job/694d77aa9e38260f", "")]
    [InlineData("job/1f", "kv-lock; max=1")]
    public void A_key_without_a_lease_has_no_place_in_the_queue(string key, string value)
    {
        var claim = Claim(5, limit: 1);

        LockState state = new(Name, [new(Bytes(key), Bytes(value), 0, 1, 1), claim]);

        Assert.Equal([claim], state.Entries);
        Assert.Equal([claim], state.Holders);
    }

    [Fact]
    public void Data_hides_neither_a_holder_nor_the_previous_key_from_a_client_that_reads_with_limits()
    {
        var random = new Random(TestSeed.Value);
        foreach (var queue in AllQueues())
        {
            var mixed = string.Concat(queue.Select(kind => new string('d', random.Next(4)) + kind));
            var keys = KeysOf(mixed).ToList();
            var whole = new LockState(Name, keys);
            foreach (var own in keys.Where(whole.IsClaim))
            {
                var ahead = keys.Where(entry => entry.CreateRevision <= own.CreateRevision).ToList();
                List<LockEntry>[] reads = [[.. ahead.Take(LimitOf(own) + 1)], [.. ahead.TakeLast(2)]];
                var needsAll = reads.Any(read =>
                    LockState.NeedsAllKeys(read.Count < ahead.Count, read.Select(entry => entry.Lease)));
                var seen = new LockState(Name, needsAll ? keys : reads.SelectMany(read => read));

                var (step, previous) = seen.StepOf(own.Key, own.CreateRevision);
                Assert.Equal(whole.Holders.Contains(own), step == LockStep.Hold);
                Assert.Equal(whole.StepOf(own.Key, own.CreateRevision).Previous, previous);
                Assert.False(needsAll && !mixed.Contains('d'));
            }
        }
    }

    /// <summary>A digit is a claim with that limit, "e" a claim without a limit, "s" an ordinary key with a
    /// lease, "d" a key without one, and "n" the claim of a nested lock with the limit 2.</summary>
    [Theory]
    [InlineData("", "", 1)]
    [InlineData("11", "HW", 1)]
    [InlineData("222", "HHW", 2)]
    [InlineData("e22", "HWW", 1)]
    [InlineData("3e3", "HWW", 3)]
    [InlineData("23", "HW", 2)]
    [InlineData("2s2", "HBW", 2)]
    [InlineData("22s", "HHB", 2)]
    [InlineData("s22", "BWW", 1)]
    [InlineData("n22", "BWW", 1)]
    [InlineData("00", "HW", 1)]
    [InlineData("d2d2d2", "HHW", 2)]
    public void The_oldest_claims_share_the_lock_if_they_state_the_same_limit(
        string queue, string roles, int maxHolders)
    {
        var state = StateOf(queue);

        Assert.Equal(roles, string.Concat(state.Entries.Select(
            entry => state.Holders.Contains(entry) ? 'H' : state.Waiters.Contains(entry) ? 'W' : 'B')));
        Assert.Equal(roles.Count('B'), state.Blockers.Count);
        Assert.Equal(maxHolders, state.MaxHolders);
    }

    [Theory]
    [InlineData("e22", 2, null)]
    [InlineData("e23", 3, 2L)]
    [InlineData("n3", 3, null)]
    public void The_oldest_stated_limit_applies(string queue, int limit, long? conflict) =>
        Assert.Equal(conflict, StateOf(queue).ConflictWith(limit)?.CreateRevision);

    [Theory]
    [InlineData("", "Unknown")]
    [InlineData("host-a", "Election")]
    [InlineData("kv-lock; user=anna", "Lock")]
    public void The_value_of_a_claim_distinguishes_locks_from_elections(string value, string use)
    {
        LockEntry claim = new(Bytes("job/1f"), Bytes(value), 0x1f, 9, 9);

        Assert.Equal(use, new LockState(Name, [.. StateOf("se").Entries, claim]).Use.ToString());
    }

    [Fact]
    public void An_owner_is_found_in_any_case_but_not_in_a_nested_lock()
    {
        var note = Bytes("kv-lock; max=2; owner=WEB1");
        LockEntry own = new(Bytes("job/1"), note, 7, 1, 3), nested = new(Bytes("job/eu/2"), note, 8, 2, 4);

        Assert.Equal([own], new LockState(Name, [own, nested, Claim(5, 2)]).OwnedBy("web1"));
    }

    [Theory]
    [InlineData("e1", "'job' is held by a client with lease 1.")]
    [InlineData("55555", "'job' is held by u1; u2; u3; and 2 more.")]
    [InlineData("2s2", "'job' is held by u1. 'job' is blocked by the key 'job/day-2', which is not a claim "
        + "on a lock or election and stays until its lease ends. Move or delete that key, and store no "
        + "expiring keys below 'job/'.")]
    [InlineData("n1", "'job' is blocked by the key 'job/eu/1', which belongs to the lock or election "
        + "'job/eu'. Use names that are not nested.")]
    public void A_wait_is_explained_by_the_holders_and_the_blocking_key(string queue, string text) =>
        Assert.Equal(text, StateOf(queue).DescribeWait());

    [Fact]
    public void A_key_that_was_created_again_has_lost_its_place() =>
        Assert.Equal(LockStep.Lost, new LockState(Name, [Claim(5, 1)]).StepOf(Claim(5, 1).Key, 4).Step);

    [Fact]
    public void The_holders_are_those_of_release_0_5_0_and_stay_holders_when_any_other_key_is_removed()
    {
        foreach (var queue in AllQueues())
        {
            var state = StateOf(queue);
            int?[] limits = [.. queue.Select(kind => char.IsDigit(kind) ? kind - '0' : (int?)null)];
            var released = limits.TakeWhile((limit, at) => at == 0 || (limit == limits[0] && at < limit));

            Assert.Equal(state.Entries.Take(released.Count()).Except(state.Blockers), state.Holders);
            Assert.All(state.Holders, held => Assert.True(state.Holders.Count <= LimitOf(held), queue));
            Assert.All(state.Entries, gone =>
                Assert.Empty(state.Holders.Except([gone, .. Without(state, gone).Holders])));
        }
    }

    [Fact]
    public void A_client_that_reads_only_both_ends_of_the_queue_never_misses_its_turn()
    {
        foreach (var state in AllQueues().Select(StateOf))
        {
            foreach (var own in state.Entries.Where(state.IsClaim))
            {
                var (step, previous) = StepOf(state, own);
                Assert.Equal(state.Holders.Contains(own), step == LockStep.Hold);
                Assert.Equal(LockStep.Lost, StepOf(Without(state, own), own).Step);
                if (step == LockStep.WatchPrevious)
                {
                    // A client that shares a lock writes its key when its wait ends.
                    Assert.All(state.Entries.Except([previous!]), gone => Assert.True(
                        Without(state, gone).Holders is var holders && !holders.Contains(own)
                        || (LimitOf(own) > 1 && state.Waiters.Contains(previous))));
                }
            }
        }
    }

    private static (LockStep Step, LockEntry? Previous) StepOf(LockState whole, LockEntry own)
    {
        var ahead = whole.Entries.Where(entry => entry.CreateRevision <= own.CreateRevision).ToList();
        return new LockState(Name, [.. ahead.Take(LimitOf(own) + 1), .. ahead.TakeLast(2)])
            .StepOf(own.Key, own.CreateRevision);
    }

    private static int LimitOf(LockEntry claim) => claim.Note?.MaxHolders ?? 1;

    private static LockState Without(LockState state, LockEntry gone) =>
        new(Name, state.Entries.Except([gone]));

    /// <summary>Returns all short queues, and random longer ones.</summary>
    private static IEnumerable<string> AllQueues()
    {
        const string Kinds = "1235esn";
        var random = new Random(TestSeed.Value);
        return Kinds.SelectMany(a => Kinds.SelectMany(b => Kinds.Select(c => $"{a}{b}{c}")))
            .Concat(Enumerable.Range(0, 500).Select(_ =>
                new string(Kinds[random.Next(4)], random.Next(7)) + random.GetString(Kinds, 3)));
    }

    private static LockState StateOf(string queue) => new(Name, KeysOf(queue));

    private static IEnumerable<LockEntry> KeysOf(string queue) => queue.Select((kind, at) => kind switch
    {
        'd' => new(Bytes($"job/data-{at + 1}"), Bytes("7"), 0, at + 1, at + 1),
        's' => new(Bytes($"job/day-{at + 1}"), Bytes("done"), Lease, at + 1, at + 1),
        'n' => new(Bytes($"job/eu/{at + 1:x}"), Bytes("kv-lock; max=2"), at + 1, at + 1, at + 1),
        _ => Claim(at + 1, kind == 'e' ? null : kind - '0'),
    });

    private static LockEntry Claim(long id, int? limit) =>
        new(
            Bytes($"job/{id:x}"), limit is null ? [] : Bytes($"kv-lock; user=u{id}; max={limit}"),
            id, id, id);

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);
}
