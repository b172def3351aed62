using Google.Protobuf;
using Google.Protobuf.Reflection;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Grpc;

/// <summary>Limits the requests that exceed the size of an ordinary one. They are received and parsed before
/// the permissions for their keys are checked.</summary>
/// <param name="bytesMax">The size of the largest request.</param>
internal sealed class LargeRequests(int bytesMax)
{
    /// <summary>Each field can become an object. The largest valid change has fewer.</summary>
    private const int FieldsMax = 3_000_000;

    /// <summary>The same limit for the messages in a request as JSON.</summary>
    private const int ObjectsMax = 1_000_000;

    /// <summary>The depth of a put in a change is 3.</summary>
    private const int DepthMax = 8;

    /// <summary>Decoding and replicating a request takes several times its size.</summary>
    private const int MemoryShare = 8;

    /// <summary>Base64 and field names make JSON larger than protobuf.</summary>
    public int JsonBytesMax => bytesMax;

    public int MessageBytesMax => Math.Min(bytesMax, ChangeLimits.MessageBytesMax);

    public static LargeRequests OfProcess()
    {
        var share = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / MemoryShare;
        return new((int)Math.Min(2 * ChangeLimits.MessageBytesMax, share));
    }

    /// <exception cref="EtcdException">Parsing the body would create too many objects.</exception>
    public static void RequireFewObjects(ReadOnlySpan<byte> json)
    {
        if (json.Count((byte)'{') > ObjectsMax)
        {
            throw ChangeErrors.TooManyFields(ObjectsMax);
        }
    }

    /// <exception cref="EtcdException">Parsing the message would create too many objects.</exception>
    public static void RequireFewFields(ArraySegment<byte> message, MessageDescriptor type)
    {
        var left = FieldsMax;
        CountFields(message, type, depth: 0, ref left);
    }

    private static void CountFields(ReadOnlySpan<byte> rest, MessageDescriptor type, int depth, ref int left)
    {
        if (depth > DepthMax)
        {
            throw ChangeErrors.InvalidOperation;
        }

        while (!rest.IsEmpty)
        {
            if (--left < 0)
            {
                throw ChangeErrors.TooManyFields(FieldsMax);
            }

            var tag = (uint)ReadVarint(ref rest);
            ulong length = WireFormat.GetTagWireType(tag) switch
            {
                WireFormat.WireType.Varint => (ulong)rest.IndexOfAnyInRange<byte>(0, 0x7f) + 1,
                WireFormat.WireType.Fixed32 => sizeof(uint),
                WireFormat.WireType.Fixed64 => sizeof(ulong),
                WireFormat.WireType.LengthDelimited => ReadVarint(ref rest),
                _ => 0UL,
            };

            // The parser stops at a truncated field, and reports it.
            var content = rest[..(int)Math.Min(length, (ulong)rest.Length)];
            rest = rest[content.Length..];
            var field = type.FindFieldByNumber(WireFormat.GetTagFieldNumber(tag));
            if (WireFormat.GetTagWireType(tag) == WireFormat.WireType.LengthDelimited
                && field is { FieldType: FieldType.Message })
            {
                CountFields(content, field.MessageType, depth + 1, ref left);
            }
        }
    }

    private static ulong ReadVarint(ref ReadOnlySpan<byte> rest)
    {
        ulong value = 0;
        for (var shift = 0; !rest.IsEmpty; shift += 7)
        {
            var part = rest[0];
            rest = rest[1..];
            value |= shift < 64 ? (ulong)(part & 0x7f) << shift : 0;
            if (part < 0x80)
            {
                break;
            }
        }

        return value;
    }
}
