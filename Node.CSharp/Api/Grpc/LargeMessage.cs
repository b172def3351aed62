using System.Buffers;
using System.Collections;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Kv.Core;
using Kv.Node.Api.Http2;

namespace Kv.Node.Api.Grpc;

/// <summary>A message that exceeds a frame or the client's current window. It is encoded only as fast as the client receives it,
/// so that a client cannot use up memory by not reading large responses. Rows are shared with the store.</summary>
internal sealed class LargeMessage
{
    /// <summary>Fields above this size are encoded in several steps.</summary>
    private const int StepBytes = 16 << 10;

    /// <summary>The wire type of nested messages and bytes, which start with their length.</summary>
    private const int LengthDelimited = 2;

    /// <summary>Two 32-bit varints.</summary>
    private const int HeadBytesMax = 10;

    private readonly ArrayBufferWriter<byte> _piece = new(Frame.LengthMax);
    private readonly IEnumerator<int> _steps;
    private int _sent;

    /// <param name="length">The length of the message with its prefix.</param>
    public LargeMessage(IMessage message, int length)
    {
        GrpcMessage.WritePrefix(_piece.GetSpan(GrpcMessage.PrefixBytes), length);
        _piece.Advance(GrpcMessage.PrefixBytes);
        _steps = Encode(_piece, message).GetEnumerator();
    }

    /// <param name="encoded">A message that is already encoded, with its prefix.</param>
    public LargeMessage(ReadOnlySpan<byte> encoded)
    {
        _piece.Write(encoded);
        _steps = Enumerable.Empty<int>().GetEnumerator();
    }

    /// <summary>Sends a frame if the client's windows allow it.</summary>
    /// <returns>True if the message is complete.</returns>
    public bool SendNext(GrpcCall call, FrameWriter writer)
    {
        _sent += writer.WriteData(call, _piece.WrittenSpan[_sent..]);
        // A short rest joins the next piece, so that the frames are full.
        return _piece.WrittenCount - _sent <= Math.Min(_sent, Frame.LengthMax) && !TryEncodeMore();
    }

    /// <summary>Encodes a message. The order of its fields may differ from the usual one.</summary>
    /// <returns>The number of bytes written by each step.</returns>
    public static IEnumerable<int> Encode(IBufferWriter<byte> output, IMessage message)
    {
        var rest = message.Descriptor.Parser.ParseFrom([]);
        foreach (var field in message.Descriptor.Fields.InFieldNumberOrder())
        {
            var value = field.Accessor.GetValue(message);
            if (field.FieldType == FieldType.Message || value is ByteString { Length: > StepBytes })
            {
                foreach (var part in value as IList ?? new[] { value })
                {
                    if (part is null)
                    {
                        continue;
                    }

                    var nested = part as IMessage;
                    var size = nested?.CalculateSize() ?? ((ByteString)part).Length;
                    var head = EncodeHead(output, field, size);
                    // A range has thousands of small rows, which need no iterators of their own.
                    if (nested is not null && size <= StepBytes)
                    {
                        nested.WriteTo(output.GetSpan(size)[..size]);
                        output.Advance(size);
                        yield return head + size;
                        continue;
                    }

                    yield return head;
                    foreach (var step in nested is null ? Encode(output, (ByteString)part) : Encode(output, nested))
                    {
                        yield return step;
                    }
                }
            }
            else if (value is IList list)
            {
                var copy = (IList)field.Accessor.GetValue(rest);
                foreach (var element in list)
                {
                    copy.Add(element);
                }
            }
            else if (field.RealContainingOneof is null)
            {
                field.Accessor.SetValue(rest, value);
            }
            else
            {
                throw new NotSupportedException($"cannot encode the field {field.FullName} in steps");
            }
        }

        rest.WriteTo(output);
        yield return rest.CalculateSize();
    }

    private static IEnumerable<int> Encode(IBufferWriter<byte> output, ByteString bytes)
    {
        for (var at = 0; at < bytes.Length; at += StepBytes)
        {
            var slice = bytes.Memory[at..Math.Min(bytes.Length, at + StepBytes)];
            output.Write(slice.Span);
            yield return slice.Length;
        }
    }

    /// <summary>Writes a field's tag and size, and returns their length.</summary>
    private static int EncodeHead(IBufferWriter<byte> output, FieldDescriptor field, int size)
    {
        var head = output.GetSpan(HeadBytesMax);
        var length = FieldWriter.WriteVarint(head, (uint)((field.FieldNumber << 3) | LengthDelimited));
        length += FieldWriter.WriteVarint(head[length..], (uint)size);
        output.Advance(length);
        return length;
    }

    private bool TryEncodeMore()
    {
        var rest = _piece.WrittenSpan[_sent..];
        _piece.ResetWrittenCount();
        _piece.Write(rest);
        _sent = 0;
        while (_piece.WrittenCount < Frame.LengthMax && _steps.MoveNext())
        {
        }

        return _piece.WrittenCount > 0;
    }
}
