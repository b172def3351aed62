// HTTP/2 frames (RFC 9113 §4.1, §6): a header of nine bytes, followed by the payload.
using System.Buffers.Binary;

namespace Kv.Node.Api.Http2;

internal enum FrameType : byte
{
    Data = 0,
    Headers = 1,
    Priority = 2,
    Reset = 3,
    Settings = 4,
    PushPromise = 5,
    Ping = 6,
    GoAway = 7,
    WindowUpdate = 8,
    Continuation = 9,
}

/// <summary>The frame flags used here.</summary>
[Flags]
internal enum FrameFlags : byte
{
    None = 0,
    EndStream = 0x1,

    /// <summary>The same bit, in SETTINGS and PING frames.</summary>
    Ack = EndStream,
    EndHeaders = 0x4,
    Padded = 0x8,
    Priority = 0x20,
}

/// <summary>The header of an HTTP/2 frame. <c>Length</c> is the length of the payload, and stream 0 is the connection.</summary>
internal readonly record struct Frame(int Length, FrameType Type, FrameFlags Flags, int Stream)
{
    public const int HeaderBytes = 9;

    /// <summary>Maximum payload in bytes: the default of HTTP/2, which this server keeps.</summary>
    public const int LengthMax = 16_384;

    public const int PriorityBytes = 5;

    public bool Has(FrameFlags flag) => (Flags & flag) != 0;

    public static Frame Read(ReadOnlySpan<byte> header) => new(
        BinaryPrimitives.ReadInt32BigEndian(header) >>> 8,
        (FrameType)header[3],
        (FrameFlags)header[4],
        BinaryPrimitives.ReadInt32BigEndian(header[5..]) & int.MaxValue);

    /// <returns>The rest of the target.</returns>
    public Span<byte> Write(Span<byte> target)
    {
        BinaryPrimitives.WriteInt32BigEndian(target, (Length << 8) | (byte)Type);
        target[4] = (byte)Flags;
        BinaryPrimitives.WriteInt32BigEndian(target[5..], Stream);
        return target[HeaderBytes..];
    }

    /// <exception cref="Http2Exception">The frame is malformed.</exception>
    public void Require(bool isTrue, Http2Error error)
    {
        if (!isTrue)
        {
            throw new Http2Exception(error, $"a frame of type {(byte)Type} is malformed");
        }
    }

    /// <summary>Checks a priority. Priorities are not used, but a stream cannot depend on itself (RFC 7540 §5.3.1).</summary>
    public void CheckPriority(ReadOnlySpan<byte> payload)
    {
        Require(payload.Length >= PriorityBytes, Http2Error.FrameSize);
        Require((BinaryPrimitives.ReadInt32BigEndian(payload) & int.MaxValue) != Stream, Http2Error.Protocol);
    }

    /// <summary>Returns the payload without padding and priority.</summary>
    public ReadOnlySpan<byte> Content(ReadOnlySpan<byte> payload)
    {
        var padding = 0;
        if (Has(FrameFlags.Padded))
        {
            Require(!payload.IsEmpty, Http2Error.FrameSize);
            padding = payload[0];
            payload = payload[1..];
        }

        if (Type == FrameType.Headers && Has(FrameFlags.Priority))
        {
            CheckPriority(payload);
            payload = payload[PriorityBytes..];
        }

        Require(padding <= payload.Length, Http2Error.Protocol);
        return payload[..^padding];
    }
}
