using Google.Protobuf;
using Kv.Ctl.CommandLine;

namespace Kv.Ctl.Commands;

/// <summary>The range of keys that a command refers to.</summary>
internal static class KeyRange
{
    /// <summary>Returns the first key and the range end for the given words and flags.</summary>
    public static (ByteString Key, ByteString End) Of(string key, string? end, bool isPrefix, bool isFromKey)
    {
        var first = KvText.Encode(key);
        if (!isPrefix && !isFromKey)
        {
            return (first.ToWire(), RawText.Encode(end ?? ""));
        }

        var last = isPrefix ? KeyBytes.PrefixEnd(first) : KeyBytes.Open;
        return (KeyBytes.PrefixStart(first).ToWire(), last.ToWire());
    }
}
