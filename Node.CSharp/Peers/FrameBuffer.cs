using System.Buffers.Binary;
using Kv.Core;
using Kv.Core.Raft;

namespace Kv.Node.Peers;

/// <summary>A reusable buffer for the frames of a message stream. A frame consists of a 32-bit little-endian length
/// and an encoded message of that length. Length 0 is a keep-alive.</summary>
internal sealed class FrameBuffer
{
    /// <summary>Size of the length field.</summary>
    public const int HeaderBytes = sizeof(uint);

    private const int InitialBytes = 16 * 1024;

    private const int RetainedBytesMax = 4 * 1024 * 1024;

    /// <summary>A copy of a larger payload for each peer would take too much memory and time.</summary>
    private const int CopiedBytesMax = 2 * 1024 * 1024;

    /// <summary>The payloads that were not copied, and their positions among the other bytes.</summary>
    private readonly List<(int At, ReadOnlyMemory<byte> Bytes)> _large = [];

    private FieldWriter _frames;
    private long _largeBytes;

    public FrameBuffer() => _frames = NewWriter();

    /// <summary>The size of the frames added since the last <see cref="Clear"/>.</summary>
    public long Length => _frames.Length + _largeBytes;

    /// <summary>Adds a message as one frame.</summary>
    /// <returns>The size of the encoded message. If it exceeds <paramref name="bytesMax"/>, nothing was added.</returns>
    public int Add(Message message, int bytesMax)
    {
        var (start, largeCount, largeBytes) = (_frames.Length, _large.Count, _largeBytes);
        AddKeepAlive();
        MessageCodec.Encode(message, _frames);
        var size = int.CreateSaturating(Length - largeBytes - start - HeaderBytes);
        if (size > bytesMax)
        {
            _frames.Truncate(start);
            _large.RemoveRange(largeCount, _large.Count - largeCount);
            _largeBytes = largeBytes;
        }
        else
        {
            BinaryPrimitives.WriteUInt32LittleEndian(_frames.Memory.Span[start..], (uint)size);
        }

        return size;
    }

    public void AddKeepAlive() => _frames.Fixed32(0);

    public ValueTask WriteToAsync(Stream stream, CancellationToken token) =>
        _large.Count == 0 ? stream.WriteAsync(_frames.Memory, token) : WritePiecesAsync(stream, token);

    /// <summary>Removes all frames and frees the memory used by a large batch.</summary>
    public void Clear()
    {
        if (_frames.Capacity > RetainedBytesMax)
        {
            _frames = NewWriter();
        }

        _frames.Clear();
        _large.Clear();
        _largeBytes = 0;
    }

    private FieldWriter NewWriter() => new(InitialBytes) { TakesPayload = TryKeepLarge };

    private bool TryKeepLarge(ReadOnlyMemory<byte> payload)
    {
        if (payload.Length <= CopiedBytesMax)
        {
            return false;
        }

        _large.Add((_frames.Length, payload));
        _largeBytes += payload.Length;
        return true;
    }

    private async ValueTask WritePiecesAsync(Stream stream, CancellationToken token)
    {
        // On a fast link no write has to wait, and this thread may have heartbeats or renewals to handle.
        await Task.Yield();
        var start = 0;
        foreach (var (at, bytes) in _large)
        {
            await stream.WriteAsync(_frames.Memory[start..at], token);
            await stream.WriteAsync(bytes, token);
            start = at;
        }

        await stream.WriteAsync(_frames.Memory[start..], token);
    }
}
