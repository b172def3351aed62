using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Doubles;
using Kv.Node.Engine.Values;
using Kv.Node.Platform;
using Kv.Node.Storage.Values;
using Xunit;
using static Kv.Node.Tests.Storage.Snapshots.SnapshotFixture;

namespace Kv.Node.Tests.Engine;

/// <summary>Tests the weekly check of the values on disk.</summary>
public sealed class ValueScrubberTests
{
    private const int Values = 10;
    private const int ValueBytes = 2_000;
    private const string Position = "/data/scrub";

    private readonly CapturingLogger _logger = new();
    private readonly List<Exception> _faults = [];
    private readonly FaultDisk _disk = new();
    private readonly StubValueSource _source = new();

    private int Findings => _logger.Messages.Count(message => message.Contains($"revision {Values + 1}", StringComparison.Ordinal));

    [Theory]
    [InlineData(FullFor.Nothing)]
    [InlineData(FullFor.Create)]
    [InlineData(FullFor.Write)]
    public async Task Each_round_finds_a_damaged_value_that_nobody_reads(FullFor full)
    {
        _disk.Full = full;

        await CheckAsync(Scrubber(), StateWithDamage(), calls: 2 * (Values + 1));

        Assert.Equal(2, Findings);
        Assert.Empty(_faults);
    }

    [Fact]
    public async Task A_round_continues_after_restarts()
    {
        var state = StateWithDamage();

        for (var i = 0; i < 3; i++)
        {
            await CheckAsync(Scrubber(), state, calls: 4);
        }

        Assert.Equal(1, Findings);
    }

    [Fact]
    public async Task A_round_ends_although_rows_are_added_faster_than_they_are_checked()
    {
        var (scrubber, state) = (Scrubber(), StateWithDamage());

        for (var i = 0; i < 2 * (Values + 1); i++)
        {
            await CheckAsync(scrubber, state, calls: 1);
            state = StoreMachine.Apply(state, [.. Puts(2).Select(put => new Entry(state.AppliedIndex + put.Index, 1, put.Kind, put.Data))], []);
        }

        Assert.Equal(2, Findings);
    }

    [Theory]
    [InlineData(0x00, 16)]
    [InlineData(0x7F, 16)]
    [InlineData(0x80, 16)]
    [InlineData(0x01, 5)]
    public async Task A_damaged_position_does_not_stop_the_check(byte content, int length)
    {
        using (var file = _disk.Create(Position))
        {
            file.Write(Enumerable.Repeat(content, length).ToArray(), 0);
        }

        await CheckAsync(Scrubber(), StateWithDamage(), calls: Values + 2);

        Assert.InRange(Findings, 1, 2);
        Assert.Empty(_faults);
    }

    [Fact]
    public async Task An_unreadable_position_starts_a_new_round()
    {
        var state = StateWithDamage();
        await CheckAsync(Scrubber(), state, calls: 5);
        _disk.OnRead = _ => throw new DiskFailureException("read", Position, new IOException("Input/output error"));

        await CheckAsync(Scrubber(), state, calls: Values);

        Assert.Equal(1, Findings);
        Assert.Empty(_faults);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public async Task A_cancelled_repair_is_a_fault_unless_the_node_is_stopping(bool isStopping, int faults)
    {
        _source.Repair = _ => throw new OperationCanceledException();

        await CheckAsync(Scrubber(isStopping), StateWithDamage(), calls: Values);

        Assert.Equal(faults, _faults.Count);
    }

    [Fact]
    public void A_store_without_files_is_not_searched()
    {
        var scrubber = Scrubber();

        scrubber.CheckNext(State(Values, ValueBytes));

        Assert.Same(Task.CompletedTask, scrubber.FinishAsync());
    }

    /// <summary>Returns a state whose last value is damaged.</summary>
    private static StoreState StateWithDamage()
    {
        var disk = new FaultDisk();
        var writer = new ValueDirectory(disk, "values").NewWriter();
        var state = State(Values, ValueBytes);
        var moved = state.RowsAfter(null).Select(row => row.MovedTo(writer.TryAdd(ValueReader.Read(row).Span))).ToList();
        writer.Flush();
        disk.Flip(writer.File!.Path, moved[^1].Place.Offset, mask: 1);
        return StoreMachine.MoveValues(state, moved);
    }

    /// <summary>In a small store, each call checks one row. A round ends with a call that finds none.</summary>
    private static async Task CheckAsync(ValueScrubber scrubber, StoreState state, int calls)
    {
        for (var i = 0; i < calls; i++)
        {
            scrubber.CheckNext(state);
            await scrubber.FinishAsync();
        }
    }

    private ValueScrubber Scrubber(bool isStopping = false) => new(
        TestNode.Context() with { Logger = _logger, OnFault = _faults.Add, Stopping = new CancellationToken(isStopping) },
        _source.Reader, _disk, Position);
}
