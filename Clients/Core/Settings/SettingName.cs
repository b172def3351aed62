// Kv.Formats.dll also compiles this file.

using System;
using System.Collections.Generic;
using System.Linq;

namespace Kv.Client.Core.Settings;

/// <summary>Decides which keys are one setting. As in .NET's configuration, a slash, a colon and two
/// underscores all end the name of a section, and the case of letters does not matter.</summary>
internal static class SettingName
{
    /// <summary>Ends the name of a section in an environment variable.</summary>
    public const string VariableSeparator = "__";

    public static StringComparer Comparer => StringComparer.OrdinalIgnoreCase;

    /// <summary>Returns the names of a key's sections and its own name, each with the position of its
    /// end.</summary>
    /// <param name="separator">Also ends the name of a section.</param>
    public static IEnumerable<(string Name, int End)> LevelsOf(string key, string separator = "/")
    {
        var start = 0;
        for (var at = 0; at < key.Length;)
        {
            var length = SeparatorLength(key, at, separator);
            if (length > 0)
            {
                yield return (key.Substring(start, at - start), at);
                start = at + length;
            }

            at += Math.Max(length, 1);
        }

        yield return (key.Substring(start), key.Length);
    }

    /// <summary>Returns the name that a key has in .NET's configuration.</summary>
    public static string InConfiguration(string key) =>
        string.Join(":", LevelsOf(key).Select(level => level.Name));

    public static bool IsItem(string name) => name.Length > 0 && name.All(c => c is >= '0' and <= '9');

    /// <summary>True if the names of a section are 0, 1 and so on without a gap, which makes it a
    /// list.</summary>
    public static bool AreItems(ICollection<string> names) =>
        Enumerable.Range(0, names.Count).All(index => names.Contains($"{index}"));

    private static int SeparatorLength(string key, int at, string separator)
    {
        if (HasAt(separator))
        {
            return separator.Length;
        }

        if (HasAt(VariableSeparator))
        {
            return VariableSeparator.Length;
        }

        return key[at] is '/' or ':' ? 1 : 0;

        bool HasAt(string text) =>
            key[at] == text[0] && string.CompareOrdinal(key, at, text, 0, text.Length) == 0;
    }
}
