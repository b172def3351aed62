using Google.Protobuf;
using Kv.Common.Protos;
using Kv.Node.Api.Kv;
using Xunit;

namespace Kv.Node.Tests.Grpc;

/// <summary>Tests put requests whose value is read without a copy.</summary>
public sealed class PutParsingTests
{
    [Fact]
    public void The_value_is_not_copied()
    {
        var put = new PutRequest { Key = Requests.Text("k"), Value = Requests.Text("value"), Lease = 7, PrevKv = true };
        byte[] bytes = [1, 2, 3, .. put.ToByteArray(), 4];
        var read = new PutRequest();
        KvMessages.Parse(read, new ArraySegment<byte>(bytes, 3, bytes.Length - 4));
        Assert.Equal(put, read);

        bytes[bytes.AsSpan().IndexOf("value"u8)] = (byte)'V';
        Assert.Equal("Value", read.Value.ToStringUtf8());
    }

    [Fact]
    public void Every_message_is_read_as_protobuf_reads_it()
    {
        var random = new Random(20);
        var puts = 0;
        for (var i = 0; i < 20_000; i++)
        {
            var message = AnyMessage(random);
            var expected = Read(() => PutRequest.Parser.ParseFrom(message));
            var read = Read(() =>
            {
                var request = new PutRequest();
                KvMessages.Parse(request, message);
                return request;
            });
            Assert.True(Equals(expected, read), Convert.ToHexString(message));
            puts += expected is null ? 0 : 1;
        }

        Assert.InRange(puts, 5_000, 15_000);
    }

    private static PutRequest? Read(Func<PutRequest> read)
    {
        try
        {
            return read();
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }

    /// <summary>Creates messages with fields in any order, some of them unknown or repeated. Half of the messages are
    /// damaged.</summary>
    private static byte[] AnyMessage(Random random)
    {
        var fields = Enumerable.Range(0, random.Next(6)).SelectMany(_ => AnyField(random)).ToArray();
        if (fields.Length == 0 || random.Next(2) == 0)
        {
            return fields;
        }

        fields[random.Next(fields.Length)] = (byte)random.Next(256);
        return fields[..random.Next(1, fields.Length + 1)];
    }

    private static byte[] AnyField(Random random)
    {
        var text = ByteString.CopyFrom([.. Enumerable.Range(0, random.Next(200)).Select(_ => (byte)random.Next(256))]);
        return random.Next(6) switch
        {
            0 => new PutRequest { Key = text }.ToByteArray(),
            1 or 2 => new PutRequest { Value = text }.ToByteArray(),
            3 => new PutRequest { Lease = random.NextInt64(), IgnoreLease = random.Next(2) == 0 }.ToByteArray(),
            // A group, which puts do not have, with content that looks like a value.
            4 => [0x7B, .. new PutRequest { Value = text }.ToByteArray(), 0x7C],
            _ => new LeaseGrantResponse { ID = 5, TTL = 6, Error = "unknown to puts" }.ToByteArray(),
        };
    }
}
