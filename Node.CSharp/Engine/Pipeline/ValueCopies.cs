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

    /// <summary>Slices of rows, and promises to complete after them.</summary>
    private readonly ConcurrentQueue<object> _queue = new();
    private long _failedAt;

    /// <summary>Wakes the applier.</summary>
    public WorkSignal Signal { get; } = new();

    /// <summary>True for some time after the disk was full.</summary>
    public bool IsPausing => Volatile.Read(ref _failedAt) is var at and not 0 && node.Clock.GetElapsedTime(at) < RetryPause;

    /// <returns>False if the disk is full or the node is stopping. The writer cannot be used afterwards.</returns>
    public bool TryCopy(IEnumerable<Row> rows, ValueWriter writer)
    {
        try
        {
            foreach (var slice in rows.Chunk(SliceRows).TakeWhile(_ => !node.Stopping.IsCancellationRequested))
            {
                ValueReader.Prefetch(slice);
                Row[] moved = [.. slice.Select(row => writer.TryAdd(ValueOf(row)) is { } place ? row.MovedTo(place) : null).OfType<Row>()];
                writer.Flush();
                Enqueue(moved);
            }

            return !node.Stopping.IsCancellationRequested;
        }
        catch (DiskFailureException failure) when (failure.IsShortage)
        {
            node.Logger.ValuesNotMoved();
            Volatile.Write(ref _failedAt, node.Clock.GetTimestamp());
            return false;
        }
    }

    /// <summary>Completes with the applied index when the state refers to all earlier copies.</summary>
    public Task<ulong> WhenAppliedAsync()
    {
        var applied = Promise.New<ulong>();
        Enqueue(applied);
        return applied.Task;
    }

    /// <summary>Returns the state with the next slice of rows. Called by the applier.</summary>
    public StoreState Apply(StoreState state)
    {
        while (_queue.TryDequeue(out var item))
        {
            if (item is Row[] rows)
            {
                state = StoreMachine.MoveValues(state, rows);
            }
            else
            {
                ((TaskCompletionSource<ulong>)item).SetResult(state.AppliedIndex);
            }

            if (_queue.Count is > 0 and <= BacklogSlicesMax)
            {
                Signal.Set();
                break;
            }
        }

        return state;
    }

    /// <summary>Returns a value, or nothing if it is lost. Then its row continues to refer to the damaged file, so that readers get an error.</summary>
    private static ReadOnlySpan<byte> ValueOf(Row row)
    {
        try
        {
            return ValueReader.Read(row).Span;
        }
        catch (DamagedValueException)
        {
            return [];
        }
    }

    private void Enqueue(object item)
    {
        _queue.Enqueue(item);
        Signal.Set();
    }
}
