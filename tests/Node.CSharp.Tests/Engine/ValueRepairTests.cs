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
    private readonly List<Exception> _faults = [];
    private readonly ValueRepair _repair;

    public ValueRepairTests() => _repair = Repair(CancellationToken.None);

    [Fact]
    public async Task Each_round_finds_a_damaged_value_that_nobody_reads()
    {
        var state = StateWithDamage(_ => null);

        await CheckAllAsync(_repair, state);
        await CheckAllAsync(_repair, state);

        Assert.Equal(2, _logger.Messages.Count(message => message.Contains($"revision {state.Revision}", StringComparison.Ordinal)));
        Assert.Empty(_faults);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public async Task A_cancelled_repair_is_a_fault_unless_the_node_is_stopping(bool isStopping, int faults)
    {
        await CheckAllAsync(Repair(new CancellationToken(isStopping)), StateWithDamage(_ => throw new OperationCanceledException()));

        Assert.Equal(faults, _faults.Count);
    }

    [Fact]
    public void A_store_without_files_is_not_searched()
    {
        _repair.CheckNext(State(Values, ValueBytes));

        Assert.Same(Task.CompletedTask, _repair.FinishAsync());
    }

    /// <summary>Returns a state whose last value is damaged.</summary>
    private static StoreState StateWithDamage(Func<DamagedValue, byte[]?> findElsewhere)
    {
        var disk = new FaultDisk();
        var writer = new ValueDirectory(disk, "values") { FindElsewhere = findElsewhere }.NewWriter();
        var state = State(Values, ValueBytes);
        var moved = state.RowsAfter(null).Select(row => row.MovedTo(writer.TryAdd(row.Value.Span))).ToList();
        writer.Flush();
        disk.Flip(disk.Paths().Single(), moved[^1].Place.Offset, mask: 1);
        return StoreMachine.MoveValues(state, moved);
    }

    /// <summary>In a small store, each call checks one row. A round ends with a call that finds none.</summary>
    private static async Task CheckAllAsync(ValueRepair repair, StoreState state)
    {
        for (var i = 0; i <= Values; i++)
        {
            repair.CheckNext(state);
            await repair.FinishAsync();
        }
    }

    private ValueRepair Repair(CancellationToken stopping) =>
        new(TestNode.Context() with { Logger = _logger, OnFault = _faults.Add, Stopping = stopping }, store: null!, calls: null!);
}
