using Kv.Common.Platform;

namespace Kv.Node.Diagnostics;

/// <summary>A write-only stream without a buffer.</summary>
internal abstract class WriteOnlyStream : SequentialStream
{
    public override bool CanWrite => true;

    public abstract override void Write(ReadOnlySpan<byte> buffer);

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override void Flush()
    {
    }
}
