using System.Globalization;
using System.Text;

namespace Bench.Http2;

/// <summary>Reads the gRPC status from the header blocks of responses. It stores only the statuses of the server's dynamic table.
/// Servers never refer to evicted entries, so their sizes do not matter.</summary>
internal sealed class ResponseHeaders
{
    /// <summary>The block has no status, so the response continues.</summary>
    public const int NoStatus = -1;

    private const int StaticEntries = 61;
    private const int OtherName = -2;

    // A table of 4,096 bytes has at most 128 entries of 32 bytes or more.
    private readonly int[] _statuses = new int[128];
    private int _added;

    // "grpc-status" with the Huffman code of RFC 7541, appendix B.
    private static ReadOnlySpan<byte> CodedName => [0x9a, 0xca, 0xc8, 0xb2, 0x12, 0x34, 0xda, 0x8f];

    /// <summary>The gRPC status in the block, or <see cref="NoStatus"/>.</summary>
    public int Read(ReadOnlySpan<byte> block)
    {
        var found = NoStatus;
        while (!block.IsEmpty)
        {
            var first = block[0];
            if ((first & 0x80) != 0)
            {
                found = Max(found, Entry(ReadNumber(ref block, 7)));
                continue;
            }

            if ((first & 0xE0) == 0x20)
            {
                ReadNumber(ref block, 5); // the new table size
                continue;
            }

            var isAdded = (first & 0x40) != 0;
            var index = ReadNumber(ref block, isAdded ? 6 : 4);
            var isStatus = index == 0 ? IsStatusName(ref block) : Entry(index) >= 0;
            var value = ReadText(ref block, out _);
            var status = isStatus ? int.Parse(Encoding.ASCII.GetString(value), CultureInfo.InvariantCulture) : OtherName;
            found = Max(found, status);
            if (isAdded)
            {
                _statuses[_added++ & 127] = status;
            }
        }

        return found;
    }

    private static int Max(int found, int status) => status >= 0 ? status : found;

    private int Entry(int index) =>
        index <= StaticEntries ? OtherName : _statuses[(_added - (index - StaticEntries)) & 127];

    private static bool IsStatusName(ref ReadOnlySpan<byte> block)
    {
        var name = ReadText(ref block, out var isCoded);
        return name.SequenceEqual(isCoded ? CodedName : "grpc-status"u8);
    }

    private static ReadOnlySpan<byte> ReadText(ref ReadOnlySpan<byte> block, out bool isCoded)
    {
        isCoded = (block[0] & 0x80) != 0;
        var length = ReadNumber(ref block, 7);
        var text = block[..length];
        block = block[length..];
        return text;
    }

    private static int ReadNumber(ref ReadOnlySpan<byte> block, int bits)
    {
        var most = (1 << bits) - 1;
        var number = block[0] & most;
        var at = 1;
        if (number == most)
        {
            for (var shift = 0; ; shift += 7)
            {
                var next = block[at++];
                number += (next & 0x7F) << shift;
                if (next < 0x80)
                {
                    break;
                }
            }
        }

        block = block[at..];
        return number;
    }
}
