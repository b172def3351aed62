using System.Buffers.Binary;
using Kv.Core;

namespace Kv.Node.Storage.Log;

/// <summary>Writes and checks the format of records: checksum, length, checksum of the previous record, type,
/// payload, and zeros up to a multiple of eight. The checksum also covers the segment and offset, so that a record
/// after damage can be recognized, but only at its original position.</summary>
internal static class RecordCodec
{
    private const int LengthAt = 4;
    private const int PreviousAt = 8;
    private const int TypeAt = 12;

    /// <summary>Writes the header without its checksum and clears the padding. The caller fills in the payload.</summary>
    public static void WriteHeader(Span<byte> record, RecordType type, int payload)
    {
        record[..WalFormat.RecordHeaderBytes].Clear();
        record[(WalFormat.RecordHeaderBytes + payload)..].Clear();
        BinaryPrimitives.WriteUInt32LittleEndian(record[LengthAt..], (uint)payload);
        record[TypeAt] = (byte)type;
    }

    /// <summary>Completes a filled record with the previous record's checksum and returns its own checksum.</summary>
    public static uint Seal(Span<byte> record, uint seed, long offset, uint previous)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(record[PreviousAt..], previous);
        var crc = Checksum(record, seed, offset);
        BinaryPrimitives.WriteUInt32LittleEndian(record, crc);
        return crc;
    }

    /// <summary>Creates the record that ends a segment. Its checksum is determined by the records before it.</summary>
    public static byte[] MakeEnd(uint seed, long offset, uint previous, out uint crc)
    {
        var record = new byte[WalFormat.RecordBytes(0)];
        WriteHeader(record, RecordType.End, 0);
        crc = Seal(record, seed, offset, previous);
        return record;
    }

    /// <summary>Returns false if no record can start with these bytes. This check avoids most checksum calculations.</summary>
    public static bool MayBegin(ReadOnlySpan<byte> header) =>
        header[TypeAt] is > (byte)RecordType.None and <= (byte)RecordType.End
        && !header[(TypeAt + 1)..WalFormat.RecordHeaderBytes].ContainsAnyExcept((byte)0);

    /// <summary>Returns true if this offset holds a complete, undamaged record of this segment, regardless of what precedes
    /// it.</summary>
    public static bool TryRead(BufferedFileReader segment, uint seed, long offset, out RecordView record)
    {
        record = default;
        var header = segment.At(offset, WalFormat.RecordHeaderBytes);
        if (header.Length < WalFormat.RecordHeaderBytes)
        {
            return false;
        }

        var payload = BinaryPrimitives.ReadUInt32LittleEndian(header[LengthAt..]);
        if (payload > int.MaxValue - WalFormat.RecordHeaderBytes - WalFormat.Alignment
            || WalFormat.RecordBytes((int)payload) > segment.Length - offset)
        {
            return false;
        }

        var bytes = segment.At(offset, WalFormat.RecordBytes((int)payload));
        var crc = BinaryPrimitives.ReadUInt32LittleEndian(bytes);
        if (Checksum(bytes, seed, offset) != crc)
        {
            return false;
        }

        record = new RecordView(
            (RecordType)bytes[TypeAt],
            BinaryPrimitives.ReadUInt32LittleEndian(bytes[PreviousAt..]),
            crc,
            offset + bytes.Length,
            bytes,
            bytes.Slice(WalFormat.RecordHeaderBytes, (int)payload));
        return true;
    }

    private static uint Checksum(ReadOnlySpan<byte> record, uint seed, long offset) =>
        Crc32C.Append(Crc32C.Append(seed, (ulong)offset), record[LengthAt..]);
}

/// <summary>An undamaged record. Its bytes are valid until more of the segment is read.</summary>
internal readonly ref struct RecordView(
    RecordType type,
    uint previous,
    uint crc,
    long end,
    ReadOnlySpan<byte> bytes,
    ReadOnlySpan<byte> payload)
{
    /// <summary>May be a type that this release does not support.</summary>
    public RecordType Type { get; } = type;

    /// <summary>Checksum of the previous record.</summary>
    public uint Previous { get; } = previous;

    /// <summary>Checksum of this record.</summary>
    public uint Crc { get; } = crc;

    /// <summary>Offset after the record.</summary>
    public long End { get; } = end;

    /// <summary>The whole record, with its header and padding.</summary>
    public ReadOnlySpan<byte> Bytes { get; } = bytes;

    public ReadOnlySpan<byte> Payload { get; } = payload;
}
