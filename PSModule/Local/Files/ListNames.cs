// Kv.Formats.dll also compiles this file.

using System.Collections.Generic;
using System.Linq;

namespace Kv.PowerShell.Local;

internal static class ListNames
{
    /// <summary>True if the names of a section are 0, 1 and so on without a gap, which makes it a
    /// list.</summary>
    public static bool AreItems(HashSet<string> names) =>
        Enumerable.Range(0, names.Count).All(index => names.Contains($"{index}"));
}
