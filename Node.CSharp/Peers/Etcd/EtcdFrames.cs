using System.Buffers;
using System.Buffers.Binary;
using Google.Protobuf;
using Kv.Common.Protos.Raft;

namespace Kv.Node.Peers.Etcd;

/// <summary>The two kinds of streams between etcd members. Each member opens both to its peer and reads from them.</summary>
internal enum EtcdStreamKind
{
    /// <summary>Append messages.</summary>
    Appends,

    /// <summary>All other messages except snapshots.</summary>
    Others,
}

/// <summary>Writes the frames of an etcd stream. Lengths are 8-byte big-endian numbers. Append messages are always
/// written in full (type 2); the shorter form (type 1) is optional for writers.</summary>
internal sealed class EtcdFrameWriter(EtcdStreamKind kind)
{
    private const byte KeepAliveType = 0;
    private const byte WholeMessageType = 2;

    private readonly ArrayBufferWriter<byte> _frames = new(4096);

    public ReadOnlyMemory<byte> Written => _frames.WrittenMemory;

    public void Clear() => _frames.ResetWrittenCount();

    public void Add(Message message)
    {
        if (kind == EtcdStreamKind.Appends)
        {
            _frames.Write([WholeMessageType]);
        }

        BinaryPrimitives.WriteInt64BigEndian(_frames.GetSpan(sizeof(long)), message.CalculateSize());
        _frames.Advance(sizeof(long));
        message.WriteTo(_frames);
    }

    /// <summary>A keep-alive is an empty frame in the append stream, and a heartbeat without sender and receiver in
    /// the other one.</summary>
    public void AddKeepAlive()
    {
        if (kind == EtcdStreamKind.Appends)
        {
            _frames.Write([KeepAliveType]);
        }
        else
        {
            Add(new Message { Type = MessageType.Heartbeat });
        }
    }
}

/// <param name="from">The peer's id.</param>
/// <param name="to">This member's id.</param>
/// <param name="bytesMax">Maximum size of a message.</param>
internal sealed class EtcdFrameReader(Stream stream, EtcdStreamKind kind, ulong from, ulong to, int bytesMax)
{
    /// <summary>Lower bound for the size of an entry, including its length.</summary>
    private const int EntryBytesMin = sizeof(long);

    private readonly byte[] _word = new byte[sizeof(long)];

    // Term and index of the last append, which frames of type 1 omit.
    private ulong _term;
    private ulong _index;

    /// <summary>Number of bytes read by the last call.</summary>
    public long Transferred { get; private set; }

    /// <summary>Reads the next message; returns null for a keep-alive.</summary>
    /// <exception cref="InvalidDataException">The data is not a valid frame.</exception>
    /// <exception cref="IOException">The stream ended.</exception>
    public async ValueTask<Message?> ReadAsync(CancellationToken token)
    {
        Transferred = 0;
        if (kind == EtcdStreamKind.Others)
        {
            return await ReadMessageAsync(token) is { From: > 0 } message ? message : null;
        }

        await ReadAsync(_word.AsMemory(0, 1), token);
        return _word[0] switch
        {
            0 => null,
            1 => await ReadEntriesAsync(token),
            2 => Remember(await ReadMessageAsync(token)),
            var other => throw new InvalidDataException($"unknown frame type {other}"),
        };
    }

    /// <summary>Reads a message preceded by its length.</summary>
    public async ValueTask<Message> ReadMessageAsync(CancellationToken token)
    {
        try
        {
            return Message.Parser.ParseFrom(await ReadBlockAsync(token));
        }
        catch (InvalidProtocolBufferException)
        {
            throw new InvalidDataException("a frame with an invalid message");
        }
    }

    private Message Remember(Message message)
    {
        _term = message.Term;
        _index = message.Entries.Count > 0 ? message.Entries[^1].Index : message.Index;
        return message;
    }

    private async ValueTask<Message> ReadEntriesAsync(CancellationToken token)
    {
        var message = new Message
        {
            Type = MessageType.App,
            From = from,
            To = to,
            Term = _term,
            LogTerm = _term,
            Index = _index,
        };
        var count = await ReadNumberAsync(token);
        if (count > (ulong)(bytesMax / EntryBytesMin))
        {
            throw new InvalidDataException($"a frame with too many entries ({count})");
        }

        long bytes = 0;
        for (ulong i = 0; i < count; i++)
        {
            var block = await ReadBlockAsync(token);
            bytes += block.Length;
            try
            {
                message.Entries.Add(Entry.Parser.ParseFrom(block));
            }
            catch (InvalidProtocolBufferException)
            {
                throw new InvalidDataException("a frame with an invalid entry");
            }

            if (bytes > bytesMax)
            {
                throw new InvalidDataException($"a frame exceeds the limit of {bytesMax} bytes");
            }

            _index++;
        }

        message.Commit = await ReadNumberAsync(token);
        return message;
    }

    private async ValueTask<byte[]> ReadBlockAsync(CancellationToken token)
    {
        var length = await ReadNumberAsync(token);
        if (length > (ulong)bytesMax)
        {
            throw new InvalidDataException($"a frame of {length} bytes exceeds the limit of {bytesMax}");
        }

        var block = new byte[length];
        await ReadAsync(block, token);
        return block;
    }

    private async ValueTask<ulong> ReadNumberAsync(CancellationToken token)
    {
        await ReadAsync(_word, token);
        return BinaryPrimitives.ReadUInt64BigEndian(_word);
    }

    private async ValueTask ReadAsync(Memory<byte> into, CancellationToken token)
    {
        await stream.ReadExactlyAsync(into, token);
        Transferred += into.Length;
    }
}
