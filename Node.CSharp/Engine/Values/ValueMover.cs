using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Storage.Values;

namespace Kv.Node.Engine.Values;

/// <summary>Moves large values from memory to files in the background.</summary>
/// <param name="movedUpTo">Rows up to this revision are not searched, which would take seconds in a large store.</param>
internal sealed class ValueMover(NodeContext node, ValueDirectory values, ValueCopies copies, long movedUpTo)
{
    /// <summary>Each snapshot contains the fresh values, so they are limited to this fraction of the disk.</summary>
    private const int FreshDiskFraction = 128;

    private readonly ValueOptions _options = values.Options;
    private readonly long _freshBytesMax = values.Space.Limit(values.Options.FreshBytes, FreshDiskFraction);
    private readonly Lock _lock = new();

    /// <summary>The newest large values, which are still in memory.</summary>
    private readonly Queue<Row> _fresh = new();
    private readonly ValueWriter _writer = values.NewWriter();
    private Task _running = Task.CompletedTask;
    private bool _isReplaced;

    /// <summary>Total size of the large entries that have not been processed.</summary>
    private long _newBytes;
    private long _freshBytes;

    /// <summary>Rows up to this one have been processed; null for none.</summary>
    private Row? _last = StateRows.EndOf(movedUpTo);

    /// <summary>True if the disk is so slow or full that further large values could use up the memory.</summary>
    public bool IsBehind => Volatile.Read(ref _newBytes) > _options.BacklogBytes;

    /// <summary>Total size of the values that have moved to files.</summary>
    public long MovedBytes { get; private set; }

    /// <summary>The file that receives the next values; null before the first one.</summary>
    public ValueFile? OpenFile => _writer.File;

    /// <summary>Counts the entries that may contain large values. Stores without large values are never searched for them.</summary>
    public void OnApplied(AppliedBatch batch)
    {
        // A received snapshot has replaced the state, so all of its rows have to be checked.
        var isReplaced = batch.Entries.Length == 0;
        var bytes = isReplaced ? _options.StepBytes : 0;
        foreach (var entry in batch.Entries)
        {
            bytes += entry.Data.Length >= _options.LargeBytes ? entry.Data.Length : 0;
        }

        if (bytes > 0)
        {
            lock (_lock)
            {
                _isReplaced |= isReplaced;
                Interlocked.Add(ref _newBytes, bytes);
                Consider(() => batch.After);
            }
        }
    }

    /// <summary>Moves values if there are enough new ones since the last time.</summary>
    /// <param name="latest">Returns a state with all entries that were counted.</param>
    public void Consider(Func<StoreState> latest)
    {
        lock (_lock)
        {
            if (_running.IsCompleted && Volatile.Read(ref _newBytes) is var bytes && bytes >= _options.StepBytes && !copies.IsPausing)
            {
                var (state, isReplaced) = (latest(), _isReplaced);
                _isReplaced = false;
                _running = node.RunInBackground(() => Run(state, isReplaced, bytes));
            }
        }
    }

    /// <summary>Ends the open file if it needs repair or is mostly unused. It cannot be deleted before, and might never become full.</summary>
    /// <param name="latest">Returns the latest state.</param>
    public void ReviewOpenFile(Func<StoreState> latest)
    {
        lock (_lock)
        {
            if (_running.IsCompleted && copies.IsIdle && OpenFile is { } file && (file.NeedsRepair || 2 * latest().LiveBytesIn(file.Number) < file.Length))
            {
                copies.Finish(_writer);
            }
        }
    }

    /// <summary>Waits for the work in progress.</summary>
    public Task FinishAsync() => _running;

    private void Run(StoreState state, bool isReplaced, long bytes)
    {
        if (isReplaced)
        {
            (_last, _freshBytes) = (null, 0);
            _fresh.Clear();
        }

        if (TryMove(state))
        {
            Interlocked.Add(ref _newBytes, -bytes);
        }
    }

    private bool TryMove(StoreState state)
    {
        foreach (var row in state.RowsAfter(_last))
        {
            _last = row;
            if (row.ValueLength >= _options.LargeBytes && row.Place is null)
            {
                _fresh.Enqueue(row);
                _freshBytes += row.ValueLength;
            }
        }

        _last = _last is null ? null : StateRows.PositionOf(_last);
        var (count, left) = (0, _freshBytes);
        foreach (var row in _fresh.TakeWhile(_ => left > _freshBytesMax))
        {
            left -= row.ValueLength;
            count++;
        }

        // After a full disk, many of the waiting values may have been deleted or copied.
        var waiting = _fresh.Take(count).Where(row => state.FindRow(row.ModRevision, row.SubRevision) is { Place: null });
        if (!copies.TryCopy(waiting, _writer))
        {
            return false;
        }

        MovedBytes += _freshBytes - left;
        _freshBytes = left;
        for (; count > 0; count--)
        {
            _fresh.Dequeue();
        }

        return true;
    }
}
