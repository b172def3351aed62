using System.Collections.Concurrent;
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Diagnostics;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Storage.Values;

namespace Kv.Node.Engine.Pipeline;

/// <summary>Copies values to files for background tasks, and holds their rows until the applier lets the state refer to the copies.</summary>
internal sealed class ValueCopies(NodeContext node)
{
    /// <summary>Rows that the applier replaces between two batches of entries, which takes about a millisecond.</summary>
    private const int SliceRows = 256;

    /// <summary>If more slices than this are waiting, the applier replaces them at once, so that their memory is bounded.</summary>
    private const int BacklogSlicesMax = 64;

    /// <summary>Pause after the disk was full.</summary>
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(10);

    /// <summary>Slices of rows, and actions to run once the state with those rows is published.</summary>
    private readonly ConcurrentQueue<object> _queue = new();
    private Action? _whenPublished;
    private long _failedAt;

    /// <summary>Wakes the applier.</summary>
    public WorkSignal Signal { get; } = new();

    public bool IsIdle => _queue.IsEmpty;

    /// <summary>True for some time after the disk was full.</summary>
    public bool IsPausing => Volatile.Read(ref _failedAt) is var at and not 0 && node.Clock.GetElapsedTime(at) < RetryPause;

    /// <summary>Copies the values that are in memory or intact on this disk.</summary>
    /// <returns>False if the disk is full or the node is stopping.</returns>
    public bool TryCopy(IEnumerable<Row> rows, ValueWriter writer, ValueCache? cache = null) =>
        TryCopy(rows, row => row.TryGetValue(out var value) ? value : writer.Directory.TryLoad(row), writer, cache);

    /// <param name="valueOf">Returns nothing for a lost value. Its row stays in the damaged file, so that readers get an error.</param>
    /// <returns>False if the disk is full or the node is stopping.</returns>
    public bool TryCopy(IEnumerable<Row> rows, Func<Row, ReadOnlyMemory<byte>> valueOf, ValueWriter writer, ValueCache? cache = null)
    {
        try
        {
            foreach (var slice in rows.Chunk(SliceRows).TakeWhile(_ => !node.Stopping.IsCancellationRequested))
            {
                ValueReader.Prefetch(slice);
                Row[] moved = [.. slice.Select(Copy).OfType<Row>()];
                writer.Flush();
                Enqueue(moved);
            }

            Settle(writer.Directory, writer.TakeFull());
            return !node.Stopping.IsCancellationRequested;
        }
        catch (DiskFailureException failure) when (failure.IsShortage)
        {
            node.Logger.ValuesNotMoved();
            Volatile.Write(ref _failedAt, node.Clock.GetTimestamp());
            Finish(writer);
            return false;
        }

        Row? Copy(Row row)
        {
            var value = valueOf(row);
            if (writer.TryAdd(value.Span) is not { } place)
            {
                return null;
            }

            cache?.Add(place, value);
            return row.MovedTo(place);
        }
    }

    /// <summary>Ends the writer's current file.</summary>
    public void Finish(ValueWriter writer) => Settle(writer.Directory, writer.TakeAll());

    /// <summary>Completes when the published state refers to all earlier copies.</summary>
    public Task WhenAppliedAsync()
    {
        var applied = Promise.New();
        Enqueue(new Action(applied.SetResult));
        return applied.Task;
    }

    /// <summary>Returns the state with the next slice of rows. The applier publishes it before the next call.</summary>
    public StoreState Apply(StoreState state)
    {
        _whenPublished?.Invoke();
        _whenPublished = null;
        while (_queue.TryDequeue(out var item))
        {
            if (item is Row[] rows)
            {
                state = StoreMachine.MoveValues(state, rows);
            }
            else
            {
                _whenPublished += (Action)item;
                Signal.Set();
            }

            if (item is Row[] && _queue.Count is > 0 and <= BacklogSlicesMax)
            {
                Signal.Set();
                break;
            }
        }

        return state;
    }

    private void Settle(ValueDirectory directory, ValueFile[] files)
    {
        if (files.Length > 0)
        {
            Enqueue(new Action(() => directory.Settle(files)));
        }
    }

    private void Enqueue(object item)
    {
        _queue.Enqueue(item);
        Signal.Set();
    }
}
