using System.Buffers;

namespace Kv.Node.Api.Http2;

/// <summary>Lets an encoder write straight into the connection's output, and inserts the headers of the frames. Requires the writer's
/// lock, and windows with room for all bytes.</summary>
/// <param name="length">The exact number of bytes that will be written.</param>
internal sealed class DataFrames(FrameWriter writer, Http2Stream stream, int length) : IBufferWriter<byte>
{
    private int _left = length;
    private int _leftInFrame;

    /// <summary>Returns the rest of the frame, whatever the hint. Protobuf's encoder accepts any size.</summary>
    public Span<byte> GetSpan(int sizeHint = 0)
    {
        if (_leftInFrame == 0 && _left > 0)
        {
            _leftInFrame = Math.Min(_left, Frame.LengthMax);
            new Frame(_leftInFrame, FrameType.Data, FrameFlags.None, stream.Id).Write(writer.GetSpan(Frame.HeaderBytes + _leftInFrame));
            writer.Advance(Frame.HeaderBytes);
            writer.CountData(stream, _leftInFrame);
        }

        return writer.GetSpan(_leftInFrame)[.._leftInFrame];
    }

    public Memory<byte> GetMemory(int sizeHint = 0) => throw new NotSupportedException();

    public void Advance(int count)
    {
        writer.Advance(count);
        (_left, _leftInFrame) = (_left - count, _leftInFrame - count);
    }
}
