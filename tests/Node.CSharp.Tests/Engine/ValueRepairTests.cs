using Kv.Core.Apply;
using Kv.Node.Doubles;
using Kv.Node.Engine;
using Kv.Node.Storage.Values;
using Xunit;
using static Kv.Node.Tests.Storage.Snapshots.SnapshotFixture;

namespace Kv.Node.Tests.Engine;

/// <summary>Tests the weekly check of the values on disk.</summary>
public sealed class ValueRepairTests
{
    private const int Values = 10;
    private const int ValueBytes = 2_000;

    private readonly CapturingLogger _logger = new();
    private readonly ValueRepair _repair;

    public ValueRepairTests() => _repair = new ValueRepair(TestNode.Context() with { Logger = _logger }, store: null!, calls: null!);

    [Fact]
    public async Task Each_round_finds_a_damaged_value_that_nobody_reads()
    {
        var disk = new FaultDisk();
        var writer = new ValueDirectory(disk, "values").NewWriter();
        var state = State(Values, ValueBytes);
        var moved = state.RowsAfter(null).Select(row => row.MovedTo(writer.TryAdd(row.Value.Span))).ToList();
        writer.Flush();
        state = StoreMachine.MoveValues(state, moved);
        disk.Flip(disk.Paths().Single(), moved[^1].Place.Offset, mask: 1);

        // In a small store, each call checks one row. A round ends with a call that finds none.
        for (var i = 0; i < 2 * (Values + 1); i++)
        {
            _repair.CheckNext(state);
            await _repair.FinishAsync();
        }

        Assert.Equal(2, _logger.Messages.Count(message => message.Contains($"revision {state.Revision}", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_store_without_files_is_not_searched()
    {
        _repair.CheckNext(State(Values, ValueBytes));

        Assert.Same(Task.CompletedTask, _repair.FinishAsync());
    }
}
