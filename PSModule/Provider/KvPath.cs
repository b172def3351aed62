// Converts between keys and paths of a drive. Keys are split at slashes. Characters that the shell would interpret are written as
// % and two hexadecimal digits. An empty part, which a path cannot contain, is written as a single %.

using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Text;
using Kv.PowerShell.Client;

namespace Kv.PowerShell.Provider;

internal static class KvPath
{
    public const char Separator = '/';

    private const char Escape = '%';
    private const string EmptyName = "%";
    private const string Reserved = "%\\:*?[]`";

    /// <summary>Splits a path at both kinds of slashes. PowerShell passes null for the root.</summary>
    public static string[] Names(string? path) => path?.Split([Separator, '\\'], StringSplitOptions.RemoveEmptyEntries) ?? [];

    /// <summary>The parts of the parent path.</summary>
    public static string[] Parent(string[] names) => [.. names.Take(names.Length - 1)];

    public static string LastName(string path) => Names(path).LastOrDefault() ?? string.Empty;

    /// <summary>The name that listings show, however the path spells it.</summary>
    public static string ListedName(string path) =>
        Names(path).Length == 0 ? string.Empty : LastName(FromKey(ToKey(path)));

    public static string Join(IEnumerable<string> names) => string.Join("/", names);

    /// <summary>The key for a path; empty for the root.</summary>
    public static byte[] ToKey(string path)
    {
        using var key = new MemoryStream();
        var names = Names(path);
        for (var i = 0; i < names.Length; i++)
        {
            if (i > 0)
            {
                key.WriteByte((byte)Separator);
            }

            WritePart(key, names[i]);
        }

        return key.ToArray();
    }

    /// <summary>The prefix of all keys under a path; empty for the root.</summary>
    public static byte[] ToFolder(string path) => Names(path).Length == 0 ? [] : [.. ToKey(path), (byte)Separator];

    /// <summary>The path for a key.</summary>
    public static string FromKey(byte[] key) => Join(KvText.Decode(key).Split(Separator).Select(Name));

    /// <summary>The path of the folder for a key prefix, with or without a trailing slash.</summary>
    public static string FromPrefix(string prefix)
    {
        var folder = prefix.Length > 0 && prefix[prefix.Length - 1] == Separator ? prefix.Substring(0, prefix.Length - 1) : prefix;
        return prefix.Length == 0 ? string.Empty : FromKey(KvText.Encode(folder));
    }

    /// <summary>Encodes one part of a key as a name.</summary>
    public static string Name(string part)
    {
        if (part.Length == 0)
        {
            return EmptyName;
        }

        var isDots = part is "." or "..";
        if (!isDots && !part.Any(IsReserved))
        {
            return part;
        }

        var name = new StringBuilder();
        foreach (var c in part)
        {
            if (isDots || IsReserved(c))
            {
                name.Append(Escape).Append(((int)c & 0xff).ToString("X2", CultureInfo.InvariantCulture));
            }
            else
            {
                name.Append(c);
            }
        }

        return name.ToString();
    }

    /// <summary>Another spelling of the same name.</summary>
    public static string FullyEscaped(string name) =>
        name == EmptyName ? name : Escape + BitConverter.ToString(ToKey(name)).Replace('-', Escape);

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

    /// <summary>Returns whether ".." leads above the start of a path.</summary>
    public static bool LeavesRoot(string[] names)
    {
        // No name is empty, so this one marks the start.
        return Resolve([string.Empty, .. names]).FirstOrDefault() is not "";
    }

    /// <summary>Resolves "." and ".." in a path.</summary>
    public static string[] Resolve(IEnumerable<string> names)
    {
        var resolved = new List<string>();
        foreach (var name in names)
        {
            if (name == "..")
            {
                resolved.RemoveRange(Math.Max(0, resolved.Count - 1), Math.Min(1, resolved.Count));
            }
            else if (name != ".")
            {
                resolved.Add(name);
            }
        }

        return [.. resolved];
    }

    /// <summary>True for characters with a special meaning in the shell, for control characters, and for surrogates that
    /// represent bytes that are not text.</summary>
    private static bool IsReserved(char c) =>
        c < ' ' || c == '\x7f' || Reserved.IndexOf(c) >= 0 || c is >= '\uDC80' and <= '\uDCFF';

    private static void WritePart(MemoryStream key, string name)
    {
        if (name == EmptyName)
        {
            return;
        }

        var plainFrom = 0;
        for (var i = 0; i < name.Length; i++)
        {
            if (name[i] == Escape && i + 2 < name.Length && TryHex(name, i + 1, out var value))
            {
                Write(key, name.Substring(plainFrom, i - plainFrom));
                key.WriteByte(value);
                plainFrom = i + 3;
                i += 2;
            }
        }

        Write(key, name.Substring(plainFrom));
    }

    private static void Write(MemoryStream key, string plain)
    {
        var bytes = KvText.Encode(plain);
        key.Write(bytes, 0, bytes.Length);
    }

    private static bool TryHex(string text, int at, out byte value) => byte.TryParse(
        text.Substring(at, 2), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out value);
}
