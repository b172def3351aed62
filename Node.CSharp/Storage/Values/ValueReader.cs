using System.Buffers;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Kv.Core;
using Kv.Core.Mvcc;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;

namespace Kv.Node.Storage.Values;

/// <summary>A row whose value is in a file, and memory of the value's length.</summary>
internal readonly record struct ValueTarget(Row Row, Memory<byte> Into);

/// <summary>Loads values from files, or from other members if they are damaged. Completes synchronously if the operating system has
/// them in memory, and otherwise leaves the waiting to the disk threads. Methods throw <see cref="DamagedValueException"/> for a lost
/// value, and <see cref="EtcdErrors.Compacted"/> for one whose file was deleted after a compaction. Thread-safe.</summary>
/// <param name="onRead">Called with the duration of each read that may wait for the disk.</param>
internal sealed partial class ValueReader(IThreads? threads, IValueSource? source, Action<TimeSpan>? onRead)
{
    /// <summary>Size of the values that are read in one step, apart from the last one.</summary>
    public const int SliceBytes = 1 << 20;

    /// <summary>Maximum bytes to read on the caller's thread, which takes about a millisecond.</summary>
    private const int InlineBytesMax = 4 << 20;

    /// <summary>Larger values keep the disk busy without a prefetch.</summary>
    private const int PrefetchBytesMax = 128 << 10;

    private const int ParallelRepairs = 16;

    /// <summary>Starts to read values that are needed soon. A disk serves many random reads at once several times as fast as one
    /// after another. The operating system reads consecutive values ahead by itself, and faster.</summary>
    public static void Prefetch(IEnumerable<Row> rows)
    {
        (IValueFile? File, long Offset) next = default;
        foreach (var row in rows)
        {
            if (row.Place is { } place)
            {
                if ((place.File, place.Offset) != next && row.ValueLength <= PrefetchBytesMax)
                {
                    FileOf(row).Prefetch(place.Offset, row.ValueLength);
                }

                next = (place.File, place.Offset + row.ValueLength);
            }
        }
    }

    /// <summary>The error for a row whose value is lost.</summary>
    public static DamagedValueException Lost(Row row) =>
        new(new DamagedValue(FileOf(row).Path, row.Place.Offset, row.ModRevision, row.SubRevision, row.ValueLength, row.Place.Crc));

    /// <inheritdoc cref="IValueSource.Pin"/>
    public IDisposable? Pin() => source?.Pin();

    public async ValueTask<ReadOnlyMemory<byte>> ReadAsync(Row row, CancellationToken token)
    {
        if (row.TryGetValue(out var value))
        {
            return value;
        }

        var bytes = GC.AllocateUninitializedArray<byte>(row.ValueLength);
        await FillAsync([new(row, bytes)], token);
        return bytes;
    }

    /// <summary>Reads values into their targets. Nothing writes to these after the task has ended, even with an error.</summary>
    public ValueTask FillAsync(List<ValueTarget> targets, CancellationToken token) => FillAsync(targets, lost: null, token);

    /// <summary>Passes the values of rows to a function, in order. Each value is valid only during the call.</summary>
    public ValueTask ScanAsync(IEnumerable<Row> rows, Action<Row, ReadOnlyMemory<byte>> take, CancellationToken token) =>
        ScanAsync(rows, static row => row, take, lost: null, token);

    /// <summary>Provides the values that transactions compare.</summary>
    /// <param name="skipsLost">True to leave it to the core whether a lost value matters.</param>
    public ValueTask ProvideAsync(ComparedValues values, bool skipsLost, CancellationToken token) =>
        ScanAsync(values.Needs, static need => need.Row, static (need, value) => need.Provide(value.Span), skipsLost ? [] : null, token);

    public async ValueTask SortAsync(ValueSort sort, CancellationToken token)
    {
        while (!sort.IsDone)
        {
            await ScanAsync(sort.NextRound(), (_, value) => sort.Provide(value.Span), token);
        }
    }

    private static IReadableFile FileOf(Row row) => (IReadableFile)row.Place.File;

    private static bool TryRead(ValueTarget target, bool waits) =>
        FileOf(target.Row).TryRead(target.Row.Place.Offset, target.Row.Place.Crc, target.Into.Span, waits);

    /// <summary>Reads values from the operating system's cache, with one call for those that are adjacent both there and in memory.</summary>
    /// <returns>The number of targets before the first that was not read.</returns>
    private static int ReadCached(ReadOnlySpan<ValueTarget> targets)
    {
        var done = 0;
        for (var bytes = 0; done < targets.Length && bytes < InlineBytesMax;)
        {
            var (row, into) = targets[done];
            var (place, crc, end) = (row.Place, row.Place.Crc, done + 1);
            for (; end < targets.Length && into.Length < PrefetchBytesMax; end++)
            {
                var next = targets[end].Row.Place;
                if (next.Offset != place.Offset + into.Length || next.File != place.File || !TryJoin(ref into, targets[end].Into))
                {
                    break;
                }

                crc = Crc32C.Combine(crc, next.Crc, targets[end].Into.Length);
            }

            if (!FileOf(row).TryRead(place.Offset, crc, into.Span, waits: false))
            {
                break;
            }

            (done, bytes) = (end, bytes + into.Length);
        }

        return done;
    }

    private static bool TryJoin(ref Memory<byte> first, ReadOnlyMemory<byte> second)
    {
        if (MemoryMarshal.TryGetArray<byte>(first, out var left) && MemoryMarshal.TryGetArray<byte>(second, out var right)
            && left.Array == right.Array && left.Offset + left.Count == right.Offset)
        {
            first = left.Array.AsMemory(left.Offset, left.Count + right.Count);
            return true;
        }

        return false;
    }

    private static IEnumerable<(List<T> Items, int Bytes)> Slices<T>(IEnumerable<T> items, Func<T, int> bytesOf)
    {
        var (slice, bytes) = (new List<T>(), 0);
        foreach (var item in items)
        {
            slice.Add(item);
            bytes += bytesOf(item);
            if (bytes >= SliceBytes)
            {
                yield return (slice, bytes);
                (slice, bytes) = ([], 0);
            }
        }

        if (slice.Count > 0)
        {
            yield return (slice, bytes);
        }
    }

    private async ValueTask ScanAsync<T>(
        IEnumerable<T> items, Func<T, Row> rowOf, Action<T, ReadOnlyMemory<byte>> take, HashSet<Row>? lost, CancellationToken token)
    {
        using var pin = Pin();
        foreach (var (slice, bytes) in Slices(items, item => rowOf(item).ValueLength))
        {
            token.ThrowIfCancellationRequested();
            using var buffer = MemoryPool<byte>.Shared.Rent(bytes);
            var (targets, free) = (new List<ValueTarget>(), buffer.Memory);
            foreach (var row in slice.Select(rowOf).Where(row => row.Place is not null))
            {
                targets.Add(new(row, free[..row.ValueLength]));
                free = free[row.ValueLength..];
            }

            lost?.Clear();
            await FillAsync(targets, lost, token);
            var next = 0;
            foreach (var item in slice)
            {
                var value = rowOf(item).TryGetValue(out var inMemory) ? inMemory : targets[next++].Into;
                if (lost?.Contains(rowOf(item)) != true)
                {
                    take(item, value);
                }
            }
        }
    }

    /// <param name="lost">Receives the rows whose values are lost; null to throw instead.</param>
    private ValueTask FillAsync(List<ValueTarget> targets, HashSet<Row>? lost, CancellationToken token)
    {
        var done = ReadCached(CollectionsMarshal.AsSpan(targets));
        return done == targets.Count ? default : new(FillFromDiskAsync(targets.Skip(done), lost, token));
    }

    private async Task FillFromDiskAsync(IEnumerable<ValueTarget> targets, HashSet<Row>? lost, CancellationToken token)
    {
        using var pin = Pin();
        foreach (var (slice, _) in Slices(targets, static target => target.Into.Length))
        {
            token.ThrowIfCancellationRequested();
            foreach (var failed in (await ReadFromDiskAsync(slice)).Chunk(ParallelRepairs))
            {
                var recoveries = Array.ConvertAll(failed, target => TryRecoverAsync(target, token));
                foreach (Task recovery in recoveries)
                {
                    // Task.WhenAll may continue on the thread pool, which does not exist in simulations.
                    await recovery.ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
                }

                foreach (var (row, _) in failed.Where((_, i) => !recoveries[i].GetAwaiter().GetResult()))
                {
                    token.ThrowIfCancellationRequested();
                    (lost ?? throw Lost(row)).Add(row);
                }
            }
        }
    }

    /// <returns>The targets that could not be read.</returns>
    private Task<List<ValueTarget>> ReadFromDiskAsync(List<ValueTarget> targets)
    {
        return threads?.ReadAsync(ReadAll) ?? Task.FromResult(ReadAll());

        List<ValueTarget> ReadAll()
        {
            var cold = targets[ReadCached(CollectionsMarshal.AsSpan(targets))..].FindAll(target => !TryRead(target, waits: false));
            Prefetch(cold.Select(target => target.Row));
            return cold.FindAll(target =>
            {
                var started = Stopwatch.GetTimestamp();
                // A second attempt helps against errors on the way from the disk.
                var isRead = TryRead(target, waits: true) || TryRead(target, waits: true);
                onRead?.Invoke(Stopwatch.GetElapsedTime(started));
                return !isRead;
            });
        }
    }

    /// <summary>Reads a value from the place to which it has moved, or else from another member.</summary>
    private async Task<bool> TryRecoverAsync(ValueTarget target, CancellationToken token)
    {
        if (source is null)
        {
            return false;
        }

        var (row, into) = target;
        var isDeleted = FileOf(row).IsDeleted;
        switch (source.State.FindRow(row.ModRevision, row.SubRevision))
        {
            case null when isDeleted:
                throw EtcdErrors.Compacted;
            case { } latest when latest.TryGetValue(out var value):
                value.CopyTo(into);
                return true;
            case { } latest when latest.Place.File != row.Place.File:
                return await ReadFromDiskAsync([new(latest, into)]) is [] || await TryRecoverAsync(new(latest, into), token);
            default:
                var repaired = await source.RepairAsync(row, token);
                repaired?.CopyTo(into);
                return repaired is not null;
        }
    }
}
