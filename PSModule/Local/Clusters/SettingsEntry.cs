using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Management.Automation;
using System.Text;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Local;

/// <summary>A top-level key of kvnode.yaml.</summary>
/// <param name="Key">The key as written.</param>
/// <param name="Line">The line of the key.</param>
/// <param name="Text">The value, with commas between the items of a list. It is empty for a section.</param>
internal sealed record SettingsEntry(string Key, int Line, string Text)
{
    /// <exception cref="KvValueException">The text is not YAML.</exception>
    public static List<SettingsEntry> Parse(string text, string name)
    {
        List<(string Key, int Line, bool IsSection, List<string> Items)> entries = [];
        var limits = new FileLimits("/");
        try
        {
            FormatLibrary.Read(KvFileFormat.Yaml, text, Add, static _ => { });
        }
        catch (InvalidDataException problem)
        {
            throw Invalid($"{name}, {problem.Message}.");
        }

        return entries.ConvertAll(static e => new SettingsEntry(e.Key, e.Line, string.Join(",", e.Items)));

        void Add(string[] names, EntryKind kind, byte[]? value, int line)
        {
            if (limits.Count(string.Join("/", names), value) is { } limit)
            {
                throw new InvalidDataException($"line {line}: {limit}");
            }

            if (names.Length == 1)
            {
                entries.Add((names[0], line, kind == EntryKind.Map, []));
            }

            if (value is not null && entries[entries.Count - 1] is { IsSection: false } last)
            {
                last.Items.Add(Encoding.UTF8.GetString(value));
            }
        }
    }

    /// <summary>Removes the lines of a key, but not the comments that precede the next key.</summary>
    /// <exception cref="KvValueException">The key has no line of its own.</exception>
    public static string Remove(string text, string name, List<SettingsEntry> entries, string key)
    {
        var lines = text.Split('\n').ToList();
        foreach (var entry in entries.Where(entry => entry.Is(key)).OrderByDescending(static e => e.Line))
        {
            var start = entry.Line - 1;
            var end = entries.Find(next => next.Line > entry.Line)?.Line - 1 ?? lines.Count;
            var last = lines.FindLastIndex(Math.Min(end, lines.Count) - 1, HasContent);
            lines.RemoveRange(start, Math.Max(last + 1 - start, 0));
        }

        var rest = string.Join("\n", lines);
        return Has($"{rest}{key}:\n", [.. entries.Where(entry => !entry.Is(key)), new(key, 0, string.Empty)])
            ? rest
            : throw Invalid($"Cannot set {key} in {name}. Begin a line with each top-level key.");
    }

    public static KvValueException Invalid(string message) =>
        new(KvErrorId.FileFailed, ErrorCategory.InvalidData, message);

    public bool Is(string key) => Key.Equals(key, StringComparison.OrdinalIgnoreCase);

    /// <summary>Checks that an edit has kept the other keys, and that a line can be appended.</summary>
    private static bool Has(string text, List<SettingsEntry> expected)
    {
        try
        {
            return Parse(text, string.Empty).Select(Meaning).SequenceEqual(expected.Select(Meaning));
        }
        catch (KvValueException)
        {
            return false;
        }

        static (string, string) Meaning(SettingsEntry entry) => (entry.Key, entry.Text);
    }

    private static bool HasContent(string line) => line.TrimStart() is { Length: > 0 } text && text[0] != '#';
}
