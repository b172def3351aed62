using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Core.Raft;
using Kv.Node.Doubles;
using Kv.Node.Engine.Startup;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Values;
using Kv.Node.Tests.Storage.Snapshots;
using Microsoft.FSharp.Core;
using Xunit;

namespace Kv.Node.Tests.Engine;

/// <summary>Tests how a start applies the beginning of a long log.</summary>
public sealed class EarlyReplayTests
{
    private const int ValueBytes = 2_000;

    /// <summary>Each put is a piece of its own, and three are left for Raft.</summary>
    private static readonly ValueOptions Small = new() { StepBytes = ValueBytes, ReplayBytes = 4 * ValueBytes };

    private readonly Entry[] _puts = SnapshotFixture.Puts(10, ValueBytes);
    private readonly StoreState _empty = StoreState.Create(1, []);
    private readonly FaultDisk _valuesDisk = new();
    private readonly CapturingLogger _logger = new();
    private readonly ValueDirectory _values;

    public EarlyReplayTests() => _values = new ValueDirectory(_valuesDisk, "values", Small);

    [Theory]
    [InlineData(10, 7)]
    [InlineData(5, 5)]
    public void Committed_entries_before_the_end_of_the_log_are_applied_with_their_values_in_files(int committed, int applied)
    {
        var log = Recover(_puts, committed);

        var state = Apply(_empty, log, EarlyReplay.EndOf(log, Small));

        Assert.Equal(ValueReader.Hash(StoreMachine.Apply(_empty, _puts[..applied], [])), ValueReader.Hash(state));
        Assert.Equal(applied * ValueBytes, _values.Bytes);
        Assert.Empty(_logger.Messages);
    }

    [Fact]
    public void A_full_disk_leaves_the_rest_to_the_engine()
    {
        var log = Recover(_puts, committed: 10);
        var before = Apply(_empty, log, end: 2);
        _valuesDisk.Full = FullFor.Write;

        Assert.Same(before, Apply(before, log, end: 7));
        Assert.StartsWith("loading the last 8 entries of the log into memory at once: cannot ", Assert.Single(_logger.Messages), StringComparison.Ordinal);
    }

    [Fact]
    public void A_comparison_with_a_damaged_value_leaves_the_rest_to_the_engine()
    {
        var first = StoreMachine.Apply(_empty, _puts[..1], []).RowsAfter(StateRows.EndOf(_empty.Revision)).Single();
        var compare = new Compare(CompareResult.Equal, CompareTarget.Value, first.Key, default, 0, ValueReader.Read(first));
        _puts[4] = new Entry(5, 1, EntryKind.Normal, CommandCodec.Encode(0, Command.NewTxn(new TxnRequest([compare], [], []))));
        var log = Recover(_puts, committed: 10);
        var before = Apply(_empty, log, end: 2);
        _valuesDisk.Flip(_values.Files.Single().Path, offset: 0, mask: 1);

        Assert.Equal(4UL, Apply(before, log, end: 7).AppliedIndex);
        Assert.StartsWith(
            "loading the last 6 entries of the log into memory at once: the value written at revision 2 is damaged",
            Assert.Single(_logger.Messages),
            StringComparison.Ordinal);
    }

    private static RecoveredLog Recover(Entry[] entries, int committed)
    {
        var disk = new MemoryDisk();
        var options = new WalOptions { SegmentBytes = 1 << 20 };
        using (var written = WriteAheadLog.Create(disk, "wal", new WalIdentity(1, 7), options))
        {
            written.Append(new PersistBatch(0, FSharpValueOption<HardState>.NewValueSome(new(1, 0, (ulong)committed)), entries, null, true, []));
            written.Flush(true);
        }

        var recovered = WriteAheadLog.Recover(disk, "wal", out var log, options);
        log.Dispose();
        return recovered;
    }

    private StoreState Apply(StoreState state, RecoveredLog log, ulong end) =>
        EarlyReplay.Apply(state, log, end, _values, _logger, CancellationToken.None);
}
