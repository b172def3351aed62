// Tests when a snapshot is created: after a number of entries, or of bytes for large entries, but never more often than is
// worthwhile.
using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Core.Secrets;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Snapshots;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage.Log;
using Kv.Node.Tests.Leases;
using Kv.Node.Tests.Storage.Log;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;
using static Kv.Node.Tests.Storage.Snapshots.SnapshotFixture;

namespace Kv.Node.Tests.Engine;

public sealed class SnapshotKeeperTests
{
    private const ulong SnapshotCount = 100;

    private readonly FaultDisk _disk = new();

    [Theory]
    [InlineData(99, 1_000, 0, false)]
    [InlineData(100, 1_000, 0, true)]
    [InlineData(100, 1_000, 3_000, false)]
    [InlineData(5, 120L << 20, 0, false)]
    [InlineData(5, 150L << 20, 0, true)]
    [InlineData(5, 150L << 20, 310L << 20, false)]
    public async Task A_snapshot_is_due_when_the_log_has_outgrown_the_last_one(
        int entries, long logBytes, long lastStateBytes, bool isDue)
    {
        using var log = WalFixture.Create(_disk);
        var keeper = new SnapshotKeeper(
            TestNode.Context(new NodeOptions { SnapshotCount = SnapshotCount }), Store(_disk),
            new LogWriter(log, new Mailbox(), send: null!, new NodeMetrics()), lastIndex: 0, lastStateBytes);

        keeper.OnApplied(new AppliedBatch(State(0), State(entries), [], []), logBytes);
        await keeper.FinishAsync();

        Assert.Equal(isDue, _disk.Paths().Contains(PathOf((ulong)entries)));
    }

    [Theory]
    [InlineData(300, 200)]
    [InlineData(800, 40)]
    public async Task A_large_store_gets_a_snapshot_some_time_after_many_changes_even_if_no_write_follows(int thousands, int seconds)
    {
        using var log = WalFixture.Create(_disk);
        var clock = new ManualClock();
        var keeper = new SnapshotKeeper(
            TestNode.Context(clock: clock), Store(_disk), new LogWriter(log, new Mailbox(), send: null!, new NodeMetrics()), lastIndex: 0,
            lastBytes: 2_000_000_000);
        var batch = new AppliedBatch(State(0), State(1_000), [], []);
        clock.Advance(TimeSpan.FromSeconds(seconds - 1));
        for (var i = 0; i < thousands; i++)
        {
            keeper.OnApplied(batch, bytes: 100_000);
        }

        await keeper.FinishAsync();
        Assert.DoesNotContain(PathOf(1_000), _disk.Paths());

        clock.Advance(TimeSpan.FromSeconds(2));
        // A state that was not applied here came from the leader, together with its snapshot.
        keeper.Consider(State(2_000));
        await keeper.FinishAsync();
        keeper.Consider(batch.After);
        await keeper.FinishAsync();

        Assert.Contains(PathOf(1_000), _disk.Paths());
        Assert.DoesNotContain(PathOf(2_000), _disk.Paths());
    }

    [Fact]
    public async Task A_snapshot_waits_while_a_replacement_of_the_data_key_makes_progress()
    {
        using var log = WalFixture.Create(_disk);
        var clock = new ManualClock();
        var keeper = new SnapshotKeeper(
            TestNode.Context(clock: clock), Store(_disk),
            new LogWriter(log, new Mailbox(), send: null!, new NodeMetrics()), lastIndex: 0, lastBytes: 0);
        Guid[] ids = [new(1, 0, 0, new byte[8]), new(2, 0, 0, new byte[8])];
        var state = State(0);
        Run(Command.EnableChanges, bytes: 0);
        Apply(SecretChange.NewUseKey(1), bytes: 0);
        Apply(SecretChange.NewAdd([new byte[] { 1 }, new byte[] { 2 }], [Version(0, 1), Version(1, 1)]), 0);

        Apply(SecretChange.NewUseKey(2), bytes: 150L << 20);
        Assert.False(await HasSnapshotAfterAsync(seconds: 9));
        Apply(SecretChange.NewEncrypt([Version(0, 2)]), bytes: 0);
        Assert.False(await HasSnapshotAfterAsync(seconds: 9));
        Assert.True(await HasSnapshotAfterAsync(seconds: 2));

        SecretVersion Version(int index, ulong dataKey) => new(ids[index], dataKey, new byte[40]);

        void Apply(SecretChange change, long bytes) => Run(Command.NewSecret(change), bytes);

        void Run(Command command, long bytes)
        {
            var data = CommandCodec.Encode(0, command);
            var before = state;
            state = StoreMachine.Apply(before, [new(before.AppliedIndex + 1, 1, EntryKind.Normal, data)], []);
            keeper.OnApplied(new AppliedBatch(before, state, [], []), bytes);
        }

        async Task<bool> HasSnapshotAfterAsync(int seconds)
        {
            clock.Advance(TimeSpan.FromSeconds(seconds));
            keeper.Consider(state);
            await keeper.FinishAsync();
            return _disk.Paths().Contains(PathOf(state.AppliedIndex));
        }
    }
}
