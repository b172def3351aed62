using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Snapshots;
using Kv.Node.Engine.Values;
using Kv.Node.Platform;
using Kv.Node.Storage.Log;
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
    private StoreState _state = State(UsedBytes.Sum() / ValueBytes, ValueBytes);
    private int _collections;

    public ValueCleanerTests()
    {
        var node = TestNode.Context() with { Host = HostServices.OfProcess with { Clock = _clock, CollectGarbage = () => _collections++ } };
        _values = new ValueDirectory(_disk, "/values", new ValueOptions { LargeBytes = ValueBytes, FileBytes = FileBytes, FreshBytes = 0, WasteBytes = 1 });
        _copies = new ValueCopies(node);
        _snapshots = new SnapshotKeeper(node, Store(new FaultDisk()), new LogWriter(_log, new Mailbox(), send: null!, new NodeMetrics()), 0, 0);
        _mover = new ValueMover(node, _values, _copies, movedUpTo: 0);
        _cleaner = new ValueCleaner(node, _values, _copies, _mover, _snapshots, () => _state, Write);
        foreach (var bytes in UsedBytes)
        {
            var writer = _values.NewWriter();
            writer.TryAdd(new byte[FileBytes - bytes]);
            _copies.TryCopy(_state.RowsAfter(null).Where(row => row.Place is null).Take(bytes / ValueBytes), writer);
            _state = _copies.Apply(_state);
        }

        // Otherwise the unused space would depend on when the garbage collector runs.
        _values.Keep("snapshot", _state.RowsAfter(null).Select(row => row.Place.File));
    }

    public void Dispose() => _log.Dispose();

    [Theory]
    [InlineData(0, 0, false, "1 2 4")]
    [InlineData(20_000, 200_000, false, "1 2 4")]
    [InlineData(19_999, 200_000, false, "1 2 3 4")]
    [InlineData(20_000, 200_000, true, "1 2 3 4 5")]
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
    public async Task A_damaged_file_comes_first_and_does_not_fill_the_disk_either(long free, string emptied)
    {
        _disk.Space = new DiskSpace(free, 200_000);
        ((ValueFile)_state.RowsAfter(null).Last().Place.File).IsDamaged = true;

        Assert.Equal(emptied, await CheckAsync());
    }

    [Fact]
    public async Task A_nearly_full_disk_is_cleaned_when_little_more_is_unused()
    {
        Assert.Equal("1 2 4", await CheckAsync());
        await SettleAsync();
        _values.OnWritten(ValueBytes);
        Assert.Equal("1 2 4", await CheckAsync());

        _disk.Space = new DiskSpace(19_000, 200_000);

        Assert.Equal("1 2 3 4", await CheckAsync());
    }

    [Fact]
    public async Task The_remaining_files_follow_when_there_is_room_for_them_and_a_snapshot()
    {
        _disk.Space = new DiskSpace(1_200, 200_000);
        _cleaner.Defragment();
        await CheckAsync();
        _disk.Space = new DiskSpace(3_500, 200_000);
        Assert.Equal("2 4", await SettleAsync());

        _disk.Space = new DiskSpace(3_500 + _snapshots.FileBytes, 200_000);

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
    [InlineData("damage")]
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
        var (hash, before) = (ValueReader.Hash(state), values.Bytes);
        var cleaner = new ValueCleaner(TestNode.Context(clock: _clock), values, copies, _mover, _snapshots, Latest, write: null!);

        cleaner.Check();
        for (var copied = 3; copied < (reason == "nothing" ? Puts : 4); copied += 3)
        {
            Assert.True(SpinWait.SpinUntil(() => _clock.HasTimers, TimeSpan.FromMinutes(2)));
            Assert.Equal(copied * ValueBytes, values.Bytes - before);
            values.HasDamage = reason == "damage";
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

        await cleaner.FinishAsync();
        Assert.All(Latest().RowsAfter(null), row => Assert.NotSame(writer.File, row.Place!.File));
        Assert.Equal(hash, ValueReader.Hash(state));

        StoreState Latest() => state = copies.Apply(state);
    }

    /// <summary>A slow reader may keep a file through the first collection.</summary>
    [Fact]
    public async Task After_files_were_released_collections_follow_at_doubling_intervals()
    {
        await CheckAsync();
        var calls = new List<int>();
        for (var i = 0; i < 40; i++)
        {
            var before = _collections;
            _cleaner.Release();
            await _snapshots.FinishAsync();
            calls.AddRange(Enumerable.Repeat(i, _collections - before));
        }

        Assert.Equal([0, 2, 4, 8, 16, 32], calls.Select(call => call - calls[0]));
    }

    /// <summary>Returns the files that the state does not refer to anymore.</summary>
    private async Task<string> CheckAsync()
    {
        await _cleaner.FinishAsync();
        _cleaner.Check();
        await _cleaner.FinishAsync();
        var applied = _copies.WhenAppliedAsync();
        while (!applied.IsCompleted)
        {
            _state = _copies.Apply(_state);
        }

        return string.Join(' ', Enumerable.Range(1, UsedBytes.Length).Except(_state.RowsAfter(null).Select(row => (int)row.Place.File.Number)));
    }

    /// <summary>Leaves time for several rounds, and checks that the cleaner has stopped taking snapshots by then.</summary>
    private async Task<string> SettleAsync()
    {
        var indexes = new List<ulong>();
        for (var i = 0; i < 20; i++)
        {
            _clock.Advance(_values.Options.ReleaseInterval);
            _cleaner.Release();
            await _snapshots.FinishAsync();
            await CheckAsync();
            indexes.Add(_state.AppliedIndex);
        }

        Assert.Single(indexes.TakeLast(5).Distinct());
        return await CheckAsync();
    }

    private void Write()
    {
        var before = _state;
        _state = StoreMachine.Apply(before, [new Entry(before.AppliedIndex + 1, 1, EntryKind.Normal, Array.Empty<byte>())], []);
        _snapshots.OnApplied(new AppliedBatch(before, _state, [], []), bytes: 0);
    }
}
