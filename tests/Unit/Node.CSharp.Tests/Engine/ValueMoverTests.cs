using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Snapshots;
using Kv.Node.Engine.Values;
using Kv.Node.Platform;
using Kv.Node.Storage.Snapshots;
using Kv.Node.Storage.Values;
using Kv.Node.Tests.Leases;
using Kv.Node.Tests.Storage.Log;
using Xunit;
using static Kv.Node.Tests.Storage.Snapshots.SnapshotFixture;

namespace Kv.Node.Tests.Engine;

/// <summary>Tests which values move to files, and what happens while the disk is full.</summary>
public sealed class ValueMoverTests
{
    private const string Directory = "/data/values";
    private const int Puts = 20;
    private const int ValueBytes = 100;

    private readonly FaultDisk _disk = new();
    private readonly ManualClock _clock = new();
    private readonly ValueCopies _copies;
    private readonly Func<long, ValueMover> _newMover;
    private ValueMover _mover;

    public ValueMoverTests()
    {
        var node = TestNode.Context(clock: _clock);
        var options = new ValueOptions { LargeBytes = ValueBytes, FreshBytes = 500, StepBytes = 1_000, FileBytes = 1_000, BacklogBytes = 2_500 };
        _copies = new ValueCopies(node);
        _newMover = movedUpTo => new ValueMover(node, new ValueDirectory(_disk, Directory, options), _copies, movedUpTo);
        _mover = _newMover(0);
    }

    [Fact]
    public async Task All_large_values_move_and_the_newest_are_cached()
    {
        var state = State(Puts, ValueBytes);
        var hash = ValueReader.Hash(state);

        state = await ConsiderAsync(state, 2_000);

        Assert.All(Rows(state), row => Assert.NotNull(row.Place));
        Assert.Equal(
            Rows(State(Puts, ValueBytes)).Select((row, i) => i >= 15 && row.TryGetValue(out var value) ? value.ToArray() : null),
            Rows(state).Select(row => ValueCache.TryGet(row, out var value) ? value.ToArray() : null));
        Assert.Equal(2, _disk.List(Directory).Count);
        Assert.Equal(hash, ValueReader.Hash(state));
    }

    [Fact]
    public async Task The_rows_of_the_snapshot_at_the_start_are_not_searched()
    {
        var state = State(Puts, ValueBytes);
        _mover = _newMover(Rows(state).ElementAt(9).ModRevision);

        state = await ConsiderAsync(state, 2_000);

        Assert.Equal(Enumerable.Range(0, Puts).Select(i => i >= 10), Rows(state).Select(row => row.Place is not null));
    }

    [Theory]
    [InlineData(ValueBytes - 1, 2_000)]
    [InlineData(ValueBytes, 999)]
    public async Task Small_values_and_few_changes_move_nothing(int valueBytes, int appliedBytes)
    {
        var state = State(Puts, valueBytes);

        state = await ConsiderAsync(state, appliedBytes);

        Assert.All(Rows(state), row => Assert.Null(row.Place));
        Assert.Empty(_disk.Paths());
    }

    [Theory]
    [InlineData(FullFor.Create)]
    [InlineData(FullFor.Write)]
    public async Task While_the_disk_is_full_values_stay_in_memory(FullFor what)
    {
        var state = State(Puts, ValueBytes);
        _disk.Full = what;
        state = await ConsiderAsync(state, 2_000);
        Assert.All(Rows(state), row => Assert.Null(row.Place));

        _disk.Full = FullFor.Nothing;
        state = await ConsiderAsync(state, 1_000);
        Assert.All(Rows(state), row => Assert.Null(row.Place));
        Assert.True(_mover.IsBehind);
        _clock.Advance(TimeSpan.FromSeconds(10));
        _mover.Consider(() => state);
        state = await ApplyAsync(state);

        Assert.False(_mover.IsBehind);
        Assert.Equal(Puts, Rows(state).Count(row => row.Place is not null));
    }

    [Theory]
    [InlineData(FullFor.Create)]
    [InlineData(FullFor.Write)]
    public async Task A_snapshot_with_values_in_files_and_in_itself_loads_on_a_full_disk(FullFor what)
    {
        _mover = _newMover(Rows(State(Puts, ValueBytes)).ElementAt(4).ModRevision);
        var state = await ConsiderAsync(State(Puts, ValueBytes), 2_000);
        var values = new ValueDirectory(_disk, Directory, new ValueOptions { LargeBytes = ValueBytes });
        var saved = new SnapshotStore(_disk, SnapDirectory, ClusterId, values).Save(state);
        _disk.Full = what;

        var loaded = SnapshotStore.Load(_disk, saved.Path, saved.Term, saved.Index, ClusterId, values);

        Assert.Equal(ValueReader.Hash(state), ValueReader.Hash(loaded.State));
        Assert.Equal(15, Rows(loaded.State).Count(row => row.Place is not null));
        Assert.False(loaded.AreValuesInFiles);
    }

    [Fact]
    public async Task After_a_failed_sync_no_snapshot_refers_to_the_file_and_the_node_stops()
    {
        var state = await ConsiderAsync(State(Puts, ValueBytes), 2_000);
        var values = new ValueDirectory(_disk, Directory);
        using var log = WalFixture.Create(_disk);
        var faults = new List<Exception>();
        var keeper = new SnapshotKeeper(
            TestNode.Context() with { OnFault = faults.Add }, new SnapshotStore(_disk, SnapDirectory, ClusterId, values),
            new LogWriter(log, new Mailbox(), send: null!, new NodeMetrics()), lastIndex: 0, lastBytes: 0);
        _disk.FailNextSync = true;
        Assert.Throws<ValuesNotDurableException>(_mover.OpenFile!.Sync);

        // The disk reports the error only once.
        keeper.Request();
        keeper.OnApplied(new AppliedBatch(state, state, [], []), bytes: 0);
        await keeper.FinishAsync();

        Assert.IsType<ValuesNotDurableException>(Assert.Single(faults));
        Assert.Empty(_disk.List(SnapDirectory));
    }

    [Fact]
    public void A_sync_that_fails_while_values_are_written_is_not_treated_as_a_full_disk()
    {
        var writer = new ValueDirectory(_disk, Directory).NewWriter();
        writer.TryAdd(new byte[2 << 20]);
        _disk.FailNextSync = true;

        Assert.Throws<ValuesNotDurableException>(writer.Flush);
    }

    [Fact]
    public async Task After_a_received_snapshot_its_values_move_too()
    {
        await ConsiderAsync(State(Puts, ValueBytes), 2_000);
        var received = State(Puts, ValueBytes);

        _mover.OnApplied(new AppliedBatch(received, received, [], []));
        received = await ApplyAsync(received);

        Assert.Equal(Puts, Rows(received).Count(row => row.Place is not null));
    }

    [Fact]
    public async Task The_files_of_the_previous_run_are_deleted()
    {
        await ConsiderAsync(State(Puts, ValueBytes), 2_000);
        var values = new ValueDirectory(_disk, Directory);

        values.DeleteUnused(() => State(0));

        Assert.Empty(_disk.List(Directory));
    }

    private static IEnumerable<Row> Rows(StoreState state) => state.RowsAfter(null);

    private Task<StoreState> ConsiderAsync(StoreState state, int appliedBytes)
    {
        _mover.OnApplied(new AppliedBatch(state, state, [new Entry(1, 1, EntryKind.Normal, new byte[appliedBytes])], []));
        return ApplyAsync(state);
    }

    private async Task<StoreState> ApplyAsync(StoreState state)
    {
        await _mover.FinishAsync();
        return _copies.Apply(state);
    }
}
