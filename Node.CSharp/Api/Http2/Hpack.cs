using System.Buffers;
using System.Text;

namespace Kv.Node.Api.Http2;

/// <summary>Reads and writes the integers and strings of header blocks (RFC 7541 §5). The written blocks do not refer to the
/// dynamic table, so they can be sent in any order.</summary>
internal static class Hpack
{
    /// <summary>Reads an integer that starts in the lowest <paramref name="prefixBits"/> bits of a byte.</summary>
    public static int ReadInteger(ReadOnlySpan<byte> block, ref int at, int prefixBits)
    {
        var max = (1 << prefixBits) - 1;
        var value = block[at++] & max;
        if (value < max)
        {
            return value;
        }

        // Four more bytes have 28 bits, which is enough for any valid value here.
        for (var shift = 0; shift < 28; shift += 7)
        {
            if (at == block.Length)
            {
                break;
            }

            var next = block[at++];
            value += (next & 0x7f) << shift;
            if ((next & 0x80) == 0)
            {
                return value;
            }
        }

        throw Malformed();
    }

    /// <summary>Reads a string, which may be Huffman-coded.</summary>
    public static string ReadString(ReadOnlySpan<byte> block, ref int at)
    {
        if (at >= block.Length)
        {
            throw Malformed();
        }

        var isCoded = (block[at] & 0x80) != 0;
        var length = ReadInteger(block, ref at, 7);
        if (length > block.Length - at)
        {
            throw Malformed();
        }

        var bytes = block.Slice(at, length);
        at += length;
        return isCoded ? Decode(bytes) : Encoding.Latin1.GetString(bytes);
    }

    /// <param name="isKept">True if the receiver should add the field to its table.</param>
    public static void WriteField(IBufferWriter<byte> block, string name, string value, bool isKept = false)
    {
        block.GetSpan(1)[0] = isKept ? (byte)0x40 : (byte)0;
        block.Advance(1);
        WriteString(block, name);
        WriteString(block, value);
    }

    public static Http2Exception Malformed() =>
        new(Http2Error.Compression, "malformed header block");

    private static string Decode(ReadOnlySpan<byte> coded)
    {
        var room = ArrayPool<byte>.Shared.Rent(Huffman.DecodedLengthMax(coded.Length));
        try
        {
            var length = Huffman.Decode(coded, room);
            return length >= 0 ? Encoding.Latin1.GetString(room, 0, length) : throw Malformed();
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(room);
        }
    }

    private static void WriteString(IBufferWriter<byte> block, string text)
    {
        var span = block.GetSpan(text.Length + 5);
        var at = WriteLength(span, text.Length);
        Encoding.Latin1.GetBytes(text, span[at..]);
        block.Advance(at + text.Length);
    }

    private static int WriteLength(Span<byte> span, int value)
    {
        if (value < 0x7f)
        {
            span[0] = (byte)value;
            return 1;
        }

        span[0] = 0x7f;
        var at = 1;
        for (value -= 0x7f; value >= 0x80; value >>= 7)
        {
            span[at++] = (byte)(value | 0x80);
        }

        span[at++] = (byte)value;
        return at;
    }
}
