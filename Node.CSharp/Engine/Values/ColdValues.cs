using Grpc.Core;
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;
using Kv.Node.Storage.Values;

namespace Kv.Node.Engine.Values;

/// <summary>Reads values from disk before a response is built, because the threads that serve connections must never wait for the
/// disk. If the operating system has the data in memory, this completes synchronously.</summary>
internal static class ColdValues
{
    /// <summary>Larger replies are not read on the caller's thread, and only if there is enough memory.</summary>
    private const long SmallBytesMax = 16 << 20;

    /// <summary>Total size of the large replies that are being read.</summary>
    private static long _loadingBytes;

    /// <summary>Returns the reply with all values in memory.</summary>
    /// <exception cref="EtcdException">They do not fit, or one is lost.</exception>
    public static ValueTask<T> LoadAsync<T>(this IThreads threads, T reply)
        where T : Reply
    {
        var bytes = reply.DiskBytes;
        if (bytes == 0)
        {
            return new(reply);
        }

        return bytes > SmallBytesMax ? new(ReadLargeAsync(threads, reply, bytes)) : LoadSmallAsync(threads, reply);
    }

    /// <summary>Returns the row with its value in memory.</summary>
    public static ValueTask<Row> LoadAsync(this IThreads threads, Row row) =>
        row.Load(waits: false) is { } loaded ? new(loaded) : new(ReadAsync(threads, () => Read(row)));

    /// <summary>Returns the rows with their values in memory. The disk reads those that are not cached in parallel.</summary>
    public static ValueTask<Row[]> LoadAsync(this IThreads threads, Row[] rows)
    {
        var loaded = Array.ConvertAll(rows, row => row.Load(waits: false) ?? row);
        return Array.TrueForAll(loaded, row => row.Place is null) ? new(loaded) : new(ReadAsync(threads, () =>
        {
            ReadAhead.Of(loaded);
            return Array.ConvertAll(loaded, Read);
        }));
    }

    /// <summary>Runs a function that compares, sorts or searches the values of a state.</summary>
    /// <exception cref="EtcdException">A value is lost.</exception>
    public static ValueTask<T> EvaluateAsync<T>(this IThreads threads, StoreState state, Func<T> evaluate) =>
        state.DiskBytes == 0 ? new(evaluate()) : new(ReadAsync(threads, evaluate));

    private static ValueTask<T> LoadSmallAsync<T>(IThreads threads, T reply)
        where T : Reply
    {
        var isComplete = true;
        var loaded = reply.Map(row =>
        {
            var next = row.Load(waits: false);
            isComplete &= next is not null;
            return next ?? row;
        });
        return isComplete ? new((T)loaded) : new(ReadAsync(threads, () => (T)loaded.Map(Read)));
    }

    private static async Task<T> ReadLargeAsync<T>(IThreads threads, T reply, long bytes)
        where T : Reply
    {
        var loading = Interlocked.Add(ref _loadingBytes, bytes);
        try
        {
            return await ReadAsync(threads, () => HeapGuard.HasRoomFor(loading) ? (T)ReadAll(reply) : throw EtcdErrors.ResponseTooLarge);
        }
        finally
        {
            Interlocked.Add(ref _loadingBytes, -bytes);
        }
    }

    private static Reply ReadAll(Reply reply)
    {
        var ahead = new ReadAhead();
        reply.Map(row =>
        {
            ahead.Add(row);
            return row;
        });
        return reply.Map(Read);
    }

    private static Row Read(Row row) => row.Load(waits: true);

    private static Task<T> ReadAsync<T>(IThreads threads, Func<T> read) => threads.ReadAsync(() =>
    {
        try
        {
            return read();
        }
        catch (DamagedValueException damage)
        {
            throw new EtcdException(StatusCode.DataLoss, damage.Message);
        }
    });
}
