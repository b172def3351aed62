using System.Buffers.Binary;
using Google.Protobuf;

namespace Harness;

/// <summary>An entry of etcd's log.</summary>
/// <param name="IsChange">Whether it is a membership change (ConfChange).</param>
internal sealed record WalEntry(ulong Index, ulong Term, bool IsChange, byte[] Data);

/// <summary>Reads etcd's write-ahead log. Each frame begins with 8 bytes that contain the lengths of the record (56 bits) and of
/// its padding. The record has the fields type (1), checksum (2) and data (3).</summary>
internal static class EtcdWal
{
    private const int EntryRecord = 2;

    /// <summary>Reads all entries in order.</summary>
    public static IReadOnlyList<WalEntry> Read(string dataDirectory)
    {
        var entries = new List<WalEntry>();
        foreach (var segment in Directory.GetFiles(Path.Combine(dataDirectory, "member", "wal"), "*.wal").Order(StringComparer.Ordinal))
        {
            foreach (var entry in Entries(File.ReadAllBytes(segment)))
            {
                // A later entry replaces the existing ones from its index on. The first index is 1.
                var place = (int)entry.Index - 1;
                entries.RemoveRange(place, entries.Count - place);
                entries.Add(entry);
            }
        }

        return entries;
    }

    private static IEnumerable<WalEntry> Entries(byte[] segment)
    {
        for (var offset = 0; offset + sizeof(ulong) < segment.Length;)
        {
            var head = BinaryPrimitives.ReadUInt64LittleEndian(segment.AsSpan(offset));
            var length = (int)(head & ((1UL << 56) - 1));
            if (length == 0)
            {
                yield break;
            }

            var (type, data) = Record(segment.AsSpan(offset + sizeof(ulong), length).ToArray());
            if (type == EntryRecord)
            {
                yield return Entry(data);
            }

            offset += sizeof(ulong) + length + ((int)(head >> 56) & 0b111);
        }
    }

    private static (long Type, byte[] Data) Record(byte[] bytes)
    {
        var (type, data) = (0L, Array.Empty<byte>());
        var input = new CodedInputStream(bytes);
        while (input.ReadTag() is var tag && tag != 0)
        {
            switch (WireFormat.GetTagFieldNumber(tag))
            {
                case 1:
                    type = input.ReadInt64();
                    break;
                case 3:
                    data = input.ReadBytes().ToByteArray();
                    break;
                default:
                    input.SkipLastField();
                    break;
            }
        }

        return (type, data);
    }

    private static WalEntry Entry(byte[] bytes)
    {
        var entry = new WalEntry(0, 0, false, []);
        var input = new CodedInputStream(bytes);
        while (input.ReadTag() is var tag && tag != 0)
        {
            entry = WireFormat.GetTagFieldNumber(tag) switch
            {
                1 => entry with { IsChange = input.ReadInt32() != 0 },
                2 => entry with { Term = input.ReadUInt64() },
                3 => entry with { Index = input.ReadUInt64() },
                _ => entry with { Data = input.ReadBytes().ToByteArray() },
            };
        }

        return entry;
    }
}
