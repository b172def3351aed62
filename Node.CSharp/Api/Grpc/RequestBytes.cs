using System.Buffers;

namespace Kv.Node.Api.Grpc;

/// <summary>The received bytes of an incomplete request.</summary>
internal sealed class RequestBytes
{
    /// <summary>Larger arrays are not pooled, so that their memory returns afterwards.</summary>
    private const int PooledBytesMax = 4 << 20;

    private byte[] _bytes = [];

    public int Length { get; private set; }

    public int Capacity => _bytes.Length;

    public ReadOnlySpan<byte> Span => _bytes.AsSpan(0, Length);

    /// <summary>Valid until the bytes are cleared.</summary>
    public ArraySegment<byte> Segment => new(_bytes, 0, Length);

    /// <summary>Makes room for this many bytes in total.</summary>
    public void Reserve(int capacity)
    {
        if (capacity <= _bytes.Length)
        {
            return;
        }

        // The system provides the pages of an uninitialized array only when they are written.
        var larger = capacity <= PooledBytesMax
            ? ArrayPool<byte>.Shared.Rent(capacity)
            : GC.AllocateUninitializedArray<byte>(capacity);
        Span.CopyTo(larger);
        var length = Length;
        Clear();
        (_bytes, Length) = (larger, length);
    }

    public void Append(ReadOnlySpan<byte> data)
    {
        // The pool rounds sizes up to powers of two, so growing in small steps copies little.
        Reserve(Length + data.Length);
        data.CopyTo(_bytes.AsSpan(Length));
        Length += data.Length;
    }

    public void Skip(int count)
    {
        if (count == 0)
        {
            return;
        }

        // A short rest must not keep the array of a large message.
        var (bytes, length) = (_bytes, Length);
        (_bytes, Length) = ([], 0);
        Append(bytes.AsSpan(count..length));
        Return(bytes);
    }

    /// <summary>Removes all bytes and frees their memory.</summary>
    public void Clear()
    {
        var bytes = _bytes;
        (_bytes, Length) = ([], 0);
        Return(bytes);
    }

    private static void Return(byte[] bytes)
    {
        if (bytes.Length is > 0 and <= PooledBytesMax)
        {
            ArrayPool<byte>.Shared.Return(bytes);
        }
    }
}
