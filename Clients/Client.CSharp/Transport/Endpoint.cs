using Kv.Client.Core.Members;

namespace Kv.Client.Transport;

/// <summary>The address of a member, as given by the user.</summary>
internal sealed record Endpoint(string Text, bool IsTls, string Host, int Port, string? SocketPath)
{
    /// <summary>The address for gRPC and HTTP.</summary>
    public Uri Url => EndpointAddress.UrlOf(IsTls ? "https" : "http", Host, Port);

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
                ? new Endpoint(text, local == "unixs", "localhost", EndpointAddress.DefaultPort, path)
                : throw EndpointAddress.Invalid(text, "the path is missing");
        }

        var (scheme, host, port) = EndpointAddress.Parse(text);
        var isTls = scheme is null ? hasTls : scheme == "https";
        return new Endpoint(text, isTls, host, port ?? EndpointAddress.DefaultPort, null);
    }
}
