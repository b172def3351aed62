// Selects items by name, with wildcards.

using System;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;

namespace Kv.PowerShell.Commands;

internal static class NamePatterns
{
    /// <summary>Finds the items with a name or pattern. Case-insensitive.</summary>
    /// <param name="known">The items to search.</param>
    /// <param name="nameOf">Gets the name of an item.</param>
    /// <param name="name">A name or pattern.</param>
    /// <param name="missing">Called if a name without wildcards has no match.</param>
    /// <param name="isLiteral">Whether wildcards are ordinary characters.</param>
    public static List<T> Find<T>(IEnumerable<T> known, Func<T, string> nameOf, string name, Action missing, bool isLiteral = false)
    {
        var pattern = new WildcardPattern(name, WildcardOptions.IgnoreCase | WildcardOptions.CultureInvariant);
        var found = known.Where(item => isLiteral ? name.Equals(nameOf(item), StringComparison.OrdinalIgnoreCase) : pattern.IsMatch(nameOf(item))).ToList();
        if (found.Count == 0 && (isLiteral || !WildcardPattern.ContainsWildcardCharacters(name)))
        {
            missing();
        }

        return found;
    }

    /// <summary>Replaces a pattern by the names it matches. Returns a name without wildcards unchanged, even if it does not
    /// exist.</summary>
    /// <param name="name">A name or a case-sensitive pattern.</param>
    /// <param name="all">Gets all existing names; called only for patterns.</param>
    public static IEnumerable<string> Expand(string name, Func<string[]> all) =>
        !WildcardPattern.ContainsWildcardCharacters(name) ? [name]
        : all().Where(new WildcardPattern(name, WildcardOptions.CultureInvariant).IsMatch);
}
