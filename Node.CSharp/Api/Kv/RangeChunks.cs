using Kv.Core.Mvcc;
using Kv.Node.Engine.Values;
using Kv.Node.Platform.Threads;
using Kv.Node.Protos;

namespace Kv.Node.Api.Kv;

/// <summary>Splits the result of a range into the messages of a stream. The first message has only a few keys, so that the client
/// receives something soon. The last one also contains the header, the count and the "more" flag.</summary>
internal sealed class RangeChunks(RangeReply reply, ResponseHeader header, bool keysOnly, IThreads threads)
{
    /// <summary>Maximum number of keys in the first message.</summary>
    private const int FirstKeys = 10;

    /// <summary>Maximum bytes of keys and values after which a message is complete.</summary>
    private const int ChunkBytes = 512 << 10;

    /// <summary>Maximum number of keys per message.</summary>
    private const int ChunkKeys = 8_192;

    private int _taken;
    private bool _isDone;

    /// <summary>Returns the next message; null after the last one. There is always at least one.</summary>
    public async ValueTask<RangeResponse?> TryTakeAsync()
    {
        if (_isDone)
        {
            return null;
        }

        var keysMax = _taken == 0 ? FirstKeys : ChunkKeys;
        var (first, bytes) = (_taken, 0);
        while (_taken < reply.Rows.Length && _taken - first < keysMax && bytes < ChunkBytes)
        {
            var row = reply.Rows[_taken++];
            bytes += row.Key.Length + (keysOnly ? 0 : row.ValueLength);
        }

        var (chunk, rows) = (new RangeResponse(), reply.Rows[first.._taken]);
        foreach (var row in keysOnly ? rows : await threads.LoadAsync(rows))
        {
            chunk.Kvs.Add(KvMessages.ToProto(row, keysOnly));
        }

        if (_taken == reply.Rows.Length)
        {
            _isDone = true;
            (chunk.Header, chunk.Count, chunk.More) = (header, reply.Count, reply.More);
        }

        return chunk;
    }
}
