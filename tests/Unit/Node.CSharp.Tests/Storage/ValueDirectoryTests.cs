using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Core.Raft;
using Kv.Node.Storage.Snapshots;
using Kv.Node.Storage.Values;
using Kv.Node.Tests.Leases;
using Xunit;
using static Kv.Node.Tests.Storage.Snapshots.SnapshotFixture;

namespace Kv.Node.Tests.Storage;

/// <summary>Tests the lifetimes and the numbers of value files.</summary>
public sealed class ValueDirectoryTests
{
    private const string Directory = "/data/values";
    private const int ValueBytes = 100;

    private readonly FaultDisk _disk = new();
    private readonly ManualClock _clock = new();
    private readonly ValueDirectory _values;

    /// <summary>Has three values in file 1, and one in memory.</summary>
    private readonly StoreState _state;

    public ValueDirectoryTests()
    {
        _values = Open();
        _state = Move(State(4, ValueBytes), rows: 3);
    }

    [Fact]
    public void Live_bytes_follow_moves_snapshots_and_compactions()
    {
        var state = Move(_state, rows: 1);
        Assert.Equal([(1, 200), (2, 100)], LiveBytes(state));

        NewStore().Save(state);
        Assert.Equal([(1, 200), (2, 100), (3, 100)], LiveBytes(SnapshotStore.LoadEarly(_disk, SnapDirectory, Open())!.State));

        state = Apply(state, Command.NewDeleteRange(new DeleteRequest(new byte[1], new byte[1])));
        state = Apply(state, Command.NewCompact(state.Revision));
        Assert.Empty(LiveBytes(StoreMachine.CompactSlice(state, rowsMax: 100)));

        static (long, long)[] LiveBytes(StoreState state) => [.. state.FileNumbers.Select(file => (file, state.LiveBytesIn(file)))];
    }

    [Fact]
    public void A_file_stays_while_the_state_or_a_snapshot_refers_to_it()
    {
        Assert.Equal([1], FilesLeft(_state));
        var store = NewStore();
        store.Save(_state);
        store.Save(State(5));
        Assert.Equal([1], FilesLeft(State(5)));

        store.Prune(keep: 1);

        Assert.Empty(FilesLeft(State(5)));
        Assert.Null(store.TryHold(_state));
    }

    [Fact]
    public void A_new_file_stays_until_it_is_settled()
    {
        var file = _values.CreateFile();
        Assert.Equal([1, 2], FilesLeft(_state));

        _values.Settle([file]);

        Assert.Equal([1], FilesLeft(_state));
    }

    [Fact]
    public void A_pin_keeps_neither_newer_files_nor_those_that_were_retired_before()
    {
        var pin = _values.Pin();
        Move(_state, rows: 3);
        Assert.Equal([1], FilesLeft(State(0)));
        Assert.Equal(ValuePins.Grace, _values.OldestPinAge);

        using var later = _values.Pin();
        pin.Dispose();

        Assert.Empty(FilesLeft(State(0)));
    }

    [Fact]
    public void A_full_disk_overrides_pins_but_not_holds()
    {
        using var pin = _values.Pin();
        var held = _values.TryHold([1])!;
        Assert.Equal([1], FilesLeft(State(0), ignoresPins: true));

        _values.Release(held);

        Assert.Empty(FilesLeft(State(0), ignoresPins: true));
        Assert.Null(_values.TryLoad(_state.RowsAfter(null).First()));
        Assert.Equal(0, _values.DamagedCount);
    }

    [Fact]
    public void The_number_of_a_deleted_file_is_not_reused()
    {
        Assert.Empty(FilesLeft(State(0)));
        _values.SaveList();

        Assert.Equal(2, Open().CreateFile().Number);
    }

    [Fact]
    public void Without_a_list_the_snapshots_protect_the_numbers_of_missing_files()
    {
        // The first row of this snapshot needs a new file, before any row names the missing one.
        NewStore().Save(StoreMachine.MoveValues(_state, [State(1, ValueBytes).RowsAfter(null).Single()]));
        _disk.Delete(_values.Files[0].Path);
        _disk.Delete(_values.ListPath);
        var values = Open();

        SnapshotStore.LoadEarly(_disk, SnapDirectory, values);

        Assert.Equal([(1, true), (2, false)], values.Files.Select(file => (file.Number, file.IsIncomplete)));
    }

    [Fact]
    public void Damage_is_still_known_after_a_restart()
    {
        _disk.Flip(_values.Files[0].Path, offset: 0, mask: 1);
        Assert.Null(_values.TryLoad(_state.RowsAfter(null).First()));
        _values.SaveList();

        Assert.True(Open().Files.Single().IsDamaged);
    }

    [Fact]
    public void A_file_that_disappears_while_it_is_open_needs_repair()
    {
        Assert.Empty(_values.FindShrunk());

        _disk.Delete(_values.Files[0].Path);

        Assert.True(Assert.Single(_values.FindShrunk()).NeedsRepair);
    }

    [Fact]
    public void A_damaged_list_is_detected_and_rebuilt()
    {
        for (var offset = 0; offset < 4 * sizeof(long); offset++)
        {
            _disk.Flip(_values.ListPath, offset, mask: 1);
            var values = Open();
            Assert.True(values.IsListDamaged);

            values.SaveList();

            Assert.Equal([(1, false)], ValueList.Read(_disk, values.ListPath)!.Files);
        }
    }

    [Theory]
    [InlineData(CompareResult.Equal, 1, 0)]
    [InlineData(CompareResult.Equal, 2, 1)]
    [InlineData(CompareResult.Greater, 1, 1)]
    public void Salvage_decides_a_comparison_with_a_lost_value_and_reports_a_guess(CompareResult result, int wrongBytes, int guesses)
    {
        var row = _state.RowsAfter(null).First();
        var guard = new Compare(result, CompareTarget.Value, row.Key, default, 0, result == CompareResult.Equal ? ValueReader.Read(row) : default);
        var swap = Command.NewTxn(new TxnRequest([guard], [Operation.NewPut(new PutRequest(row.Key, "new"u8.ToArray(), 0))], []));
        for (var offset = 0; offset < wrongBytes; offset++)
        {
            _disk.Flip(_values.Files[0].Path, offset, mask: 1);
        }

        var salvaged = new SalvagedValues(_disk, _values);
        var state = salvaged.Apply(_state, [EntryAfter(_state, swap)]);

        Assert.Equal("new"u8, ValueReader.Read(state.Get(row.Key, 0)).Span);
        Assert.Equal((guesses, 1, 0), (salvaged.Guesses.Count, salvaged.LostCount, salvaged.LostKeys.Count));
    }

    private static Entry EntryAfter(StoreState state, Command command) =>
        new(state.AppliedIndex + 1, state.AppliedTerm, EntryKind.Normal, CommandCodec.Encode(0, command, Caller.Node));

    private static StoreState Apply(StoreState state, Command command) => StoreMachine.Apply(state, [EntryAfter(state, command)], []);

    private ValueDirectory Open() => new(_disk, Directory, new ValueOptions { LargeBytes = ValueBytes }, _clock);

    private SnapshotStore NewStore() => new(_disk, SnapDirectory, ClusterId, _values);

    /// <summary>Moves the first rows to a new file.</summary>
    private StoreState Move(StoreState state, int rows)
    {
        var writer = _values.NewWriter();
        Row[] moved = [.. state.RowsAfter(null).Take(rows).Select(row => row.MovedTo(writer.TryAdd(ValueReader.Read(row).Span)))];
        writer.Flush();
        _values.Settle(writer.TakeAll());
        return StoreMachine.MoveValues(state, moved);
    }

    private int[] FilesLeft(StoreState latest, bool ignoresPins = false)
    {
        _values.DeleteUnused(() => latest, ignoresPins);
        _clock.Advance(ValuePins.Grace);
        _values.DeleteUnused(() => latest, ignoresPins);
        return [.. _disk.List(Directory).Select(name => Convert.ToInt32(name[..16], 16))];
    }
}
