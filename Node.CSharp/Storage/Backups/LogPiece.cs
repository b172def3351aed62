using System.Buffers;
using System.Buffers.Binary;
using K4os.Compression.LZ4;
using Kv.Core;
using Kv.Core.Raft;
using Kv.Node.Storage.Log;

namespace Kv.Node.Storage.Backups;

/// <summary>Collects entries and encodes them as one object of a backup: a header, then all entries as one compressed
/// block.</summary>
internal sealed class LogPiece(ulong clusterId)
{
    /// <summary>Size at which a piece is full.</summary>
    public const int BytesMax = 4 << 20;

    /// <summary>Maximum size of a block. A larger value is treated as damage instead of allocating memory for it.</summary>
    private const int BlockBytesMax = 256 << 20;

    /// <summary>Magic, cluster id, first index, block size, checksum of the header and the block.</summary>
    private const int HeaderBytes = 8 + 8 + 8 + 4 + 4;

    /// <summary>Term, second, kind and length.</summary>
    private const int EntryHeaderBytes = 8 + 8 + 1 + 4;

    private readonly ArrayBufferWriter<byte> _block = new();
    private byte[] _encoded = [];
    private ulong _first;

    /// <summary>The last digit is the format version.</summary>
    private static ReadOnlySpan<byte> Magic => "kvblog\n1"u8;

    public bool IsEmpty => _block.WrittenCount == 0;

    /// <summary>True if the entry belongs into the next piece.</summary>
    public bool IsFullFor(EntryView entry) => !IsEmpty && _block.WrittenCount + EntryHeaderBytes + entry.Data.Length > BytesMax;

    /// <param name="second">When the entry was written, in seconds since 1970.</param>
    public void Add(EntryView entry, long second)
    {
        if (IsEmpty)
        {
            _first = entry.Index;
        }

        var length = EntryHeaderBytes + entry.Data.Length;
        var target = _block.GetSpan(length);
        BinaryPrimitives.WriteUInt64LittleEndian(target, entry.Term);
        BinaryPrimitives.WriteInt64LittleEndian(target[8..], second);
        target[16] = (byte)entry.Kind;
        BinaryPrimitives.WriteInt32LittleEndian(target[17..], entry.Data.Length);
        entry.Data.Span.CopyTo(target[EntryHeaderBytes..]);
        _block.Advance(length);
    }

    /// <summary>Starts the next piece with the same memory.</summary>
    public void Clear() => _block.ResetWrittenCount();

    /// <summary>Returns the object, which is valid until the next call.</summary>
    public ReadOnlyMemory<byte> Encode()
    {
        var block = _block.WrittenSpan;
        var room = HeaderBytes + LZ4Codec.MaximumOutputSize(block.Length);
        if (_encoded.Length < room)
        {
            _encoded = new byte[room];
        }

        var bytes = _encoded;
        Magic.CopyTo(bytes);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(8), clusterId);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(16), _first);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(24), block.Length);
        var length = HeaderBytes + LZ4Codec.Encode(block, bytes.AsSpan(HeaderBytes));
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(28), Checksum(bytes.AsSpan(0, length)));
        return bytes.AsMemory(0, length);
    }

    /// <summary>Decodes an object.</summary>
    /// <exception cref="InvalidDataException">The object is damaged or not the named one.</exception>
    public static IReadOnlyList<TimedEntry> Decode(ReadOnlySpan<byte> bytes, ulong clusterId, LogPieceName name)
    {
        Require(bytes.Length > HeaderBytes && bytes.StartsWith(Magic[..7]), "it is not a part of a log");
        Require(bytes[7] == Magic[7], "its format is not supported by this release");
        var length = BinaryPrimitives.ReadInt32LittleEndian(bytes[24..]);
        Require(
            Checksum(bytes) == BinaryPrimitives.ReadUInt32LittleEndian(bytes[28..]) && length is >= 0 and <= BlockBytesMax,
            "its checksum is wrong");
        var owner = BinaryPrimitives.ReadUInt64LittleEndian(bytes[8..]);
        Require(owner == clusterId, $"it belongs to cluster {owner:x}, not to {clusterId:x}");
        var block = new byte[length];
        Require(LZ4Codec.Decode(bytes[HeaderBytes..], block) == length, "it is malformed");
        var entries = DecodeBlock(block, BinaryPrimitives.ReadUInt64LittleEndian(bytes[16..]));
        Require(
            entries is [.., var last] && entries[0].Entry.Index == name.After + 1 && last.Entry.Index == name.Last && last.Entry.Term == name.LastTerm,
            "its content does not match its name");
        return entries;
    }

    private static List<TimedEntry> DecodeBlock(byte[] block, ulong index)
    {
        var entries = new List<TimedEntry>();
        for (var at = 0; at < block.Length; index++)
        {
            Require(block.Length - at >= EntryHeaderBytes, "it is malformed");
            var header = block.AsSpan(at, EntryHeaderBytes);
            var length = BinaryPrimitives.ReadInt32LittleEndian(header[17..]);
            at += EntryHeaderBytes;
            Require(length >= 0 && length <= block.Length - at, "it is malformed");
            entries.Add(new TimedEntry(
                new Entry(index, BinaryPrimitives.ReadUInt64LittleEndian(header), (EntryKind)header[16], block.AsMemory(at, length)),
                BinaryPrimitives.ReadInt64LittleEndian(header[8..])));
            at += length;
        }

        return entries;
    }

    /// <summary>Covers everything but the checksum itself.</summary>
    private static uint Checksum(ReadOnlySpan<byte> bytes) => Crc32C.Append(Crc32C.Append(0, bytes[..28]), bytes[HeaderBytes..]);

    private static void Require(bool holds, string reason)
    {
        if (!holds)
        {
            throw new InvalidDataException(reason);
        }
    }
}

/// <summary>An entry and the second in which the leader wrote it.</summary>
internal readonly record struct TimedEntry(Entry Entry, long Second);
