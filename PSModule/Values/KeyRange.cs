// A selection of keys: one key or a range, as the server supports it, and an optional client-side wildcard filter.

using System;
using System.Linq;
using System.Management.Automation;
using System.Text.RegularExpressions;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Values;

internal sealed class KeyRange(byte[] start, byte[]? end, WildcardPattern? filter, string description)
{
    private static readonly byte[] Zero = [0];
    private static readonly char[] PatternCharacters = ['*', '?', '`'];

    /// <summary>One character of a pattern with the backtick that escapes it, a range such as [0-9], or
    /// brackets that can be a set as well as a part of a name, such as [ab]. Nobody writes a set of one
    /// character, and brackets with a colon enclose an IPv6 address.</summary>
    private const string PatternPart = @"`[*?\[\]`]|`/\z|\[(\w-\w)+\]|\[(?<ambiguous>[^\[\]`*?:]{2,})\]|.";

    public byte[] Start => start;

    /// <summary>The first key after the range; a single zero byte for a range without an end; null for a single key.</summary>
    public byte[]? End => end;

    /// <summary>The wildcard filter for the keys in the range, or null.</summary>
    public WildcardPattern? Filter => filter;

    /// <summary>For prompts and messages, for example "prefix 'job/'".</summary>
    public string Description => Printable.Line(description);

    /// <summary>A user's prefix that ends in a letter or a digit, such as app. The user probably means the
    /// folder app/, but the range also contains app-billing/. Null for other ranges.</summary>
    public string? FolderName { get; private init; }

    public bool IsSingle => End is null;

    /// <summary>The key, or the prefix of a range that has one. It is empty for all keys.</summary>
    public byte[] Beginning => Start == Zero ? [] : Start;

    /// <summary>The target of an error: the key, or the description of a range.</summary>
    public string Target => IsSingle ? KvText.Decode(Start) : Description;

    /// <summary>Applies the wildcard filter to a key of the range.</summary>
    public bool Matches(byte[] key) => Filter is null || Filter.IsMatch(KvText.Decode(key));

    /// <summary>Returns the read of the range, without the wildcard filter.</summary>
    public RangeRequest ToRequest() => new() { Key = Start, RangeEnd = End };

    public static KeyRange Single(byte[] key) => new(key, null, null, $"key '{KvText.Decode(key)}'");

    public static KeyRange Single(string key) => Single(KvText.Encode(key));

    public static KeyRange Prefix(string prefix) => Prefix(KvText.Encode(prefix));

    public static KeyRange Prefix(byte[] prefix) => prefix.Length == 0
        ? new KeyRange(Zero, Zero, null, "all keys")
        : new KeyRange(prefix, KeyBytes.PrefixEnd(prefix), null, $"prefix '{KvText.Decode(prefix)}'");

    /// <summary>Selects the keys with a prefix from an argument. A typed prefix may end in *, as in app* or
    /// *, to state that it means every key with this beginning. A piped prefix is exact.</summary>
    /// <exception cref="KvValueException">The prefix is empty, or a pattern.</exception>
    public static KeyRange UserPrefix(string? prefix, bool isTyped = true)
    {
        if (prefix is not { Length: > 0 })
        {
            throw KvValueException.InvalidArgument("The prefix is empty. To select all keys, use *.");
        }

        var selection = isTyped ? Selection.Parse(prefix) : new(prefix, prefix, SelectionForm.Name);
        if (selection.Form == SelectionForm.Pattern)
        {
            throw KvValueException.InvalidArgument(
                $"A prefix cannot be a pattern such as '{prefix}'. {Selection.Escape}");
        }

        var range = Prefix(selection.Name);
        return new(range.Start, range.End, null, range.Description)
        {
            FolderName = selection.IsBareFolderName ? selection.Name : null,
        };
    }

    /// <summary>Selects exactly one key. A piped key is exact.</summary>
    /// <param name="forMany">How the user can select several keys instead.</param>
    /// <exception cref="KvValueException">A typed text has a star or a final slash.</exception>
    public static KeyRange OneKey(string text, bool isTyped, string forMany)
    {
        var selection = isTyped ? Selection.Parse(text) : new(text, text, SelectionForm.Name);
        return selection.Form == SelectionForm.Name
            ? Single(selection.Name)
            : throw KvValueException.InvalidArgument(
                $"'{text}' stands for several keys, but the command would use only one. {forMany} "
                + Selection.Escape);
    }

    /// <summary>Selects a folder if the text ends in a slash, a prefix if a typed text ends in *, and
    /// otherwise one key.</summary>
    /// <exception cref="KvValueException">A typed text is a pattern, which would silently match
    /// nothing.</exception>
    public static KeyRange KeyOrFolder(string text, bool isTyped)
    {
        if (!isTyped)
        {
            return text.EndsWith("/", StringComparison.Ordinal) ? Prefix(text) : Single(text);
        }

        var range = Pattern(Selection.Parse(text).Form == SelectionForm.Folder ? text + "*" : text);
        return range.Filter is null
            ? range
            : throw KvValueException.InvalidArgument(
                $"'{text}' is a pattern. Specify a key or a folder. If the * or ? is part of the key, "
                + "write a backtick before it.");
    }

    /// <summary>Creates a range from the server's start and end keys, and describes it as a prefix if it is one.</summary>
    public static KeyRange Between(byte[] start, byte[]? end) =>
        new(start, end is { Length: > 0 } ? end : null, null, KeyBytes.Describe(start, end));

    /// <summary>Selects keys from <paramref name="from"/> up to, but excluding, <paramref name="to"/>.</summary>
    public static KeyRange Interval(string? from, string? to) => new(
        string.IsNullOrEmpty(from) ? Zero : KvText.Encode(from!),
        string.IsNullOrEmpty(to) ? Zero : KvText.Encode(to!),
        null,
        $"keys from '{from}' to '{to}'");

    /// <summary>Selects keys by a case-sensitive pattern with * or ?, or otherwise a single key. Brackets are
    /// ordinary characters, because keys such as users[0] and [::1]:80 are common. Only in a pattern do they
    /// enclose ranges such as [0-9].</summary>
    /// <exception cref="KvValueException">The brackets of a pattern have two meanings, or the text is a
    /// folder.</exception>
    public static KeyRange Pattern(string pattern)
    {
        if (pattern.IndexOfAny(PatternCharacters) < 0)
        {
            return OneKey(pattern, isTyped: true, $"For the keys of the folder, write '{pattern}*'.");
        }

        var matches = Regex.Matches(pattern, PatternPart, RegexOptions.Singleline).Cast<Match>().ToList();
        string[] parts = [.. matches.Select(static part => part.Value)];
        if (!parts.Any(static part => part is "*" or "?"))
        {
            return Single(string.Concat(parts.Select(Unescaped)));
        }

        if (matches.Select(static part => part.Groups["ambiguous"]).FirstOrDefault(static set => set.Success)
            is { Value: var content })
        {
            throw KvValueException.InvalidArgument(
                $"In the pattern '{pattern}', [{content}] can be a set of characters or a part of the key. "
                + "Write a set as ranges, such as [a-b] for a or b, and [a-ax-z] for a, x, y or z. "
                + $"For the brackets themselves, write `[{content}`] inside single quotes.");
        }

        var literalParts = parts.TakeWhile(static part => !IsWildcard(part)).ToList();
        var literal = string.Concat(literalParts.Select(Unescaped));
        var interval = Prefix(literal);
        var description = pattern == "*" ? interval.Description : $"keys like '{pattern}'";
        if (parts.Skip(literalParts.Count).SequenceEqual(["*"]))
        {
            return new KeyRange(interval.Start, interval.End, null, description);
        }

        var escaped = string.Concat(parts.Select(Escaped));
        var filter = new WildcardPattern(escaped, WildcardOptions.CultureInvariant);
        return new KeyRange(interval.Start, interval.End, filter, description);
    }

    private static bool IsWildcard(string part) => part is "*" or "?" || part.Length > 2;

    private static string Escaped(string part) => part switch
    {
        "[" or "]" or "`" => "`" + part,
        "`/" => "/",
        _ => part,
    };

    private static string Unescaped(string part) => part.Length == 2 ? part.Substring(1) : part;
}
