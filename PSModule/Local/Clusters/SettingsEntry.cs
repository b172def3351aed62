using System;
using System.Collections.Generic;
using System.IO;
using System.Management.Automation;
using System.Text;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Local;

/// <summary>A top-level key of kvnode.yaml.</summary>
/// <param name="Key">The key as written.</param>
/// <param name="Text">The value, with commas between the items of a list. It is empty for a section.</param>
internal sealed record SettingsEntry(string Key, string Text)
{
    /// <exception cref="KvValueException">The text is not YAML.</exception>
    public static List<SettingsEntry> Parse(string text, string name)
    {
        List<(string Key, bool IsSection, List<string> Items)> entries = [];
        var limits = new FileLimits("/");
        try
        {
            FormatLibrary.Read(KvFileFormat.Yaml, text, Add, static _ => { });
        }
        catch (InvalidDataException problem)
        {
            throw Invalid($"{name}, {problem.Message}.");
        }

        return entries.ConvertAll(static e => new SettingsEntry(e.Key, string.Join(",", e.Items)));

        void Add(string[] names, EntryKind kind, byte[]? value, int line)
        {
            if (limits.Count(string.Join("/", names), value) is { } limit)
            {
                throw new InvalidDataException($"line {line}: {limit}");
            }

            if (names.Length == 1)
            {
                entries.Add((names[0], kind == EntryKind.Map, []));
            }

            if (value is not null && entries[entries.Count - 1] is { IsSection: false } last)
            {
                last.Items.Add(Encoding.UTF8.GetString(value));
            }
        }
    }

    public static KvValueException Invalid(string message) =>
        new(KvErrorId.FileFailed, ErrorCategory.InvalidData, message);

    public bool Is(string key) => Key.Equals(key, StringComparison.OrdinalIgnoreCase);
}
