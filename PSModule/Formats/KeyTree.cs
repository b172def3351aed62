using System;
using System.Collections.Generic;
using System.Linq;
using Kv.Client.Core.Settings;
using Kv.PowerShell.Local;

namespace Kv.Formats;

/// <summary>A value, or the map or list of all keys that have a common part up to a separator.</summary>
internal sealed class KeyTree(string name, (string Key, byte[] Value)? row = null)
{
    private readonly Dictionary<string, KeyTree> _byName = [];

    public string Name => name;

    /// <summary>The key and its value; null for a map or list.</summary>
    public (string Key, byte[] Value)? Row => row;

    /// <summary>The text of a boolean or a number; null for a value that needs quotes.</summary>
    public string? Literal { get; private init; }

    public List<KeyTree> Children { get; private set; } = [];

    public bool IsList { get; private set; }

    /// <summary>Builds the root, which is always a map, from keys in byte order.</summary>
    public static KeyTree Of(
        IEnumerable<(string Key, byte[] Value, bool IsLiteral)> rows, string separator, bool asArray)
    {
        var root = new KeyTree(string.Empty);
        foreach (var row in rows)
        {
            root.Add(row.Key, row, separator);
        }

        if (asArray)
        {
            root.Children.ForEach(static child => child.FindLists());
        }

        return root;
    }

    /// <summary>A map cannot have the name of a value, so a key below a value is not split.</summary>
    private void Add(string rest, (string Key, byte[] Value, bool IsLiteral) added, string separator)
    {
        var parts = rest.Split([separator], 2, StringSplitOptions.None);
        _byName.TryGetValue(parts[0], out var child);
        if (parts.Length == 1 || child?.Row is not null)
        {
            var literal = added.IsLiteral ? PlainFormat.Text(added.Key, added.Value) : null;
            Append(new KeyTree(rest, (added.Key, added.Value)) { Literal = literal });
            return;
        }

        child ??= Append(new KeyTree(parts[0]));
        child.Add(parts[1], added, separator);
    }

    private KeyTree Append(KeyTree child)
    {
        Children.Add(child);
        _byName[child.Name] = child;
        return child;
    }

    /// <summary>Turns each map whose names are those of items into a list.</summary>
    private void FindLists()
    {
        Children.ForEach(static child => child.FindLists());
        IsList = Row is null && SettingName.AreItems(_byName.Keys);
        if (IsList)
        {
            Children = [.. Enumerable.Range(0, Children.Count).Select(index => _byName[$"{index}"])];
        }
    }
}
