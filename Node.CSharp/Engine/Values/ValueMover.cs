using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Storage.Values;

namespace Kv.Node.Engine.Values;

/// <summary>Moves large values from memory to files in the background. Snapshots contain only those that have not moved yet.</summary>
/// <param name="movedUpTo">Rows up to this revision are not searched, which would take seconds in a large store.</param>
internal sealed class ValueMover(NodeContext node, ValueDirectory values, ValueCopies copies, long movedUpTo)
{
    private readonly ValueOptions _options = values.Options;
    private readonly ValueCache _cache = new(values.Options.FreshBytes);
    private readonly Lock _lock = new();
    private readonly ValueWriter _writer = values.NewWriter();
    private Task _running = Task.CompletedTask;
    private bool _isReplaced;
    private long _lastEnded;

    /// <summary>Total size of the large entries that have not been processed.</summary>
    private long _newBytes;

    /// <summary>Rows up to this one have been processed; null for none.</summary>
    private Row? _last = StateRows.EndOf(movedUpTo);

    /// <summary>True if the disk is so slow or full that further large values could use up the memory.</summary>
    public bool IsBehind => Volatile.Read(ref _newBytes) > _options.BacklogBytes;

    /// <summary>True if further large values should wait, so that they need not be rejected.</summary>
    public bool IsLagging =>
        Volatile.Read(ref _newBytes) > Math.Max(_options.BacklogBytes / 4, 2 * _options.StepBytes);

    /// <summary>Total size of the values that have moved to files.</summary>
    public long MovedBytes => _writer.ValueBytes;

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

    /// <summary>Makes the next review end the open file, unless it has a higher number.</summary>
    public void EndFilesUpTo(long number) => Volatile.Write(ref _lastEnded, number);

    /// <summary>Ends the open file if it needs repair or is mostly unused. It cannot be deleted before, and might never become full.</summary>
    /// <param name="latest">Returns the latest state.</param>
    public void ReviewOpenFile(Func<StoreState> latest)
    {
        lock (_lock)
        {
            if (_running.IsCompleted && copies.IsIdle && OpenFile is { } file
                && (file.NeedsRepair || file.Number <= Volatile.Read(ref _lastEnded)
                    || 2 * latest().LiveBytesIn(file.Number) < file.Length))
            {
                copies.Finish(_writer);
            }
        }
    }

    /// <summary>Waits for the work in progress.</summary>
    public Task FinishAsync() => _running;

    private void Run(StoreState state, bool isReplaced, long bytes)
    {
        _last = isReplaced ? null : _last;
        if (copies.TryCopy(state.RowsAfter(_last).Where(row => row.ValueLength >= _options.LargeBytes && row.Place is null), _writer, _cache))
        {
            _last = StateRows.EndOf(state.Revision);
            Interlocked.Add(ref _newBytes, -bytes);
        }
    }
}
