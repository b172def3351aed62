using System.Buffers.Binary;
using Kv.Core;
using Kv.Node.Storage.Log;
using Xunit;

namespace Kv.Node.Tests.Storage.Log;

/// <summary>Tests that a file with a later format version is refused, even if it is otherwise valid.</summary>
public sealed class FormatVersionTests
{
    [Fact]
    public void A_segment_of_a_later_version_is_told_apart_from_a_damaged_one()
    {
        var header = new byte[WalFormat.HeaderBytes];
        foreach (var isReused in new[] { false, true })
        {
            new SegmentHeader(new WalIdentity(1, 2), 1, 1, 0, 128, 8192, isReused).Write(header);
            Assert.Equal(isReused, SegmentHeader.Read(header, out _, out _)?.IsReused);
        }

        BinaryPrimitives.WriteUInt32LittleEndian(header.AsSpan(8), WalFormat.ReusedVersion + 1);
        Assert.Null(SegmentHeader.Read(header, out _, out var reason));
        Assert.Equal("the segment header is damaged", reason);

        BinaryPrimitives.WriteUInt32LittleEndian(header.AsSpan(60), Crc32C.Append(0, header.AsSpan(0, 60)));
        Assert.Null(SegmentHeader.Read(header, out _, out reason));
        Assert.Equal("format version 3 is not supported by this release", reason);
    }
}
