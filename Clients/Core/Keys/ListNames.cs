// Kv.Formats.dll also compiles this file.

using System;
using System.Collections.Generic;
using System.Linq;

namespace Kv.Client.Core.Keys;

internal static class ListNames
{
    /// <summary>True if the names of a section are 0, 1 and so on without a gap, which makes it a
    /// list.</summary>
    public static bool AreItems(HashSet<string> names) =>
        Enumerable.Range(0, names.Count).All(index => names.Contains($"{index}"));

    /// <summary>Returns the sections of these keys that are lists.</summary>
    public static IEnumerable<string> Find(IEnumerable<string> keys, string separator) =>
        from key in keys
        from level in LevelsOf(key, separator)
        group level.Name by level.Section into section
        where AreItems([.. section])
        select section.Key;

    /// <summary>Returns each section that contains a key, with the next name of the key in it.</summary>
    public static IEnumerable<(string Section, string Name)> LevelsOf(string key, string separator)
    {
        var names = key.Split([separator], StringSplitOptions.None);
        return Enumerable.Range(1, names.Length - 1)
            .Select(depth => (string.Join(separator, names.Take(depth)), names[depth]));
    }
}
