using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Snapshots;
using Kv.Node.Engine.Values;
using Kv.Node.Platform;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Snapshots;
using Kv.Node.Storage.Values;
using Kv.Node.Tests.Leases;
using Kv.Node.Tests.Storage.Log;
using Xunit;
using static Kv.Node.Tests.Storage.Snapshots.SnapshotFixture;

namespace Kv.Node.Tests.Engine;

/// <summary>Tests which files are emptied, and how fast.</summary>
public sealed class ValueCleanerTests : IDisposable
{
    private const int ValueBytes = 100;
    private const int FileBytes = 2_000;

    /// <summary>The bytes that are in use in the files 1 to 6.</summary>
    private static readonly int[] UsedBytes = [800, 200, 1_400, 400, 1_700, 1_900];

    private readonly FaultDisk _disk = new();
    private readonly ManualClock _clock = new();
    private readonly WriteAheadLog _log = WalFixture.Create(new FaultDisk());
    private readonly ValueDirectory _values;
    private readonly ValueCopies _copies;
    private readonly SnapshotKeeper _snapshots;
    private readonly ValueMover _mover;
    private readonly ValueCleaner _cleaner;
    private readonly DiskReserve _reserve;
    private readonly SpaceReclaimer _reclaimer;
    private readonly FileRepair _repair;
    private StoreState _state = State(UsedBytes.Sum() / ValueBytes, ValueBytes);
    private long _snapshotBytes;

    public ValueCleanerTests()
    {
        var node = TestNode.Context(clock: _clock);
        _values = new(_disk, "/values", new() { LargeBytes = ValueBytes, FileBytes = FileBytes, FreshBytes = 0, WasteBytes = 1 }, _clock);
        _copies = new ValueCopies(node);
        var store = new SnapshotStore(_disk, SnapDirectory, ClusterId, _values);
        _snapshots = new SnapshotKeeper(node, store, new LogWriter(_log, new Mailbox(), send: null!, new NodeMetrics()), 0, 0);
        _mover = new ValueMover(node, _values, _copies, movedUpTo: 0);
        _reserve = new DiskReserve(node, () => _disk.Space, logged: () => 0);
        _reclaimer = new SpaceReclaimer(node, _values, _snapshots, _reserve, () => _state, Write);
        _cleaner = new ValueCleaner(node, _values, _copies, _mover, _reclaimer, _reserve, () => _state);
        _repair = new FileRepair(node, _values, _copies, _reserve, () => _state, _ => Task.FromResult<byte[]?>(null));
        foreach (var bytes in UsedBytes)
        {
            var writer = _values.NewWriter();
            writer.TryAdd(new byte[FileBytes - bytes]);
            _copies.TryCopy(_state.RowsAfter(null).Where(row => row.Place is null).Take(bytes / ValueBytes), writer);
            _state = _copies.Apply(_state);
            _values.Settle(writer.TakeAll());
        }

        store.Save(_state);
    }

    public void Dispose() => _log.Dispose();

    [Theory]
    [InlineData(0, 0, false, "1 2 4")]
    [InlineData(20_000, 200_000, false, "1 2 4")]
    [InlineData(19_999, 200_000, false, "1 2 3 4")]
    [InlineData(20_000, 200_000, true, "1 2 3 4 5 6")]
    [InlineData(1_200, 200_000, true, "2 4")]
    [InlineData(1_199, 200_000, true, "2")]
    [InlineData(0, 200_000, true, "")]
    public async Task The_emptiest_files_are_copied_to_half_of_the_free_space(long free, long size, bool defragments, string emptied)
    {
        _disk.Space = new DiskSpace(free, size);
        if (defragments)
        {
            _cleaner.Defragment();
        }

        Assert.Equal(emptied, await CheckAsync());
    }

    [Theory]
    [InlineData(3_800, "6")]
    [InlineData(3_799, "")]
    public async Task A_repair_does_not_fill_the_disk_either(long free, string emptied)
    {
        _disk.Space = new DiskSpace(free, 200_000);
        ((ValueFile)_state.RowsAfter(null).Last().Place.File).IsDamaged = true;

        Assert.Equal(emptied, await RunAsync(_repair.Check, _repair.FinishAsync));
    }

    [Fact]
    public async Task A_repair_is_complete_when_no_snapshot_refers_to_the_damaged_file()
    {
        _values.Files[5].IsDamaged = true;
        Assert.Equal(UsedBytes[5], _repair.PendingBytes);

        await RunAsync(_repair.Check, _repair.FinishAsync);
        Assert.Equal((0, false), (_repair.PendingBytes, _repair.IsComplete));

        await SettleAsync();
        Assert.True(_repair.IsComplete);
    }

    [Fact]
    public async Task Emptied_files_are_deleted_within_30_seconds_without_writes_of_clients()
    {
        Assert.Equal("1 2 4", await SettleAsync());

        Assert.Equal([3, 5, 6, 7], _values.Files.Select(file => file.Number));
        Assert.Equal(4, _disk.List("/values").Count);
    }

    [Theory]
    [InlineData(1_024, 138)]
    [InlineData(490, 80)]
    [InlineData(70, 20)]
    public void Below_the_reserve_writes_first_wait_and_then_fail(long diskMebibytes, long reserve)
    {
        (bool, bool) At(long freeMebibytes)
        {
            _disk.Space = new DiskSpace(freeMebibytes << 20, diskMebibytes << 20);
            _clock.Advance(TimeSpan.FromSeconds(4));
            _reserve.Check(snapshotBytes: 10 << 20, isSaving: false);
            return (_reserve.IsShort, _reserve.IsFull);
        }

        Assert.Equal([(false, false), (true, false), (true, true), (false, false)], [At(reserve), At(reserve - 1), At(reserve - 1), At(reserve)]);
    }

    [Fact]
    public async Task The_remaining_files_follow_when_there_is_room_for_them_and_a_snapshot()
    {
        _disk.Space = new DiskSpace(1_200, 200_000);
        _cleaner.Defragment();
        await CheckAsync();
        (_disk.Space, _snapshotBytes) = (new DiskSpace(3_500, 200_000), 2_000);
        Assert.Equal("2 4", await SettleAsync());

        _disk.Space = new DiskSpace(3_500 + _snapshotBytes, 200_000);

        Assert.Equal("1 2 3 4 5", await SettleAsync());
    }

    [Fact]
    public async Task Cleaning_continues_after_the_disk_was_full()
    {
        _disk.Full = FullFor.Create;
        Assert.Equal("", await CheckAsync());

        _disk.Full = FullFor.Nothing;

        Assert.Equal("1 2 4", await SettleAsync());
    }

    [Theory]
    [InlineData("nothing")]
    [InlineData("defrag")]
    [InlineData("space")]
    [InlineData("writes")]
    public async Task Cleaning_pauses_after_each_slice_until_it_has_a_reason_to_hurry(string reason)
    {
        const int Puts = 20;
        var values = new ValueDirectory(new FaultDisk(), "/values", new ValueOptions { LargeBytes = ValueBytes, WasteBytes = 1, CleanBytes = 3 * ValueBytes });
        var (state, writer) = (State(Puts, ValueBytes), values.NewWriter());
        writer.TryAdd(new byte[2 * Puts * ValueBytes]);
        var copies = new ValueCopies(TestNode.Context());
        copies.TryCopy(state.RowsAfter(null), writer);
        state = copies.Apply(state);
        values.Settle([writer.File!]);
        var (hash, before) = (ValueReader.Hash(state), values.Bytes);
        var cleaner = new ValueCleaner(TestNode.Context(clock: _clock), values, copies, _mover, _reclaimer, _reserve, () => state);

        cleaner.Check();
        for (var copied = 3; copied < (reason == "nothing" ? Puts : 4); copied += 3)
        {
            Assert.True(SpinWait.SpinUntil(() => _clock.HasTimers, TimeSpan.FromMinutes(2)));
            Assert.Equal(copied * ValueBytes, values.Bytes - before);
            _disk.Space = reason == "space" ? new DiskSpace(19_000, 200_000) : default;
            _reserve.Check(snapshotBytes: 0, isSaving: false);
            if (reason == "defrag")
            {
                cleaner.Defragment();
            }
            else if (reason == "writes")
            {
                _mover.OnApplied(new AppliedBatch(state, State(Puts, ValueBytes), [], []));
                await _mover.FinishAsync();
            }

            _clock.Advance(TimeSpan.FromMilliseconds(4));
        }

        await Eventually.Holds(
            () =>
            {
                state = copies.Apply(state);
                return cleaner.FinishAsync().IsCompleted;
            },
            "the end of the round");
        Assert.All(state.RowsAfter(null), row => Assert.NotSame(writer.File, row.Place!.File));
        Assert.Equal(hash, ValueReader.Hash(state));
    }

    private Task<string> CheckAsync() => RunAsync(_cleaner.Check, _cleaner.FinishAsync);

    /// <summary>Returns the files that the state does not refer to anymore.</summary>
    private async Task<string> RunAsync(Action start, Func<Task> finish)
    {
        _reserve.Check(_snapshotBytes, isSaving: false);
        start();
        while (!finish().IsCompleted)
        {
            _state = _copies.Apply(_state);
            await Task.Yield();
        }

        await finish();
        return string.Join(' ', Enumerable.Range(1, UsedBytes.Length).Except(_state.RowsAfter(null).Select(row => (int)row.Place.File.Number)));
    }

    /// <summary>Lets 30 seconds pass, and checks that the snapshots have stopped by then.</summary>
    private async Task<string> SettleAsync()
    {
        var indexes = new List<ulong>();
        for (var i = 0; i < 30; i++)
        {
            _clock.Advance(TimeSpan.FromSeconds(1));
            _reclaimer.Check();
            await _reclaimer.FinishAsync();
            await _snapshots.FinishAsync();
            await CheckAsync();
            indexes.Add(_state.AppliedIndex);
        }

        Assert.Single(indexes.TakeLast(10).Distinct());
        return await CheckAsync();
    }

    private void Write()
    {
        var before = _state;
        _state = StoreMachine.Apply(before, [new Entry(before.AppliedIndex + 1, 1, EntryKind.Normal, Array.Empty<byte>())], []);
        _snapshots.OnApplied(new AppliedBatch(before, _state, [], []), bytes: 0);
    }
}
