namespace Checking;

/// <summary>The keys of a request in etcd's notation. <paramref name="End"/> is "" for the single key, "\0" for
/// everything from the key on, otherwise the first key after the range.</summary>
public readonly record struct KeyRange(string Key, string End = "")
{
    public static KeyRange All => new("\0", "\0");

    public bool IsSingle => End.Length == 0;

    /// <summary>True if the range cannot contain any key.</summary>
    public bool IsEmpty => !IsSingle && !IsOpen && string.CompareOrdinal(Key, End) >= 0;

    private bool IsOpen => End == "\0";

    /// <summary>All keys with a prefix.</summary>
    public static KeyRange Prefix(string prefix) => new(prefix, prefix[..^1] + (char)(prefix[^1] + 1));

    public bool Contains(string key) => IsSingle
        ? string.Equals(key, Key, StringComparison.Ordinal)
        : string.CompareOrdinal(key, Key) >= 0 && (IsOpen || string.CompareOrdinal(key, End) < 0);

    /// <summary>True if some key can be in both ranges.</summary>
    public bool Overlaps(KeyRange other)
    {
        if (IsSingle)
        {
            return other.Contains(Key);
        }

        return other.IsSingle
            ? Contains(other.Key)
            : (other.IsOpen || string.CompareOrdinal(Key, other.End) < 0) && (IsOpen || string.CompareOrdinal(other.Key, End) < 0);
    }

    public override string ToString()
    {
        if (IsSingle)
        {
            return Key;
        }

        return Key == "\0" && IsOpen ? "all keys" : $"[{Key.Replace("\0", "\\0", StringComparison.Ordinal)}, {(IsOpen ? "…" : End)})";
    }
}
