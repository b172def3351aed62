using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Kv.Ctl.Client;

/// <summary>The address of a member, as given by the user.</summary>
internal sealed record Endpoint(string Text, bool IsTls, string Host, int Port, string? SocketPath)
{
    private const int DefaultPort = 2379;

    /// <summary>The address for gRPC and HTTP.</summary>
    public Uri Url => new($"{(IsTls ? "https" : "http")}://{(Host.Contains(':', StringComparison.Ordinal) ? $"[{Host}]" : Host)}:{Port}");

    public EndPoint SocketAddress =>
        SocketPath is not null ? new UnixDomainSocketEndPoint(SocketPath)
        : IPAddress.TryParse(Host, out var address) ? new IPEndPoint(address, Port)
        : new DnsEndPoint(Host, Port);

    /// <summary>Parses host:port, a URL, or unix:// with a path.</summary>
    /// <param name="hasTls">Whether an endpoint without a scheme uses TLS.</param>
    /// <exception cref="CtlException">The text is not an endpoint.</exception>
    public static Endpoint Parse(string text, bool hasTls)
    {
        var split = text.IndexOf("://", StringComparison.Ordinal);
        var scheme = split < 0 ? "" : text[..split].ToLowerInvariant();
        var rest = split < 0 ? text : text[(split + 3)..];
        switch (scheme)
        {
            case "unix" or "unixs":
                return new Endpoint(text, scheme == "unixs", "localhost", DefaultPort, rest);
            case "" or "http" or "https":
                break;
            default:
                throw Invalid(text, $"unknown scheme {scheme}");
        }

        rest = rest.TrimEnd('/');
        var colon = rest.LastIndexOf(':');
        var hasPort = colon >= 0 && (rest[0] != '[' || rest[colon - 1] == ']') && (rest[0] == '[' || rest.IndexOf(':', StringComparison.Ordinal) == colon);
        var host = (hasPort ? rest[..colon] : rest).Trim('[', ']');
        var port = DefaultPort;
        if (host.Length == 0 || host.AsSpan().IndexOfAny("/ ?#@") >= 0
            || (host.Contains(':', StringComparison.Ordinal) && !IPAddress.TryParse(host, out _))
            || (hasPort && !int.TryParse(rest[(colon + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out port))
            || port is 0 or > IPEndPoint.MaxPort)
        {
            throw Invalid(text, "expected host:port or a URL such as https://10.0.0.1:2379");
        }

        return new Endpoint(text, scheme == "https" || (scheme.Length == 0 && hasTls), host, port, null);
    }

    private static CtlException Invalid(string text, string reason) =>
        new(ExitCode.BadArguments, $"invalid endpoint \"{text}\": {reason}");
}
