using System.Globalization;
using System.Net;

namespace Kv.Client.Transport;

/// <summary>The address of a member, as given by the user.</summary>
internal sealed record Endpoint(string Text, bool IsTls, string Host, int Port, string? SocketPath)
{
    private const int DefaultPort = 2379;

    /// <summary>The address for gRPC and HTTP.</summary>
    public Uri Url => new($"{(IsTls ? "https" : "http")}://{(Host.Contains(':', StringComparison.Ordinal) ? $"[{Host}]" : Host)}:{Port}");

    public static bool SaysHttp(string text) =>
        text.StartsWith("http://", StringComparison.OrdinalIgnoreCase);

    /// <summary>Parses host:port, a URL, or a path after unix:, unixs:, unix:// or unixs://.</summary>
    /// <param name="hasTls">Whether an endpoint without a scheme uses TLS.</param>
    /// <exception cref="FormatException">The text is not an endpoint.</exception>
    public static Endpoint Parse(string text, bool hasTls)
    {
        if (text.Split(':', 2) is [var kind, var after] && kind.ToLowerInvariant() is ("unix" or "unixs") and var local)
        {
            return (after.StartsWith("//", StringComparison.Ordinal) ? after[2..] : after) is { Length: > 0 } path
                ? new Endpoint(text, local == "unixs", "localhost", DefaultPort, path)
                : throw Invalid(text, "the path is missing");
        }

        var split = text.IndexOf("://", StringComparison.Ordinal);
        var scheme = split < 0 ? "" : text[..split].ToLowerInvariant();
        var rest = split < 0 ? text : text[(split + 3)..];
        if (scheme is not ("" or "http" or "https"))
        {
            throw Invalid(text, $"unknown scheme {scheme}");
        }

        rest = rest.TrimEnd('/');
        var colon = rest.LastIndexOf(':');
        var hasPort = colon >= 0 && (rest[0] != '[' || rest[colon - 1] == ']') && (rest[0] == '[' || rest.IndexOf(':', StringComparison.Ordinal) == colon);
        var host = (hasPort ? rest[..colon] : rest).Trim('[', ']');
        var port = DefaultPort;
        if (host.Length == 0 || host.AsSpan().IndexOfAny("/ ?#@") >= 0
            || (host.Contains(':', StringComparison.Ordinal) && !IPAddress.TryParse(host, out _))
            || (!host.Contains(':', StringComparison.Ordinal) && !Uri.TryCreate($"http://{host}", UriKind.Absolute, out _))
            || (hasPort && !int.TryParse(rest[(colon + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out port))
            || port is 0 or > IPEndPoint.MaxPort)
        {
            throw Invalid(text, "expected host:port or a URL such as https://10.0.0.1:2379");
        }

        return new Endpoint(text, scheme == "https" || (scheme.Length == 0 && hasTls), host, port, null);
    }

    private static FormatException Invalid(string text, string reason) => new($"invalid endpoint \"{text}\": {reason}");
}
