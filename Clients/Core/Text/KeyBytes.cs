using System.Text;

namespace Kv.Client.Core.Text;

/// <summary>Keys and ranges of keys in etcd's encoding.</summary>
internal static class KeyBytes
{
    /// <summary>The first key, and also the end of a range that has none.</summary>
    public static readonly byte[] Open = [0];

    public static readonly Comparer<byte[]> Order = Comparer<byte[]>.Create(Compare);

    /// <summary>Compares in the store's order of keys: byte by byte, unsigned.</summary>
    public static int Compare(byte[] left, byte[] right)
    {
        var common = Math.Min(left.Length, right.Length);
        for (var i = 0; i < common; i++)
        {
            if (left[i] != right[i])
            {
                return left[i] - right[i];
            }
        }

        return left.Length - right.Length;
    }

    public static byte[] Append(byte[] key, string suffix) => [.. key, .. Encoding.UTF8.GetBytes(suffix)];

    public static bool Begins(byte[] key, byte[] prefix)
    {
        var same = 0;
        while (same < prefix.Length && same < key.Length && key[same] == prefix[same])
        {
            same++;
        }

        return same == prefix.Length;
    }

    /// <summary>Returns a key with another prefix in place of its first bytes.</summary>
    public static byte[] ReplacePrefix(byte[] key, int length, byte[] prefix)
    {
        var replaced = new byte[prefix.Length + key.Length - length];
        prefix.CopyTo(replaced, 0);
        Array.Copy(key, length, replaced, prefix.Length, key.Length - length);
        return replaced;
    }

    /// <summary>Returns the first key with a prefix.</summary>
    public static byte[] PrefixStart(byte[] prefix) => prefix.Length == 0 ? Open : prefix;

    /// <summary>Returns the first key after all keys with a prefix.</summary>
    public static byte[] PrefixEnd(byte[] prefix)
    {
        var last = Array.FindLastIndex(prefix, part => part != 0xff);
        return last < 0 ? Open : [.. prefix.Take(last), (byte)(prefix[last] + 1)];
    }

    public static bool IsOpen(byte[] end) => Compare(end, Open) == 0;

    /// <summary>True if two ranges have a key in common. A range without an end is a single key.</summary>
    public static bool Overlap(byte[] key, byte[]? end, byte[] otherKey, byte[]? otherEnd) =>
        Reaches(key, end, otherKey) && Reaches(otherKey, otherEnd, key);

    /// <summary>Returns a range as users type it: a key, a folder such as job/, or a prefix such as job*.
    /// Returns null for any other range, and if the text would be ambiguous.</summary>
    public static string? Spell(byte[] start, byte[]? end)
    {
        var text = KvText.Decode(start);
        if (end is not null && IsOpen(end))
        {
            return Compare(start, Open) <= 0 ? "*" : null;
        }

        if (text.Length == 0 || text.IndexOfAny(['*', '?', '`']) >= 0 || !KvText.IsText(text))
        {
            return null;
        }

        var isFolder = text[text.Length - 1] == '/';
        if (end is null || end.Length == 0)
        {
            return isFolder ? null : text;
        }

        var prefix = isFolder ? text : text + "*";
        return Compare(PrefixEnd(start), end) == 0 ? prefix : null;
    }

    /// <summary>Returns a range for a table.</summary>
    public static string Show(byte[] start, byte[]? end) => Spell(start, end) ?? Describe(start, end);

    /// <summary>Returns a text for messages, such as "prefix 'job/'".</summary>
    public static string Describe(byte[] start, byte[]? end)
    {
        if (end is null || end.Length == 0)
        {
            return $"key '{KvText.Decode(start)}'";
        }

        if (Compare(end, Open) == 0)
        {
            return Compare(start, Open) <= 0 ? "all keys" : $"keys from '{KvText.Decode(start)}'";
        }

        return Compare(PrefixEnd(start), end) == 0
            ? $"prefix '{KvText.Decode(start)}'"
            : $"keys from '{KvText.Decode(start)}' to '{KvText.Decode(end)}'";
    }

    /// <summary>True if a range does not end before this key.</summary>
    private static bool Reaches(byte[] start, byte[]? end, byte[] key) =>
        end is { Length: > 0 } ? IsBefore(key, end) : Compare(key, start) <= 0;

    public static bool IsBefore(byte[] key, byte[] end) => IsOpen(end) || Compare(key, end) < 0;
}
