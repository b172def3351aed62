// Converts between keys and the names in a path. Keys are split at slashes. Characters that the shell would
// interpret, control characters, and bytes that are not text are written as % and two hexadecimal digits. An
// empty part, which a path cannot contain, is written as a single %.

using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.RegularExpressions;

namespace Kv.PowerShell.Model;

internal static class KvPath
{
    public const string EmptyName = "%";

    private static readonly Regex Escaped = new("%([0-9A-Fa-f]{2})");
    private static readonly Regex Reserved =
        new(@"[%\\:*?\[\]`\x00-\x1F\x7F]|(?<![\uD800-\uDBFF])[\uDC80-\uDCFF]");

    /// <summary>Splits a path at both kinds of slashes. PowerShell passes null for the root.</summary>
    public static string[] Names(string? path) =>
        path?.Split(['/', '\\'], StringSplitOptions.RemoveEmptyEntries) ?? [];

    public static string[] Parent(string[] names) => [.. names.Take(names.Length - 1)];

    public static string Join(IEnumerable<string> names) => string.Join("/", names);

    public static bool EndsWithSlash(string path) => path.LastOrDefault() is '/' or '\\';

    public static byte[] ToKey(string[] names) => KvText.Encode(Join(names.Select(Unescape)));

    public static string[] FromKey(byte[] key) => [.. KvText.Decode(key).Split('/').Select(Escape)];

    /// <summary>The names of the folder for a key prefix, with or without a trailing slash.</summary>
    public static string[] FromPrefix(string prefix)
    {
        var names = FromKey(KvText.Encode(prefix));
        return names.Last() == EmptyName ? Parent(names) : names;
    }

    /// <summary>The key prefixes to read for a pattern. Patterns are case-insensitive but keys are not, so there may be several,
    /// in key order; they are shortened to limit their number.</summary>
    public static List<byte[]> Beginnings(string pattern)
    {
        const int Max = 16;
        List<string> starts = [string.Empty];
        foreach (var c in pattern.TakeWhile(static c => "*?[`%".IndexOf(c) < 0 && (c < 128 || !char.IsLetter(c))))
        {
            char[] cases = [.. new[] { char.ToUpperInvariant(c), char.ToLowerInvariant(c) }.Distinct()];
            if (starts.Count * cases.Length > Max)
            {
                break;
            }

            starts = [.. starts.SelectMany(start => cases.Select(one => start + one))];
        }

        return starts.ConvertAll(KvText.Encode);
    }

    /// <summary>Resolves "." and "..". Returns null if ".." leads above the start of the path.</summary>
    public static string[]? Resolve(IEnumerable<string> names) =>
        names.Aggregate<string, string[]?>([], static (resolved, name) => (resolved, name) switch
        {
            (null, _) or (_, ".") => resolved,
            (_, "..") => resolved.Length == 0 ? null : Parent(resolved),
            _ => [.. resolved, name],
        });

    private static string Escape(string part) => part switch
    {
        "" => EmptyName,
        "." or ".." => part.Replace(".", "%2E"),
        _ => Reserved.Replace(part, static one => FormattableString.Invariant($"%{one.Value[0] & 0xff:X2}")),
    };

    /// <summary>KvText writes a byte above 127 that is not text as a lone surrogate.</summary>
    private static string Unescape(string name) =>
        name == EmptyName ? string.Empty : Escaped.Replace(name, static match =>
        {
            var value = Convert.ToByte(match.Groups[1].Value, 16);
            return ((char)(value < 0x80 ? value : 0xDC00 + value)).ToString();
        });
}
