using System.Buffers;
using System.IO.Pipelines;
using Kv.Node.Api.Http2;

namespace Kv.Node.Tests.Http2;

/// <summary>A received frame.</summary>
internal sealed record Received(Frame Frame, byte[] Payload);

/// <summary>Reads frames from a pipe.</summary>
internal static class FrameReading
{
    /// <summary>Reads the next frame; null at the end.</summary>
    public static async Task<Received?> ReadFrameAsync(this PipeReader reader)
    {
        while (true)
        {
            var read = await reader.ReadAsync();
            var buffer = read.Buffer;
            if (buffer.Length >= Frame.HeaderBytes)
            {
                var header = new byte[Frame.HeaderBytes];
                buffer.Slice(0, header.Length).CopyTo(header);
                var frame = Frame.Read(header);
                if (buffer.Length >= header.Length + frame.Length)
                {
                    var payload = buffer.Slice(header.Length, frame.Length);
                    var received = new Received(frame, payload.ToArray());
                    reader.AdvanceTo(payload.End);
                    return received;
                }
            }

            if (read.IsCompleted)
            {
                return buffer.IsEmpty ? null : throw new EndOfStreamException("the last frame is incomplete");
            }

            reader.AdvanceTo(buffer.Start, buffer.End);
        }
    }
}
