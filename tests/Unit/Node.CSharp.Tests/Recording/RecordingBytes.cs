using System.Buffers.Binary;
using Kv.Core;
using Kv.Node.Recording;

namespace Kv.Node.Tests.Recording;

/// <summary>Modifies recordings without invalidating their checksums.</summary>
internal static class RecordingBytes
{
    /// <summary>Updates the checksums of a segment's blocks.</summary>
    public static void Reseal(byte[] segment)
    {
        for (var at = RecordingFormat.Magic.Length; at < segment.Length;)
        {
            var length = BinaryPrimitives.ReadInt32LittleEndian(segment.AsSpan(at));
            var payload = segment.AsSpan(at + RecordingFormat.BlockHeaderBytes, length);
            BinaryPrimitives.WriteUInt32LittleEndian(
                segment.AsSpan(at + 4), Crc32C.Append(Crc32C.Append(0, segment.AsSpan(at, 4)), payload));
            at += RecordingFormat.BlockHeaderBytes + length;
        }
    }

    /// <summary>The position of a step's fingerprint, which follows the length, the type and the time.</summary>
    /// <param name="segment">The bytes of the segment.</param>
    /// <param name="offset">The offset of the step.</param>
    public static long FingerprintAt(byte[] segment, long offset)
    {
        var fields = new FieldReader(segment.AsMemory((int)offset));
        _ = (fields.Varint(), fields.Byte(), fields.Varint());
        return offset + fields.Position;
    }

    /// <summary>The position of the last byte of a record.</summary>
    /// <param name="segment">The bytes of the segment.</param>
    /// <param name="offset">The offset of the record.</param>
    public static long LastAt(byte[] segment, long offset)
    {
        var fields = new FieldReader(segment.AsMemory((int)offset));
        return offset + (long)fields.Varint() + fields.Position - 1;
    }
}
