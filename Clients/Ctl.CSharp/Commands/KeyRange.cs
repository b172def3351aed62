using Google.Protobuf;
using Kv.Ctl.CommandLine;

namespace Kv.Ctl.Commands;

/// <summary>The range of keys that a command refers to.</summary>
internal static class KeyRange
{
    /// <summary>Returns the first key and the range end for the given words and flags.</summary>
    public static (ByteString Key, ByteString End) Of(string key, string? end, bool isPrefix, bool isFromKey)
    {
        var first = RawText.Encode(key);
        return isPrefix ? (Ranges.PrefixStart(first), Ranges.PrefixEnd(first))
            : isFromKey ? (Ranges.PrefixStart(first), Ranges.Open)
            : (first, end is null ? ByteString.Empty : RawText.Encode(end));
    }
}
