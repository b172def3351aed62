using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.RegularExpressions;

namespace Kv.Common.Yaml;

/// <summary>Changes single top-level keys of a file of settings, so that the operator's own lines and
/// comments stay.</summary>
internal static class YamlEdit
{
    private static readonly Regex Plain =
        new(@"^(?!(?i:null)\z)[A-Za-z0-9/]([A-Za-z0-9_./,=:-]*[A-Za-z0-9/])?\z",
            RegexOptions.CultureInvariant);

    private static readonly Regex Special = new(@"[\p{Cc}\u2028\u2029\uFFFE\uFFFF]");

    /// <summary>Replaces the lines of a key by one line at the end.</summary>
    /// <param name="text">The file, with a line feed after each line.</param>
    /// <param name="key">The name of the setting, in any case.</param>
    /// <param name="value">Null to remove the key.</param>
    /// <exception cref="InvalidYamlException">The text is invalid, or the change would damage it.</exception>
    public static string Set(string text, string key, string? value)
    {
        var entries = EntriesOf(text);
        var lines = text.Split('\n').ToList();
        foreach (var line in entries.Where(IsKey).Select(LineOf).OrderByDescending(line => line))
        {
            // The comments before the next key belong to that key.
            var next = entries.Select(LineOf).Where(other => other > line).DefaultIfEmpty(lines.Count).Min();
            var last = lines.FindLastIndex(Math.Min(next, lines.Count) - 1, HasContent);
            lines.RemoveRange(line, Math.Max(last + 1 - line, 0));
        }

        var rest = string.Join("\n", lines);
        var expected = entries.Where(entry => !IsKey(entry)).Select(Meaning).Append($"{key}=");
        if (!Means($"{rest}{key}:\n", expected))
        {
            throw new InvalidYamlException(1, $"cannot set {key}. Begin a line with each top-level key");
        }

        return value is null ? rest : $"{rest}{key}: {Quote(value)}\n";

        bool IsKey((YamlScalar Key, YamlValue Value) entry) =>
            entry.Key.Text.Equals(key, StringComparison.OrdinalIgnoreCase);
    }

    private static IReadOnlyList<(YamlScalar Key, YamlValue Value)> EntriesOf(string text) =>
        new YamlReader(text).ReadSingleDocument() switch
        {
            null => [],
            YamlMap map => map.Entries,
            var other => throw new InvalidYamlException(other.Line, "expected settings such as name: a"),
        };

    private static int LineOf((YamlScalar Key, YamlValue Value) entry) => (int)entry.Key.Line - 1;

    private static bool HasContent(string line) => line.TrimStart() is { Length: > 0 } text && text[0] != '#';

    private static bool Means(string text, IEnumerable<string> expected)
    {
        try
        {
            return EntriesOf(text).Select(Meaning).SequenceEqual(expected);
        }
        catch (InvalidYamlException)
        {
            return false;
        }
    }

    /// <summary>Goes only one level deep, because aliases can make a small file expand without
    /// limit.</summary>
    private static string Meaning((YamlScalar Key, YamlValue Value) entry)
    {
        var items = entry.Value is YamlList list ? list.Items : [entry.Value];
        return $"{entry.Key.Text}={string.Join(",", items.OfType<YamlScalar>().Select(item => item.Text))}";
    }

    private static string Quote(string value)
    {
        if (Plain.IsMatch(value))
        {
            return value;
        }

        var escaped = value.Replace("\\", "\\\\").Replace("\"", "\\\"");
        return $"\"{Special.Replace(escaped, letter => $"\\u{(int)letter.Value[0]:x4}")}\"";
    }
}
