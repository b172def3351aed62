// Collects the entries of one file or folder, and joins their names to keys.

using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Commands;

internal sealed record FileEntry(string Key, EntryKind Kind, byte[]? Value, int Line)
{
    public static KeyValue Row(string key, byte[] value) => new() { Key = KvText.Encode(key), Value = value };
}

/// <param name="separator">Joins the names to a key.</param>
/// <param name="isNested">False for formats such as CSV, whose names are whole keys.</param>
internal sealed class FileEntries(string separator, bool isNested)
{
    private static readonly string[] Separators = ["/", ":", "|", "::", "~~"];

    private readonly FileLimits _limits = new(separator);
    private readonly Dictionary<string, FileEntry> _entries = [];

    /// <summary>The entries that would come back with other names from an export.</summary>
    private readonly List<(FileEntry Entry, string[] Names)> _ambiguous = [];

    /// <exception cref="InvalidDataException">The key is a duplicate, or exceeds a limit.</exception>
    public void Add(string[] names, EntryKind kind, byte[]? value, int line)
    {
        var entry = new FileEntry(string.Join(separator, names), kind, value, line);
        if (_limits.Count(entry.Key, value) is { } limit)
        {
            throw Invalid(entry, limit);
        }

        if (_entries.TryGetValue(entry.Key, out var first) && line > 0)
        {
            throw Invalid(entry, $"duplicate key '{entry.Key}', first in line {first.Line}");
        }

        _entries[entry.Key] = entry;
        if (isNested && kind != EntryKind.Skipped && !Split(entry.Key).SequenceEqual(names))
        {
            _ambiguous.Add((entry, names));
        }
    }

    /// <exception cref="InvalidDataException">A name contains the separator.</exception>
    public List<FileEntry> Finish()
    {
        if (_ambiguous.Find(one => !IsBelowValue(one.Entry, one.Names)) is ({ } entry, var names))
        {
            var name = names.Where((name, i) => name != Split(entry.Key)[i]).First();
            var unused = Separators.FirstOrDefault(other => !_entries.Keys.Any(key => key.Contains(other)));
            throw Invalid(
                entry,
                $"the name '{name}' would be split at the separator '{separator}'; "
                + "nest it, or give all nested keys other names with a separator "
                + $"such as -Separator '{unused ?? "<>"}'");
        }

        return [.. _entries.Values];
    }

    /// <summary>An export writes the key a/b next to the value a, so this name survives. A folder cannot have
    /// both.</summary>
    private bool IsBelowValue(FileEntry entry, string[] names)
    {
        var parts = Split(entry.Key);
        return entry is { Value: not null, Line: > 0 }
            && parts.Take(names.Length - 1).SequenceEqual(names.Take(names.Length - 1))
            && _entries.TryGetValue(string.Join(separator, parts.Take(names.Length)), out var neighbor)
            && neighbor.Value is not null;
    }

    private string[] Split(string key) => key.Split([separator], StringSplitOptions.None);

    private static InvalidDataException Invalid(FileEntry entry, string why) =>
        new(entry.Line > 0 ? $"line {entry.Line}: {why}" : $"at '{entry.Key}': {why}");
}
