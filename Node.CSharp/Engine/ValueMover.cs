using System.Collections.Concurrent;
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Diagnostics;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Storage.Values;

namespace Kv.Node.Engine;

/// <summary>Moves large values from memory to files, and reclaims the space of files with few used values. It works in rounds: a
/// background task copies the values, and the applier then lets their rows refer to the copies.</summary>
internal sealed class ValueMover(NodeContext node, ValueDirectory values)
{
    /// <summary>Rows that the applier replaces between two batches of entries, which takes about a millisecond.</summary>
    private const int SliceRows = 256;

    /// <summary>If more slices than this are waiting, the applier replaces them at once, so that their memory is bounded.</summary>
    private const int BacklogSlicesMax = 64;

    /// <summary>Pause after the disk was full. Until then, new values stay in memory.</summary>
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(10);

    private readonly ValueOptions _options = values.Options;

    /// <summary>The newest large values, which are still in memory.</summary>
    private readonly Queue<Row> _fresh = new();

    /// <summary>Rows with new places that the state does not have yet.</summary>
    private readonly ConcurrentQueue<Row[]> _moved = new();
    private ValueWriter _writer = values.NewWriter();
    private Task _copying = Task.CompletedTask;
    private volatile bool _isCopying;
    private TaskCompletionSource? _round;

    /// <summary>The first round deletes the files that are left from the previous run.</summary>
    private bool _isFirst = true;
    private bool _isReplaced;

    /// <summary>Total size of the large entries since the last round.</summary>
    private long _newBytes;
    private long _freshBytes;
    private long _failedAt;

    /// <summary>Rows up to this one have been processed; null for none.</summary>
    private Row? _last;

    /// <summary>Size of the values on disk at the last cleaning.</summary>
    private long _usedBytes;

    /// <summary>The smallest total size of the files since the last cleaning.</summary>
    private long _checkedBytes;

    /// <summary>Counts the entries that may contain large values. Stores without large values are never searched for them.</summary>
    public void OnApplied(in AppliedBatch batch)
    {
        if (batch.Entries.Length == 0)
        {
            // A received snapshot has replaced the state, so all of its rows have to be checked.
            (_isReplaced, _newBytes) = (true, _options.StepBytes);
        }

        foreach (var entry in batch.Entries)
        {
            _newBytes += entry.Data.Length >= _options.LargeBytes ? entry.Data.Length : 0;
        }
    }

    /// <summary>Returns the state with the next values that were copied. Starts a round if there are enough new values since the last
    /// one, or if a file is damaged.</summary>
    /// <param name="next">Set when there is more to do.</param>
    public StoreState Step(StoreState state, WorkSignal next)
    {
        // Read this first: after the task has ended, the queue contains all of its rows.
        var isCopying = _isCopying;
        while (_moved.TryDequeue(out var rows))
        {
            state = StoreMachine.MoveValues(state, rows);
            if (_moved.Count is > 0 and <= BacklogSlicesMax)
            {
                next.Set();
                return state;
            }
        }

        if (!isCopying)
        {
            _round?.SetResult();
            _round = null;
            if (IsDue())
            {
                Start(state, next);
            }
        }

        return state;
    }

    /// <summary>Completes when the state contains the results of the current round.</summary>
    public Task WhenMovedAsync() => Volatile.Read(ref _round)?.Task ?? Task.CompletedTask;

    /// <summary>Waits until the files are no longer written.</summary>
    public Task FinishAsync() => _copying;

    private bool IsDue() =>
        (_isFirst || _newBytes >= _options.StepBytes || values.HasDamage)
        && (_failedAt == 0 || node.Clock.GetElapsedTime(_failedAt) >= RetryPause);

    private void Start(StoreState state, WorkSignal next)
    {
        if (_isReplaced)
        {
            (_isReplaced, _last, _freshBytes) = (false, null, 0);
            _fresh.Clear();
        }

        var hasNew = _newBytes >= _options.StepBytes;
        var cleans = hasNew || values.HasDamage;
        (_isFirst, _isCopying, _round, _newBytes) = (false, true, Promise.New(), hasNew ? 0 : _newBytes);
        _copying = node.Host.Threads.Run(() =>
        {
            try
            {
                // Clean first: afterwards, the new file would seem unused, because this state does not refer to it.
                if (cleans)
                {
                    Clean(state, next);
                }

                if (hasNew)
                {
                    MoveFresh(state, next);
                }

                values.DeleteUnused();
                _isCopying = false;
                next.Set();
            }
            catch (Exception fault)
            {
                node.OnFault(fault);
            }
        });
    }

    private void MoveFresh(StoreState state, WorkSignal next)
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

        var (count, left) = (0, _freshBytes);
        foreach (var row in _fresh.TakeWhile(_ => left > _options.FreshBytes))
        {
            left -= row.ValueLength;
            count++;
        }

        if (TryMove(_fresh.Take(count), _writer, next))
        {
            _freshBytes = left;
            for (; count > 0; count--)
            {
                _fresh.Dequeue();
            }
        }
    }

    /// <summary>Copies values to a file, and passes their rows to the applier.</summary>
    /// <returns>False if the disk is full.</returns>
    private bool TryMove(IEnumerable<Row> rows, ValueWriter writer, WorkSignal next)
    {
        try
        {
            foreach (var slice in rows.Chunk(SliceRows))
            {
                Row[] moved = [.. slice.Select(row => writer.TryAdd(ValueOf(row)) is { } place ? row.MovedTo(place) : null).OfType<Row>()];
#if SIMULATION
                if (!Core.Mutants.Has(Core.Mutant.DropUnwrittenValues))
#endif
                writer.Flush();
                _moved.Enqueue(moved);
                next.Set();
            }

            return true;
        }
        catch (DiskFailureException failure) when (failure.IsShortage)
        {
            node.Logger.ValuesNotMoved();
            (_failedAt, _writer) = (node.Clock.GetTimestamp(), values.NewWriter());
            return false;
        }
    }

    /// <summary>Returns a value, or nothing if it is lost. Then its row continues to refer to the damaged file, so that readers get an error.</summary>
    private static ReadOnlySpan<byte> ValueOf(Row row)
    {
        try
        {
            return row.Value.Span;
        }
        catch (DamagedValueException)
        {
            return [];
        }
    }

    /// <summary>Copies the values out of sparse and damaged files. Those are deleted once nothing refers to them.</summary>
    private void Clean(StoreState state, WorkSignal next)
    {
        _checkedBytes = Math.Min(_checkedBytes, values.Bytes);
        if (values.Bytes - _checkedBytes < Math.Max(_options.WasteBytes, _usedBytes / 2) && !values.HasDamage)
        {
            return;
        }

        values.HasDamage = false;

        var used = new Dictionary<IValueFile, long>();
        foreach (var row in state.RowsAfter(null))
        {
            if (row.Place is { } place)
            {
                used[place.File] = used.GetValueOrDefault(place.File) + row.ValueLength;
            }
        }

        var left = used.Keys.Cast<ValueFile>().Where(file => file.IsDamaged || used[file] < file.Length / 2).ToHashSet<IValueFile>();
        if (left.Count > 0)
        {
            // Fresh values go to other files, because they will be deleted at other times.
            TryMove(state.RowsAfter(null).Where(row => row.Place is { } place && left.Contains(place.File)), values.NewWriter(), next);
        }

        (_usedBytes, _checkedBytes) = (used.Values.Sum(), values.Bytes);
#if SIMULATION
        if (Core.Mutants.Has(Core.Mutant.DeleteUsedValues))
        {
            used.Keys.ToList().ForEach(file => values.OnUnused((ValueFile)file));
        }
        else if (Core.Mutants.Has(Core.Mutant.DeleteKeptValues))
        {
            left.ToList().ForEach(file => values.OnUnused((ValueFile)file));
        }
#else
        // Without this, unused files could stay for hours, because the runtime rarely collects old objects.
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
#endif
    }
}
