using System.Text.RegularExpressions;

namespace Kv.Node.Options;

/// <summary>Masks user names and passwords in the URLs of a setting before it is shown.</summary>
internal static partial class UrlCredentials
{
    public static string Hide(string text) => UserInfo().Replace(text, "***");

    /// <summary>Also matches a password with slashes, an escaped URL in a query, and an address without a scheme.</summary>
    [GeneratedRegex(@"(?<=://|%2[Ff]%2[Ff])([^/]*:[^:?]*|[^/]*)(?=@|%40)|^[^/\\]*:[^/\\]*(?=@)")]
    private static partial Regex UserInfo();
}
