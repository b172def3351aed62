using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;

namespace Kv.PowerShell.Provider;

/// <summary>Applies -Filter, -Include and -Exclude to the names of items.</summary>
internal sealed class NameFilter(string? filter, IEnumerable<string>? include, IEnumerable<string>? exclude)
{
    /// <summary>While PowerShell expands a path, the filter also carries one name of that path, after this
    /// character.</summary>
    private const char PatternMark = '\0';

    private readonly WildcardPattern[] _filter = Wildcards([filter?.Split(PatternMark)[0]]);
    private readonly WildcardPattern[] _include = Wildcards(include);
    private readonly WildcardPattern[] _exclude = Wildcards(exclude);

    public bool IsEmpty => _filter.Length + _include.Length + _exclude.Length == 0;

    /// <summary>Returns a filter that also carries the name or pattern that PowerShell looks for.</summary>
    public static string WithPattern(string? filter, string pattern) =>
        filter?.Split(PatternMark)[0] + PatternMark + pattern;

    public static string? PatternOf(string? filter) => filter?.Split(PatternMark).ElementAtOrDefault(1);

    public static WildcardPattern Wildcard(string pattern) =>
        new(pattern, WildcardOptions.IgnoreCase | WildcardOptions.CultureInvariant);

    /// <summary>Checks -Filter alone.</summary>
    public bool Matches(string name) => _filter.All(pattern => pattern.IsMatch(name));

    /// <summary>Checks all three parameters. An included or excluded folder applies to its
    /// contents.</summary>
    /// <param name="names">The names from the item that the command names down to the item to check.</param>
    public bool Selects(params string[] names) =>
        Matches(names.Last())
        && (_include.Length == 0 || _include.Any(pattern => names.Any(pattern.IsMatch)))
        && !_exclude.Any(pattern => names.Any(pattern.IsMatch));

    /// <summary>Like PowerShell, skips empty patterns, such as a variable that is not set.</summary>
    private static WildcardPattern[] Wildcards(IEnumerable<string?>? patterns) =>
        [.. (patterns ?? []).OfType<string>().Where(static pattern => pattern.Length > 0).Select(Wildcard)];
}
