// Combines files in their order. Sections are merged. A value, a list or a null replaces everything that
// earlier files have at and below its name.

using System;
using System.Collections.Generic;
using System.Linq;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Commands;

/// <summary>The entries of one file or folder of keys, with their full keys.</summary>
internal sealed record KeyLayer(
    string Path, List<FileEntry> Entries, bool IsExact = false, long Revision = 0);

internal sealed class KeyLayers(string separator) : IFileShape
{
    private readonly HashSet<string> _skipped = [];

    /// <summary>The keys that a file sets to null.</summary>
    private readonly HashSet<string> _nulls = [];

    /// <summary>The names of the resulting maps, which may be empty.</summary>
    private readonly HashSet<string> _maps = [];

    /// <summary>The names of the resulting lists, with their files.</summary>
    private readonly Dictionary<string, string> _lists = [];

    /// <summary>The names of all resulting values, maps and lists, and of the sections around them.</summary>
    private HashSet<string>? _stated;

    public List<(string Path, long Revision)> Files { get; } = [];

    /// <summary>The resulting keys, with the file that each value comes from.</summary>
    public Dictionary<string, (byte[] Value, string Path)> Values { get; } = [];

    /// <summary>Adds files that have no order among themselves, such as the matches of a wildcard.</summary>
    /// <exception cref="Errors.KvValueException">Files disagree, or are ambiguous.</exception>
    public void Add(List<KeyLayer> files)
    {
        if (files.Count > 1)
        {
            RequireAgreement(files);
            RequireAgreement(Enumerable.Reverse(files));
        }

        foreach (var file in files)
        {
            HashSet<string> known = [.. Values.Keys.SelectMany(Names)];
            RequireNoBlankOverSection(file);
            Apply(file);
            RequireSameSpelling(file, known);
            Files.Add((file.Path, file.Revision));
        }
    }

    /// <summary>The resulting keys in the store's order.</summary>
    public List<KeyValue> Rows() =>
    [
        .. Values.Select(static value => FileEntry.Row(value.Key, value.Value.Value))
            .OrderBy(static row => row.Key, KeyBytes.Order),
    ];

    public string? ListOf(string key) =>
        Parents(key).FirstOrDefault(name => _lists.ContainsKey(name) && IsItem(key, name));

    public IEnumerable<RangeRequest> ReplacedRanges()
    {
        foreach (var list in _lists.Where(list => ListOf(list.Key) is null))
        {
            var start = KvText.Encode(list.Key + separator);
            yield return new() { Key = [.. start, (byte)'0'], RangeEnd = [.. start, '9' + 1] };
        }

        foreach (var key in _nulls)
        {
            yield return new() { Key = KvText.Encode(key) };
        }
    }

    public bool Replaces(string key) => _nulls.Contains(key) || ListOf(key) is not null;

    public bool RulesOut(string key)
    {
        var stated = _stated ??=
            [.. Values.Keys.Concat(_maps).Concat(_lists.Keys).Concat(_skipped).SelectMany(Names)];
        var parent = default(string);
        foreach (var name in Names(key))
        {
            var isItem = parent is not null && _lists.ContainsKey(parent) && IsItem(name, parent);
            if ((isItem || _nulls.Contains(name)) && !stated.Contains(name))
            {
                return true;
            }

            parent = name;
        }

        return false;
    }

    public bool IsSkipped(string key) => _skipped.Count > 0 && Names(key).Any(_skipped.Contains);

    /// <summary>Applies a file. Returns an earlier key that it changes or removes, and its file.</summary>
    private (string Key, string Path)? Apply(KeyLayer file)
    {
        // The format Exact has no sections, so it replaces only equal keys.
        var isReplaced = file.IsExact ? static _ => false : ReplacedBy(file);
        var displaced = Values.Where(value => isReplaced(value.Key)).ToList();
        displaced.ForEach(value => Values.Remove(value.Key));
        _lists.Keys.Where(list => isReplaced(list + separator)).ToList().ForEach(list => _lists.Remove(list));
        _maps.RemoveWhere(map => isReplaced(map + separator));
        foreach (var (key, kind, value, _) in file.Entries)
        {
            if (value is not null)
            {
                if (Values.TryGetValue(key, out var earlier))
                {
                    displaced.Add(new(key, earlier));
                }

                Values[key] = (value, file.Path);
            }
            else if (kind == EntryKind.Map)
            {
                _maps.Add(key);
            }
            else if (kind == EntryKind.List)
            {
                _lists[key] = file.Path;
            }
            else if (kind is EntryKind.Null or EntryKind.Blank)
            {
                _nulls.Add(key);
            }
            else if (kind == EntryKind.Skipped)
            {
                _skipped.Add(key);
            }
        }

        foreach (var old in displaced)
        {
            if (!Values.TryGetValue(old.Key, out var now) || !now.Value.SequenceEqual(old.Value.Value))
            {
                return (old.Key, old.Value.Path);
            }
        }

        return null;
    }

    /// <summary>Returns a test for the earlier keys that a file replaces.</summary>
    private Func<string, bool> ReplacedBy(KeyLayer file)
    {
        var entries = file.Entries.FindAll(static entry => entry.Kind != EntryKind.Skipped);
        HashSet<string> whole = [.. from entry in entries where entry.Kind != EntryKind.Map select entry.Key];
        HashSet<string> names = [.. NamesOf(file)];

        // A section replaces a list, unless it only sets items by their numbers.
        HashSet<string> lists = [.. _lists.Keys.Where(names.Contains)];
        foreach (var entry in entries)
        {
            lists.ExceptWith(Parents(entry.Key).Where(parent => IsItem(entry.Key, parent)));
        }

        whole.UnionWith(lists);
        return key => names.Contains(key) || Parents(key).Any(whole.Contains);
    }

    private void RequireAgreement(IEnumerable<KeyLayer> files)
    {
        var layers = new KeyLayers(separator);
        foreach (var file in files)
        {
            if (layers.Apply(file) is var (key, path))
            {
                throw KeyFile.Invalid(
                    $"{path} and {file.Path} disagree about '{key}', and a wildcard or a pipeline defines no "
                    + "order. List the files in -Path, with the file that should win last.");
            }
        }
    }

    /// <summary>A section whose entries are all commented out is a null for YAML, but its author rarely means
    /// to remove the entries of earlier files.</summary>
    private void RequireNoBlankOverSection(KeyLayer file)
    {
        var entries = file.Entries.ToLookup(static entry => entry.Kind);
        HashSet<string> lists = [.. entries[EntryKind.List].Select(static entry => entry.Key)];
        // The items of a list replace those of the earlier list in any case.
        var blanks = entries[EntryKind.Blank].Where(entry => !Parents(entry.Key).Any(lists.Contains));
        var clashes =
            from value in Values
            from section in Parents(value.Key)
            join blank in blanks on section equals blank.Key
            select (Blank: blank, value.Value.Path);
        if (clashes.FirstOrDefault() is ({ } first, var path))
        {
            var conflict = _lists.ContainsKey(first.Key)
                ? $"is a list in {path}. Write [] to remove its items, or delete the line to keep them."
                : $"is a map in {path}. Write null to remove the entries of that map, or {{}} to keep them.";
            throw KeyFile.Invalid(
                $"{file.Path}, line {first.Line}: '{first.Key}' has no value, but {conflict}");
        }
    }

    /// <summary>.NET takes Db/Host, db/host and Db:Host for one setting, and other programs for
    /// three.</summary>
    private void RequireSameSpelling(KeyLayer file, HashSet<string> known)
    {
        HashSet<string> names = [.. NamesOf(file)];
        var inherited = Values
            .Where(value => value.Value.Path != file.Path)
            .SelectMany(value => Names(value.Key), static (value, name) => (Name: name, value.Value.Path))
            .Where(other => !names.Contains(other.Name))
            .ToLookup(other => Setting(other.Name));
        var added = names.FirstOrDefault(name => !known.Contains(name) && inherited.Contains(Setting(name)));
        if (added is not null)
        {
            var (other, path) = inherited[Setting(added)].First();
            var relation = added.Equals(other, StringComparison.OrdinalIgnoreCase)
                ? "differ only in case"
                : "are one setting for .NET, which reads a colon as nesting";
            throw KeyFile.Invalid(
                $"'{added}' in {file.Path} and '{other}' in {path} {relation}. "
                + "Use the same spelling in both files.");
        }

        string Setting(string name) => SettingName.Of(name, separator);
    }

    private IEnumerable<string> NamesOf(KeyLayer file) => file.Entries
        .Where(entry => !file.IsExact && entry.Kind != EntryKind.Skipped)
        .SelectMany(entry => Names(entry.Key));

    private IEnumerable<string> Names(string key) => Parents(key).Append(key);

    /// <summary>The names of the sections that contain a key, from the outermost one.</summary>
    private IEnumerable<string> Parents(string key)
    {
        var end = key.IndexOf(separator, StringComparison.Ordinal);
        for (; end >= 0; end = key.IndexOf(separator, end + separator.Length, StringComparison.Ordinal))
        {
            yield return key.Substring(0, end);
        }
    }

    private bool IsItem(string key, string parent)
    {
        var rest = key.Substring(parent.Length + separator.Length);
        var name = rest.Split([separator], 2, StringSplitOptions.None)[0];
        return name.Length > 0 && name.All(static c => c is >= '0' and <= '9');
    }
}
