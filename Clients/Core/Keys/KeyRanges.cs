using Kv.Client.Core.Messages;
using Kv.Client.Core.Text;

namespace Kv.Client.Core.Keys;

/// <summary>Treats a read as the range of its keys.</summary>
internal static class KeyRanges
{
    public static RangeRequest OfPrefix(byte[] prefix) =>
        new() { Key = KeyBytes.PrefixStart(prefix), RangeEnd = KeyBytes.PrefixEnd(prefix) };

    public static bool Contains(this RangeRequest range, byte[] key) => range.RangeEnd is { Length: > 0 } end
        ? KeyBytes.Compare(range.Key, key) <= 0 && KeyBytes.IsBefore(key, end)
        : KeyBytes.Compare(range.Key, key) == 0;

    public static bool Overlaps(this RangeRequest range, RangeRequest other) =>
        KeyBytes.Overlap(range.Key, range.RangeEnd, other.Key, other.RangeEnd);
}
