// Reclaiming the space of a file takes three steps: its remaining values are copied, new snapshots replace those that refer to it,
// and a garbage collection finds that no state refers to it either.
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Snapshots;
using Kv.Node.Platform;
using Kv.Node.Storage.Values;

namespace Kv.Node.Engine.Values;

/// <summary>Empties and deletes the files with values that are mostly unused or damaged. One thread calls <see cref="Check"/> and
/// <see cref="Release"/>.</summary>
/// <param name="latest">Returns the latest state.</param>
/// <param name="write">Starts a write that changes nothing. Each snapshot needs a new log index.</param>
internal sealed class ValueCleaner(
    NodeContext node, ValueDirectory values, ValueCopies copies, ValueMover mover, SnapshotKeeper snapshots, Func<StoreState> latest, Action write)
{
    /// <summary>Rows that are searched for one slice, at most.</summary>
    private const int SliceRowsMax = 8_192;

    private const long HurriedSliceBytes = 2 << 20;

    /// <summary>Leaves the disk and the processor to clients after each slice.</summary>
    private static readonly TimeSpan SlicePause = TimeSpan.FromMilliseconds(4);

    private Task _running = Task.CompletedTask;
    private volatile bool _isDefragmenting;

    /// <summary>Completes with the index from which states no longer refer to the emptied files; null if none have to be released.</summary>
    private volatile Task<ulong>? _emptied;

    /// <summary>The smallest size of the unused space since the last cleaning.</summary>
    private long _checkedWaste;

    /// <summary>Calls of <see cref="Release"/> since files were released; null before the first time.</summary>
    private long? _sinceRelease;

    /// <summary>The round that follows one for which the disk was too small, and the free space that it needs.</summary>
    private (long FreeBytes, bool Defragments)? _next;

    public ValueReader Reader { get; init; } = ValueReader.Local;

    /// <summary>Requests a thorough cleaning, however little space is unused. Can be called by any thread.</summary>
    public void Defragment() => _isDefragmenting = values.Bytes > 0;

    /// <summary>Cleans the files on request, if enough space has become unused, or if one is damaged.</summary>
    public void Check()
    {
        if (!_running.IsCompleted || _emptied is { IsCompleted: false })
        {
            return;
        }

        var state = latest();
        var waste = values.Bytes - state.DiskBytes;
        _checkedWaste = Math.Min(_checkedWaste, waste);
        // Operators defragment right after a compaction, whose rows would still count as used.
        var defragments = _isDefragmenting && state.IsSwept;
        var newWaste = waste - _checkedWaste;
        var isWasteful = newWaste >= values.Options.WasteBytes && (newWaste >= state.DiskBytes / 2 || UsableSpace().IsNearlyFull);
        // One call of Release later, the files of the last round are usually gone.
        var continues = _next is { } next && _emptied is null && _sinceRelease > 0 && UsableSpace().Free >= next.FreeBytes;
        var cleans = (defragments || isWasteful || continues || (values.HasDamage && _next is null)) && !copies.IsPausing;
        if (cleans && defragments)
        {
            _isDefragmenting = false;
        }

        if (cleans || values.HasUnused)
        {
            _running = node.RunInBackground(() => RunAsync(cleans, waste, defragments));
        }
    }

    /// <summary>Replaces a snapshot that still refers to emptied files. Without writes, that would never happen.</summary>
    public void Release()
    {
        // A slow reader may have kept a file through the last collection. Repeat it at doubling intervals.
        if (++_sinceRelease is > 1 and { } calls && long.IsPow2(calls))
        {
            Collect();
        }

        if (!_running.IsCompleted || _emptied is not { IsCompleted: true } emptied)
        {
            return;
        }

        if (snapshots.OldestIndex > emptied.Result)
        {
            (_emptied, _sinceRelease) = (null, 0);
            Collect();
        }
        else
        {
            snapshots.Request();
            write();
        }
    }

    /// <summary>Waits for the work in progress.</summary>
    public Task FinishAsync() => _running;

    /// <summary>Without this, unused files could stay for hours, because the runtime rarely collects old objects.</summary>
    private void Collect() => node.Host.CollectGarbage();

    /// <summary>Reserves room for a snapshot, without which no emptied file can be deleted.</summary>
    private DiskSpace UsableSpace()
    {
        var (free, size) = values.Space;
        return new(Math.Max(0, free - snapshots.FileBytes), size);
    }

    private async Task RunAsync(bool cleans, long waste, bool defragments)
    {
        values.DeleteUnused();
        if (cleans)
        {
            _checkedWaste = waste + await CleanAsync(defragments || _next is { Defragments: true });
            _emptied = copies.WhenAppliedAsync();
            Collect();
        }
    }

    /// <summary>Copies the values out of sparse and damaged files, and returns their size.</summary>
    private async Task<long> CleanAsync(bool defragments)
    {
        var space = UsableSpace();
        var isUrgent = defragments || values.HasDamage || space.IsNearlyFull;
        values.HasDamage = false;
        var (left, nextFreeBytes) = CleaningPlan.Of(mover.OpenFile, latest, space, defragments);
        if (left.Count == 0 && nextFreeBytes is { } needed)
        {
            node.Logger.NoRoomToClean(((needed + snapshots.FileBytes) >> 20) + 1);
        }

        // Fresh values go to other files, because they will be deleted at other times.
        var writer = new ValueWriter(values) { SyncsEachFlush = true };
        var movedBefore = mover.MovedBytes;
        foreach (var file in left.Cast<ValueFile>().Where(file => file.IsDamaged).ToList())
        {
            left.Remove(file);
            if (!await TryRepairAsync(file, writer))
            {
                left.Clear();
                break;
            }
        }

        Row? position = null;
        // If clients wrote faster than the files are cleaned, the disk would fill up.
        bool MustHurry() => isUrgent || _isDefragmenting || values.HasDamage || writer.ValueBytes < mover.MovedBytes - movedBefore;
        while (left.Count > 0 && TryCopySlice(left, writer, MustHurry() ? HurriedSliceBytes : values.Options.CleanBytes, ref position))
        {
            values.DeleteUnused();
            if (!MustHurry())
            {
                await Task.Delay(SlicePause, node.Clock, node.Stopping);
            }
        }

        // If the disk became full during this round, the next one finds out what it needs.
        _next = (copies.IsPausing ? 0 : nextFreeBytes) is { } free ? (free, defragments) : null;
        return writer.ValueBytes;
    }

    /// <returns>False if the disk is full.</returns>
    private async Task<bool> TryRepairAsync(ValueFile file, ValueWriter writer)
    {
        foreach (var slice in latest().RowsAfter(null).Where(row => row.Place?.File == file).Chunk(32))
        {
            var loaded = new List<Row>();
            foreach (var row in slice)
            {
                try
                {
                    var value = await Reader.ReadAsync(row, node.Stopping);
                    loaded.Add(new(row.Key, value, row.CreateRevision, row.ModRevision, row.SubRevision, row.Version, row.Lease, isTombstone: false));
                }
                catch (Exception error) when (error is DamagedValueException or Protocol.EtcdException)
                {
                    // The row continues to refer to the damaged file.
                }
            }

            if (!copies.TryCopy(loaded, writer))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Copies the next values out of these files. Each slice reads the latest state: cleaning can take minutes, and an old
    /// state would keep deleted rows in memory.</summary>
    /// <param name="position">The last row that was searched.</param>
    /// <returns>False after the last row, or if the disk is full.</returns>
    private bool TryCopySlice(HashSet<IValueFile> files, ValueWriter writer, long bytesMax, ref Row? position)
    {
        var (slice, bytes, searched) = (new List<Row>(), 0L, 0);
        bool HasRoom() => bytes < bytesMax && searched < SliceRowsMax;
        foreach (var row in latest().RowsAfter(position).TakeWhile(_ => HasRoom()))
        {
            (position, searched) = (row, searched + 1);
            if (row.Place is { } place && files.Contains(place.File))
            {
                slice.Add(row);
                bytes += row.ValueLength;
            }
        }

        var before = writer.ValueBytes;
        var isCopied = copies.TryCopy(slice, writer);
        node.Metrics.ValuesCleanedBytes.Inc(writer.ValueBytes - before);
        return isCopied && !HasRoom();
    }
}
