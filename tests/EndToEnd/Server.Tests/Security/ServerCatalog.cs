using System.Text.RegularExpressions;
using Harness;

namespace ServerTests;

/// <param name="Service">The full name, with the package.</param>
/// <param name="JsonPaths">The paths in the JSON gateway; empty if the gateway lacks the RPC.</param>
internal sealed record ServedRpc(string Service, string Method, string[] JsonPaths);

/// <summary>The calls and routes that a node serves on its client port.</summary>
internal static class ServerCatalog
{
    /// <summary>The RPCs by names such as <c>KV/Put</c>. They come from the table in docs/api.md, which
    /// DocsTests generates from the node's catalogs and compares with them.</summary>
    public static IReadOnlyDictionary<string, ServedRpc> Rpcs { get; } = ReadRpcs();

    /// <summary>The paths that the node's code names below <c>/console/api</c> and <c>/kv</c>.</summary>
    public static IEnumerable<string> ReadRoutes() =>
        from folder in (string[])["Api", "Console", "Hosting"]
        let directory = Path.Combine(DocsPage.Repository, "Node.CSharp", folder)
        from file in Directory.EnumerateFiles(directory, "*.cs", SearchOption.AllDirectories)
        from match in Regex.Matches(File.ReadAllText(file), "\"((?:api|/kv)/[\\w/-]+)\"")
        let path = match.Groups[1].Value
        select path.StartsWith('/') ? path : $"/console/{path}";

    private static Dictionary<string, ServedRpc> ReadRpcs()
    {
        var page = File.ReadAllText(Path.Combine(DocsPage.Repository, "docs", "api.md"));
        return Regex.Matches(page, @"^\| `([\w.]+\.(\w+))/(\w+)` \|([^|]*)\|", RegexOptions.Multiline)
            .Select(row => row.Groups)
            .ToDictionary(
                row => $"{row[2].Value}/{row[3].Value}",
                row => new ServedRpc(
                    row[1].Value,
                    row[3].Value,
                    [.. Regex.Matches(row[4].Value, "/[^`]+").Select(path => path.Value)]));
    }
}
