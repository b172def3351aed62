using Kv.Core;
using Kv.Core.Apply;
using Kv.Core.Raft;

namespace Kv.Node.Storage.Backups;

/// <summary>Identifies a log up to an entry. Index and term do not: a node whose disk was rolled back uses them again.</summary>
/// <remarks>The hash starts over at each request, whose random id occurs in only one history. So every member can compute it from the end
/// of its own log. The default value means unknown.</remarks>
internal readonly record struct HistoryHash(ulong Value)
{
    /// <summary>Entries other than requests can be equal in different histories.</summary>
    public static bool IsUnique(EntryKind kind, ReadOnlySpan<byte> data) => kind == EntryKind.Normal && CommandCodec.RequestId(data) != 0;

    public bool IsKnown => Value != 0;

    public bool Contradicts(HistoryHash other) => IsKnown && other.IsKnown && Value != other.Value;

    public HistoryHash Next(Entry entry) => Next(entry.Term, entry.Kind, entry.Data.Span);

    public HistoryHash Next(ulong term, EntryKind kind, ReadOnlySpan<byte> data)
    {
        var start = IsUnique(kind, data) ? CommandCodec.RequestId(data) : Value;
        return start == 0 ? default : new(Mix(Mix(start) ^ (term << 32) ^ Crc32C.Append((uint)kind, data)) | 1);
    }

    private static ulong Mix(ulong bits) => (bits ^ (bits >> 29)) * 0x9E3779B97F4A7C15;
}
