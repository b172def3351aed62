using System.Globalization;
using System.Net;

namespace Kv.Common.Peers.Discovery;

/// <summary>Reads the search domains from resolv.conf(5), because .NET does not apply them to SRV
/// records.</summary>
internal static class ResolverConfiguration
{
    private const string Configuration = "/etc/resolv.conf";

    /// <summary>Returns the full names to try for a name, in order, based on this machine's configuration.</summary>
    public static IReadOnlyList<string> NamesFor(string name) => NamesFor(name, ReadLines(), Dns.GetHostName());

    /// <summary>Returns the full names to try for a name, in order, based on the given configuration.</summary>
    public static IReadOnlyList<string> NamesFor(string name, IEnumerable<string> configuration, string hostName)
    {
        if (name.EndsWith('.'))
        {
            return [name];
        }

        var domains = hostName.Split('.', 2)[1..];
        var dotsMin = 1;
        foreach (var words in configuration.Select(WordsOf))
        {
            switch (words)
            {
                case ["search" or "domain", .. var listed]:
                    domains = listed;
                    break;
                case ["options", .. var options]:
                    dotsMin = options.Where(option => option.StartsWith("ndots:", StringComparison.Ordinal))
                        .Select(option => int.TryParse(option[6..], NumberStyles.None, CultureInfo.InvariantCulture, out var dots) ? dots : 1)
                        .LastOrDefault(dotsMin);
                    break;
                default:
                    break;
            }
        }

        var longer = domains.Select(domain => domain.Trim('.')).Where(domain => domain.Length > 0).Select(domain => $"{name}.{domain}");
        return name.Count(letter => letter == '.') >= dotsMin ? [name, .. longer] : [.. longer, name];
    }

    private static string[] WordsOf(string line) => line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);

    private static string[] ReadLines()
    {
        try
        {
            // On Windows, any user could create this file.
            return OperatingSystem.IsWindows() ? [] : File.ReadAllLines(Configuration);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
