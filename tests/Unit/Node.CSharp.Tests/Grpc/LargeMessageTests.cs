using System.Buffers;
using Google.Protobuf;
using Kv.Common.Protos;
using Kv.Node.Api.Grpc;
using Kv.Node.Api.Json;
using Xunit;

namespace Kv.Node.Tests.Grpc;

/// <summary>Tests that a message written in steps equals the one written at once.</summary>
public sealed class LargeMessageTests
{
    private const int LongestStep = 40 << 10;

    public static TheoryData<IMessage> Messages => new()
    {
        new RangeResponse(),
        Range(3, 100_000),
        Range(20_000, 10),
        new RangeResponse { Header = new ResponseHeader { Revision = 7 }, Kvs = { Pair(0, 1_500_000) }, More = true, Count = 9 },
        new TxnResponse
        {
            Header = new ResponseHeader { ClusterId = ulong.MaxValue, Revision = -1 },
            Succeeded = true,
            Responses =
            {
                new ResponseOp { ResponseRange = Range(5, 90_000) },
                new ResponseOp { ResponsePut = new PutResponse() },
                new ResponseOp { ResponseTxn = new TxnResponse { Responses = { new ResponseOp { ResponseRange = Range(1_000, 500) } } } },
            },
        },
        new StatusResponse { Errors = { "one", new string('x', 100_000) }, DbSize = 5, DowngradeInfo = new() },
    };

    [Theory]
    [MemberData(nameof(Messages))]
    public void As_protobuf(IMessage message)
    {
        ArgumentNullException.ThrowIfNull(message);
        var output = new ArrayBufferWriter<byte>();
        var longest = Longest(LargeMessage.Encode(output, message), () => output.WrittenCount);

        Assert.Equal(message.CalculateSize(), output.WrittenCount);
        Assert.Equal(message, message.Descriptor.Parser.ParseFrom(output.WrittenSpan));
        Assert.InRange(longest, 0, Math.Max(LongestStep, LongestText(message)));
    }

    [Theory]
    [MemberData(nameof(Messages))]
    public void As_json(IMessage message)
    {
        ArgumentNullException.ThrowIfNull(message);
        var output = new ArrayBufferWriter<byte>();
        int longest;
        using (var json = ProtoJsonWriter.Create(output))
        {
            longest = Longest(ProtoJsonWriter.WriteSteps(json, message), () => (int)json.BytesCommitted + json.BytesPending);
        }

        var read = message.Descriptor.Parser.ParseFrom([]);
        ProtoJsonReader.Read(new ReadOnlySequence<byte>(output.WrittenMemory), read);
        Assert.Equal(message, read);
        Assert.InRange(longest, 0, Math.Max(LongestStep, LongestText(message)));
    }

    /// <summary>Runs all steps.</summary>
    /// <returns>The size of the longest step in bytes.</returns>
    private static int Longest<T>(IEnumerable<T> steps, Func<int> written)
    {
        var (longest, before) = (0, 0);
        foreach (var _ in steps)
        {
            longest = Math.Max(longest, written() - before);
            before = written();
        }

        return Math.Max(longest, written() - before);
    }

    /// <summary>Strings are never split, since no response contains long ones.</summary>
    private static int LongestText(IMessage message) =>
        message is StatusResponse status ? status.Errors.Max(text => text.Length) + 1_000 : 0;

    private static RangeResponse Range(int count, int valueBytes)
    {
        var response = new RangeResponse { Header = new ResponseHeader { Revision = 5 }, Count = count };
        response.Kvs.AddRange(Enumerable.Range(0, count).Select(i => Pair(i, valueBytes)));
        return response;
    }

    private static KeyValue Pair(int key, int valueBytes)
    {
        var value = new byte[valueBytes];
        new Random(key).NextBytes(value);
        return new KeyValue { Key = ByteString.CopyFromUtf8($"k{key}"), Value = ByteString.CopyFrom(value), Version = 1, ModRevision = key };
    }
}
