using Kv.Core.Mvcc;

namespace Kv.Node.Api.Kv;

/// <summary>Splits the result of a range into the messages of a stream. The first message has only a few keys, so that the client
/// receives something soon. The last one also contains the count and the "more" flag.</summary>
internal sealed class RangeChunks(RangeReply reply)
{
    /// <summary>Maximum number of keys in the first message.</summary>
    private const int FirstKeys = 10;

    /// <summary>Maximum bytes of keys and values after which a message is complete.</summary>
    private const int ChunkBytes = 512 << 10;

    /// <summary>Maximum number of keys per message.</summary>
    private const int ChunkKeys = 8_192;

    private int _taken;

    /// <summary>True if the last part has been taken. There is always at least one.</summary>
    public bool IsDone { get; private set; }

    public RangeReply Take()
    {
        var keysMax = _taken == 0 ? FirstKeys : ChunkKeys;
        var (first, bytes) = (_taken, 0);
        while (_taken < reply.Rows.Length && _taken - first < keysMax && bytes < ChunkBytes)
        {
            var row = reply.Rows[_taken++];
            bytes += row.Key.Length + (reply.KeysOnly ? 0 : row.ValueLength);
        }

        IsDone = _taken == reply.Rows.Length;
        return new(reply.Revision, reply.Rows[first.._taken], IsDone ? reply.Count : 0, IsDone && reply.More) { KeysOnly = reply.KeysOnly };
    }
}
