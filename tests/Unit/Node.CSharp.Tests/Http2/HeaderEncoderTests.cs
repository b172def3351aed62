using Kv.Node.Api.Http2;
using Xunit;

namespace Kv.Node.Tests.Http2;

/// <summary>Tests that a client with a header table can decode the blocks.</summary>
public sealed class HeaderEncoderTests
{
    private const string Start = ":status: 200|content-type: application/grpc";

    private static readonly CommonHeader ContentType = new(
        added: [0x5f, 16, .. "application/grpc"u8], plain: [0x0f, 0x10, 16, .. "application/grpc"u8]);

    private static readonly CommonHeader Trailer = new(added: [0x40, 1, (byte)'a', 1, (byte)'0'], plain: [0x00, 1, (byte)'a', 1, (byte)'0']);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Blocks_are_read_in_whatever_order_they_go_out(int seed)
    {
        var random = new Random(seed);
        for (var connection = 0; connection < 100; connection++)
        {
            var encoder = new HeaderEncoder();
            var client = new HeaderDecoder(static _ => null);
            for (var i = 0; i < 30; i++)
            {
                switch (random.Next(6))
                {
                    case 0:
                        Assert.Equal(":status: 404|b: 1", Read(client, encoder.Encode(404, [("b", "1")])));
                        break;
                    case 1:
                        Assert.Equal("b: 1|c: 2", Read(client, encoder.Encode(null, [("b", "1"), ("c", "2")])));
                        break;
                    case 2 when random.Next(10) == 0:
                        encoder.SetTableSize((uint)random.Next(2 * HeaderTable.SizeMax));
                        break;
                    case 3:
                        Assert.Equal("a: 0", Read(client, WriteEnd(encoder)));
                        break;
                    default:
                        Assert.Equal(Start, Read(client, WriteStart(encoder)));
                        break;
                }
            }
        }
    }

    [Theory]
    [InlineData(4096, 2, 1)]
    [InlineData(0, 20, 5)]
    public void What_was_sent_before_takes_no_room(uint tableSize, int startBytes, int endBytes)
    {
        var encoder = new HeaderEncoder();
        encoder.SetTableSize(tableSize);
        WriteStart(encoder);
        WriteEnd(encoder);
        Assert.Equal(endBytes, WriteEnd(encoder).Length);
        Assert.Equal(startBytes, WriteStart(encoder).Length);
    }

    [Fact]
    public void A_client_that_wants_a_smaller_table_is_told_first_that_it_is_empty()
    {
        var encoder = new HeaderEncoder();
        WriteStart(encoder);
        encoder.SetTableSize(100);
        Assert.Equal(0x20, WriteStart(encoder)[0]);
        Assert.Equal(0x88, WriteStart(encoder)[0]);
    }

    private static byte[] WriteStart(HeaderEncoder encoder) => Write(encoder, ContentType, hasStatus: true);

    private static byte[] WriteEnd(HeaderEncoder encoder) => Write(encoder, Trailer, hasStatus: false);

    private static byte[] Write(HeaderEncoder encoder, CommonHeader header, bool hasStatus)
    {
        var block = new byte[header.Plain.Length + 2];
        return block[..encoder.Write(block, header, hasStatus)];
    }

    private static string Read(HeaderDecoder client, ReadOnlySpan<byte> block) =>
        string.Join('|', client.Decode(block).Fields.Select(field => $"{field.Name}: {field.Value}"));
}
