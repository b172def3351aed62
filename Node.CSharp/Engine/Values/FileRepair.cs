using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Snapshots;
using Kv.Node.Storage.Values;

namespace Kv.Node.Engine.Values;

/// <summary>Writes the values of missing and damaged files to new ones, without waiting for a client to read them.</summary>
/// <param name="latest">Returns the latest state.</param>
/// <param name="fetch">Returns a value from another member; null if none has it.</param>
internal sealed class FileRepair(
    NodeContext node, ValueDirectory values, ValueCopies copies, DiskReserve reserve, Func<StoreState> latest, Func<Row, Task<byte[]?>> fetch)
{
    private const long SliceBytes = 2 << 20;

    private const int ParallelFetches = 16;

    /// <summary>The pause doubles after each round without progress, because a round searches all rows.</summary>
    private static readonly TimeSpan PauseMin = TimeSpan.FromSeconds(1), PauseMax = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(10);

    private Task _running = Task.CompletedTask;

    /// <summary>The end of the last round, the bytes that it left, and the pause after it; null if nothing needed repair.</summary>
    private (long At, long Left, TimeSpan Pause)? _last;
    private long? _reportedAt;

    /// <summary>Total size of the values that are still in missing or damaged files.</summary>
    public long PendingBytes => values.Files.Where(file => file.NeedsRepair).Sum(file => latest().LiveBytesIn(file.Number));

    /// <summary>Describes the progress; null if no value is known to be missing.</summary>
    public string? Problem => PendingBytes is > 0 and var bytes ? $"{bytes} bytes of values in missing or damaged files are not repaired yet" : null;

    /// <summary>True if no value is known to be missing, even after a restart.</summary>
    public bool IsComplete => PendingBytes == 0 && !Array.Exists(values.Kept, file => file.NeedsRepair);

    /// <summary>Called several times per second.</summary>
    public void Check()
    {
        if (!_running.IsCompleted)
        {
            return;
        }

        var pending = PendingBytes;
        var isPausing = copies.IsPausing || (_last is var (at, left, pause) && pending <= left && node.Clock.GetElapsedTime(at) < pause);
        if (pending > 0 && !isPausing)
        {
            _running = node.RunInBackground(RepairAsync);
        }
        else if (pending == 0 && _last is not null)
        {
            (_last, _reportedAt) = (null, null);
            node.Logger.ValuesRepaired();
        }
    }

    /// <summary>Waits for the work in progress.</summary>
    public Task FinishAsync() => _running;

    private async Task RepairAsync()
    {
        var plan = CleaningPlan.Of(values.Files.Where(file => file.NeedsRepair), latest(), reserve.Usable);
        if (plan is { Files.Count: 0, NextFreeBytes: { } needed })
        {
            node.Logger.NoRoomToClean(reserve.MebibytesFor(needed));
        }

        var writer = values.NewWriter();
        Row? lost = null;
        foreach (var slice in StateRows.SlicesIn(plan.Files, latest, () => SliceBytes))
        {
            Report();
            var found = slice.ToDictionary(row => row, values.TryLoad);
            foreach (var rows in slice.FindAll(row => found[row] is null).Chunk(ParallelFetches))
            {
                foreach (var (row, fetching) in Array.ConvertAll(rows, row => (row, fetch(row))))
                {
                    found[row] = await fetching;
                    lost ??= found[row] is null ? row : null;
                }
            }

            if (!copies.TryCopy(slice, row => found[row], writer))
            {
                break;
            }
        }

        node.Metrics.ValuesCleanedBytes.Inc(writer.ValueBytes);
        copies.Finish(writer);
        await copies.WhenAppliedAsync().WaitAsync(node.Stopping);
        if (lost is not null)
        {
            node.Logger.ValueLost(ValueReader.Lost(lost).Message);
        }

        var pause = writer.ValueBytes == 0 && _last is { } last ? 2 * last.Pause : PauseMin;
        _last = (node.Clock.GetTimestamp(), PendingBytes, pause < PauseMax ? pause : PauseMax);
    }

    private void Report()
    {
        if (_reportedAt is not { } at || node.Clock.GetElapsedTime(at) >= ReportInterval)
        {
            _reportedAt = node.Clock.GetTimestamp();
            node.Logger.RepairingValues(PendingBytes);
        }
    }
}
