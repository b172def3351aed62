using Google.Protobuf;
using Kv.Common.Protos;
using Kv.Core.Mvcc;
using Kv.Node.Api.Watch;
using Xunit;

namespace Kv.Node.Tests.Watch;

/// <summary>Slow clients must lose no events, not delay other clients, and use a bounded amount of memory.</summary>
public sealed class SlowConsumerTests
{
    private static readonly WatchSettings Tight = new() { PendingRowsMax = 8, SliceRows = 16, ResponseBytes = 64 };

    [Fact]
    public async Task Blocked_streams_together_queue_little_and_lose_nothing()
    {
        await using var fixture = new WatchFixture(new() { QueuedBytesMax = 10_000, CrowdedBytesMax = 1_000 }, isRunning: false);
        WatchSession[] sessions = [.. Enumerable.Range(0, 10).Select(_ => fixture.Open())];
        foreach (var session in sessions)
        {
            await session.CreateAsync("a");
            session.Writer.Block();
        }

        long[] revisions = [.. Enumerable.Range(0, 100).Select(_ => fixture.Store.Put("a", new string('v', 999)))];
        fixture.Hub.Advance();

        Assert.InRange(fixture.Hub.QueuedBytes, 0, 20_000);
        foreach (var session in sessions)
        {
            session.Writer.Unblock();
            Assert.Equal(revisions, (await session.EventsAsync(100)).Select(change => change.Kv.ModRevision));
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_large_revision_stays_in_the_history_when_memory_is_short(bool fragments)
    {
        await using var fixture = new WatchFixture(Tight with { QueuedBytesMax = 100, FragmentBytes = 200 }, isRunning: false);
        var session = fixture.Open();
        await session.CreateAsync("a", "b", more: create => create.Fragment = fragments);
        session.Writer.Block();
        string[] watched = [.. Enumerable.Range(0, 300).Select(i => $"a{i}")];

        fixture.Store.Put("a-before");
        fixture.Store.PutAll([.. watched.SelectMany(key => new[] { key, "b" + key })]);
        fixture.Store.Put("a-after");
        fixture.Hub.Advance();

        Assert.InRange(fixture.Hub.QueuedBytes, 0, 100);
        session.Writer.Unblock();
        foreach (var expected in new[] { ["a-before"], watched, ["a-after"] })
        {
            var parts = new[] { await session.NextAsync() }.ToList();
            while (parts[^1].Fragment)
            {
                Assert.InRange(parts[^1].CalculateSize(), 170, 199);
                parts.Add(await session.NextAsync());
            }

            Assert.Equal(expected, parts.SelectMany(part => part.Events).Select(change => change.Kv.Key.ToStringUtf8()));
            Assert.Equal(fragments && expected == watched, parts.Count > 1);
        }
    }

    [Fact]
    public async Task A_stuck_client_gets_everything_once_it_reads_again()
    {
        await using var fixture = new WatchFixture(Tight);
        var session = fixture.Open();
        await session.CreateAsync("k");
        session.Writer.Block();
        for (var i = 0; i < 1000; i++)
        {
            fixture.Store.Put("k", $"{i}");
        }

        fixture.Hub.Advance();
        Assert.Equal(0, fixture.Hub.SyncedCount);
        Assert.InRange(session.Pending.Rows, 0, Tight.PendingRowsMax);

        session.Writer.Unblock();
        var events = await session.EventsAsync(1000);
        Assert.Equal(Enumerable.Range(0, 1000).Select(i => $"{i}"), events.Select(e => e.Kv.Value.ToStringUtf8()));

        fixture.Store.Put("k", "after");
        Assert.Equal("after", Assert.Single(await session.EventsAsync(1)).Kv.Value.ToStringUtf8());
        Assert.Equal(1, fixture.Hub.SyncedCount);
    }

    [Fact]
    public async Task What_waits_for_a_stuck_client_is_bounded_in_bytes_too()
    {
        await using var fixture = new WatchFixture(new WatchSettings { PendingBytesMax = 10_000 });
        var session = fixture.Open();
        await session.CreateAsync("k");
        session.Writer.Block();
        for (var i = 0; i < 100; i++)
        {
            fixture.Store.Put("k", new string('v', 1_000));
            fixture.Hub.Advance();
        }

        Assert.Equal(0, fixture.Hub.SyncedCount);
        Assert.InRange(session.Pending.Bytes, 0, 11_100);
        session.Writer.Unblock();
        await session.EventsAsync(100);
        Assert.Equal((0, 0L), session.Pending);
    }

    [Fact]
    public async Task Many_watchers_that_lag_behind_on_one_stuck_stream_hold_no_more_than_one_slice()
    {
        await using var fixture = new WatchFixture(new WatchSettings { LaggingRowsMax = 200 });
        for (var i = 0; i < 100; i++)
        {
            fixture.Store.Put("k");
        }

        var session = fixture.Open();
        session.Writer.Block();
        for (var i = 0; i < 20; i++)
        {
            session.Send(new WatchCreateRequest { Key = ByteString.CopyFromUtf8("k"), StartRevision = 2 });
        }

        await session.WaitForReceiptAsync();
        session.Writer.Unblock();
        var heard = new Dictionary<long, List<long>>();
        while (heard.Values.Sum(revisions => revisions.Count) < 20 * 100)
        {
            var response = await session.NextAsync();
            if (!heard.TryGetValue(response.WatchId, out var revisions))
            {
                heard.Add(response.WatchId, revisions = []);
            }

            revisions.AddRange(response.Events.Select(change => change.Kv.ModRevision));
            Assert.InRange(session.Pending.Rows, 0, 200);
        }

        Assert.All(heard.Values, revisions => Assert.Equal(Enumerable.Range(2, 100).Select(r => (long)r), revisions));
    }

    [Fact]
    public async Task A_stuck_client_does_not_delay_others()
    {
        await using var fixture = new WatchFixture(Tight);
        var stuck = fixture.Open();
        var other = fixture.Open();
        await stuck.CreateAsync("k");
        await other.CreateAsync("k");
        stuck.Writer.Block();

        for (var i = 0; i < 100; i++)
        {
            fixture.Store.Put("k");
            Assert.Single(await other.EventsAsync(1));
        }

        stuck.Writer.Unblock();
        await stuck.EventsAsync(100);
    }

    [Fact]
    public async Task A_dropped_watcher_does_not_displace_others_on_the_same_key()
    {
        await using var fixture = new WatchFixture(isRunning: false);
        var key = WatchRange.Of(TestStore.Bytes("k"), default);
        var (quick, full) = (new Owner(isFull: false), new Owner(isFull: true));
        Assert.True(fixture.Hub.TryJoin([new(quick, 0, key, default, 0), new(full, 0, key, default, 0)], fixture.Store.State.Revision + 1));

        fixture.Store.Put("k");
        fixture.Hub.Advance();
        fixture.Store.Put("k");
        fixture.Hub.Advance();

        Assert.Equal((2, 1), (quick.Offered, full.Offered));
    }

    [Fact]
    public async Task A_stuck_client_whose_history_is_compacted_is_told_so()
    {
        await using var fixture = new WatchFixture(Tight);
        var session = fixture.Open();
        await session.CreateAsync("k");
        session.Writer.Block();
        for (var i = 0; i < 100; i++)
        {
            fixture.Store.Put("k");
        }

        fixture.Hub.Advance();
        fixture.Store.Compact(90);
        fixture.Store.Sweep();
        session.Writer.Unblock();

        var last = 0L;
        var response = await session.NextAsync();
        while (!response.Canceled)
        {
            last = response.Events[^1].Kv.ModRevision;
            response = await session.NextAsync();
        }

        Assert.True(last < 90);
        Assert.Equal(90, response.CompactRevision);
        Assert.Equal("", response.CancelReason);
    }

    [Fact]
    public async Task Compaction_right_behind_a_change_does_not_hide_it_from_a_watcher_that_keeps_up()
    {
        await using var fixture = new WatchFixture(isRunning: false);
        var session = fixture.Open();
        await session.CreateAsync("k");

        fixture.Store.Put("k", "1");
        fixture.Store.Put("k", "2");
        var deleted = fixture.Store.Delete("k");
        fixture.Store.Compact(deleted);
        fixture.Store.Sweep();
        fixture.Hub.Advance();

        Assert.Equal([2L, 3, 4], (await session.EventsAsync(3)).Select(change => change.Kv.ModRevision));
    }

    [Fact]
    public async Task A_state_that_replaces_unseen_history_cancels_the_watchers()
    {
        await using var fixture = new WatchFixture(isRunning: false);
        var session = fixture.Open();
        await session.CreateAsync("k");

        fixture.Store.Apply(
            TestStore.PutCommand("k", "1"),
            TestStore.PutCommand("k", "2"),
            TestStore.PutCommand("k", "3"),
            Kv.Core.Apply.Command.NewCompact(4));
        fixture.Hub.Advance();
        var canceled = await session.NextAsync();

        Assert.True(canceled.Canceled);
        Assert.Equal(4, canceled.CompactRevision);
    }

    [Fact]
    public async Task Whatever_the_ranges_and_the_stalls_every_watcher_hears_exactly_its_changes()
    {
        const int Seed = 20261123;
        var random = new Random(Seed);
        await using var fixture = new WatchFixture(Tight);
        var watchers = new List<(WatchSession Session, string Key, string End, List<Event> Heard)>();
        for (var i = 0; i < 12; i++)
        {
            var session = fixture.Open();
            var key = $"{(char)('a' + random.Next(6))}";
            var end = random.Next(3) switch { 0 => "", 1 => "\0", _ => $"{(char)(key[0] + 1 + random.Next(4))}" };
            await session.CreateAsync(key, end, start: 2);
            watchers.Add((session, key, end, []));
        }

        var changes = new List<(string Key, long Revision)>();
        for (var i = 0; i < 2000; i++)
        {
            ToggleOne(watchers[random.Next(watchers.Count)].Session, random);
            var keys = Enumerable.Range(0, 1 + random.Next(3)).Select(_ => $"{(char)('a' + random.Next(8))}").Distinct().ToArray();
            var revision = fixture.Store.PutAll(keys);
            changes.AddRange(keys.Select(key => (key, revision)));
        }

        foreach (var (session, key, end, heard) in watchers)
        {
            session.Writer.Unblock();
            var expected = changes.Where(change => IsIn(change.Key, key, end)).ToArray();
            heard.AddRange(await session.EventsAsync(expected.Length));
            Assert.Equal(expected, heard.Select(e => (e.Kv.Key.ToStringUtf8(), e.Kv.ModRevision)));
            session.Writer.Unblock();
            await session.AssertSilentAsync();
        }
    }

    private static void ToggleOne(WatchSession session, Random random)
    {
        if (random.Next(2) == 0)
        {
            session.Writer.Unblock();
        }
        else
        {
            session.Writer.Unblock();
            session.Writer.Block();
        }
    }

    private static bool IsIn(string key, string start, string end) =>
        end.Length == 0 ? key == start
        : string.CompareOrdinal(key, start) >= 0 && (end == "\0" || string.CompareOrdinal(key, end) < 0);

    /// <summary>Adds dropped watchers to an index of its own before the hub continues, as the loop of a stream may.</summary>
    private sealed class Owner(bool isFull) : IWatcherOwner
    {
        private readonly WatcherIndex _lagging = new();

        public int Offered { get; private set; }

        public bool TryOffer(Watcher watcher, Row row)
        {
            Offered++;
            return !isFull;
        }

        public void OnDropped(Watcher watcher, long next) => _lagging.Add(watcher);

        public void Wake()
        {
        }
    }
}
