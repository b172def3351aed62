using System.Collections.Generic;
using System.Linq;
using System.Text.RegularExpressions;

namespace Kv.Common.Options;

/// <summary>The value of the setting earlier-backups, which the module writes and kvnode reads. Commas
/// separate the destinations, so a comma within a path is doubled.</summary>
internal static class BackupList
{
    public const string Setting = "earlier-backups";

    public static string[] Parse(string text) =>
    [
        .. Regex.Matches(text, "([^,]|,,)+").Cast<Match>()
            .Select(static item => item.Value.Replace(",,", ",").Trim())
            .Where(static destination => destination.Length > 0),
    ];

    public static string Format(IEnumerable<string> destinations) =>
        string.Join(",", destinations.Select(static destination => destination.Replace(",", ",,")));
}
