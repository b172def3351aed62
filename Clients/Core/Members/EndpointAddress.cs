using System.Globalization;
using System.Net;

namespace Kv.Client.Core.Members;

/// <summary>The parts of an endpoint as a user writes it. Each client fills in the missing parts.</summary>
/// <param name="Scheme">http or https; null if the text has none.</param>
/// <param name="Host">An IPv6 address has no brackets.</param>
/// <param name="Port">Null if the text has none.</param>
internal sealed record EndpointAddress(string? Scheme, string Host, int? Port)
{
    public const int DefaultPort = 2379;

    private const string Expected = "expected host:port or a URL such as https://10.0.0.1:2379";

    private static readonly char[] NotInHosts = ['/', ' ', '?', '#', '@'];

    /// <summary>Parses a host, host:port or a URL without a path.</summary>
    /// <exception cref="FormatException">The text has none of these forms.</exception>
    public static EndpointAddress Parse(string text)
    {
        var split = text.IndexOf("://", StringComparison.Ordinal);
        var scheme = split > 0 ? text.Remove(split).ToLowerInvariant() : null;
        if (scheme is not (null or "http" or "https"))
        {
            throw Invalid(text, $"unknown scheme {scheme}");
        }

        var (host, port) = SplitPort(text.Substring(split < 0 ? 0 : split + 3).TrimEnd('/'));
        host = host.Trim('[', ']');
        if (!IsHost(host))
        {
            throw Invalid(text, Expected);
        }

        if (port is null)
        {
            return new(scheme, host, null);
        }

        return ushort.TryParse(port, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            && number > 0
            ? new(scheme, host, number)
            : throw Invalid(text, Expected);
    }

    public static Uri UrlOf(string scheme, string host, int port) =>
        new(host.Contains(':') ? $"{scheme}://[{host}]:{port}" : $"{scheme}://{host}:{port}");

    public static FormatException Invalid(string text, string reason) =>
        new($"invalid endpoint \"{text}\": {reason}");

    /// <summary>An IPv6 address has a port only if it is in brackets.</summary>
    private static (string Host, string? Port) SplitPort(string text)
    {
        var colon = text.LastIndexOf(':');
        var hasPort = colon >= 0 && (text[0] == '[' ? text[colon - 1] == ']' : text.IndexOf(':') == colon);
        return hasPort ? (text.Remove(colon), text.Substring(colon + 1)) : (text, null);
    }

    private static bool IsHost(string host)
    {
        if (host.Length == 0 || host.IndexOfAny(NotInHosts) >= 0)
        {
            return false;
        }

        return host.Contains(':')
            ? IPAddress.TryParse(host, out _)
            : Uri.TryCreate($"http://{host}", UriKind.Absolute, out _);
    }
}
