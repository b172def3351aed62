using Kv.Core.Apply;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Snapshots;
using Kv.Node.Storage.Values;

namespace Kv.Node.Engine.Values;

/// <summary>Copies the remaining values out of mostly unused files, which the <see cref="SpaceReclaimer"/> then deletes.</summary>
/// <param name="latest">Returns the latest state.</param>
internal sealed class ValueCleaner(
    NodeContext node, ValueDirectory values, ValueCopies copies, ValueMover mover, SpaceReclaimer reclaimer, DiskReserve reserve, Func<StoreState> latest)
{
    /// <summary>A file is emptied if less than this share of it is in use.</summary>
    private const double UsedShareMin = 0.5;

    private const double NearlyFullShareMin = 0.8;

    private const long HurriedSliceBytes = 2 << 20;

    /// <summary>Leaves the disk and the processor to clients after each slice.</summary>
    private static readonly TimeSpan SlicePause = TimeSpan.FromMilliseconds(4);

    private Task _running = Task.CompletedTask;
    private volatile bool _isDefragmenting;
    private long _lastDefragmented;
    private bool _lacksSpace;

    private bool IsNearlyFull => reserve.IsLow || reserve.Usable.IsNearlyFull;

    /// <summary>Requests that all present files are emptied. Even a file that counts as full can have an
    /// unused value, because rows can share one. Can be called by any thread.</summary>
    /// <returns>The number of the last of those files; 0 if there is none.</returns>
    public long Defragment()
    {
        var last = values.Files.LastOrDefault()?.Number ?? 0;
        Volatile.Write(ref _lastDefragmented, last);
        mover.EndFilesUpTo(last);
        _isDefragmenting = last > 0;
        return last;
    }

    /// <summary>Cleans the files on request, or if enough space has become unused.</summary>
    public void Check()
    {
        // Until the rows of a compaction are removed, their values count as used.
        if (!_running.IsCompleted || copies.IsPausing || (latest() is var state && !state.IsSwept && !IsNearlyFull))
        {
            return;
        }

        var defragments = _isDefragmenting && state.IsSwept;
        var shareMin = IsNearlyFull ? NearlyFullShareMin : UsedShareMin;
        var last = defragments ? Volatile.Read(ref _lastDefragmented) : 0;
        if (values.Files.Any(file => file.IsNew && file.Number <= last))
        {
            // The mover is about to end that file.
            return;
        }

        var sparse = values.Files.Where(file => !file.IsNew && !file.NeedsRepair)
            .Where(file => file.Number <= last || state.LiveBytesIn(file.Number) < shareMin * file.Length);
        var plan = CleaningPlan.Of(sparse, state, reserve.Usable);
        if (!defragments && plan.WasteBytes < values.Options.WasteBytesFor(state))
        {
            return;
        }

        var lacksSpace = plan is { Files.Count: 0, NextFreeBytes: not null };
        if (lacksSpace && !_lacksSpace)
        {
            node.Logger.NoRoomToClean(reserve.MebibytesFor(plan.NextFreeBytes!.Value));
        }

        _lacksSpace = lacksSpace;
        if (defragments && plan.NextFreeBytes is null)
        {
            _isDefragmenting = false;
        }

        if (!lacksSpace)
        {
            _running = node.RunInBackground(() => CleanAsync(plan.Files, defragments));
        }
    }

    /// <summary>Waits for the work in progress.</summary>
    public Task FinishAsync() => _running;

    private async Task CleanAsync(HashSet<ValueFile> files, bool defragments)
    {
        // Fresh values go to other files, because they will be deleted at other times.
        var writer = new ValueWriter(values) { SyncsEachFlush = true };
        var movedBefore = mover.MovedBytes;
        // If clients wrote faster than the files are cleaned, the disk would fill up.
        bool MustHurry() => defragments || _isDefragmenting || IsNearlyFull || writer.ValueBytes < mover.MovedBytes - movedBefore;
        foreach (var (number, slice) in StateRows.SlicesIn(files, latest, () => MustHurry() ? HurriedSliceBytes : values.Options.CleanBytes).Index())
        {
            if (number > 0 && !MustHurry())
            {
                await Task.Delay(SlicePause, node.Clock, node.Stopping);
            }

            var before = writer.ValueBytes;
            if (!copies.TryCopy(slice, writer))
            {
                _isDefragmenting |= defragments;
                break;
            }

            node.Metrics.ValuesCleanedBytes.Inc(writer.ValueBytes - before);
        }

        copies.Finish(writer);
        await copies.WhenAppliedAsync().WaitAsync(node.Stopping);
        if (defragments)
        {
            reclaimer.ReplaceSnapshots();
        }
    }
}
