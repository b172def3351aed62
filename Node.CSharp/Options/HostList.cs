using System.Net;
using System.Net.Sockets;

namespace Kv.Node.Options;

/// <summary>Converts between the hosts of --join, --host and <c>kvnode init</c>, and their peer URLs.</summary>
internal static class HostList
{
    public const int PeerPort = 2380;

    /// <exception cref="FormatException">There is no host, or one is invalid.</exception>
    public static IReadOnlyList<Uri> Parse(string text) => [.. FlagValue.List(text).DefaultIfEmpty("").Select(ParseOne).Distinct()];

    /// <exception cref="FormatException">The text is not a host with an optional port.</exception>
    public static Uri ParseOne(string text)
    {
        var address = !text.StartsWith('[') && IPAddress.TryParse(text, out var ip) && ip.AddressFamily == AddressFamily.InterNetworkV6 ? $"[{text}]" : text;

        // The scheme has no default port, which would hide a missing one. The client port is one below the peer port.
        return !address.Any("/\\?#@, ".Contains) && Uri.TryCreate($"peer://{address}", UriKind.Absolute, out var url)
            && url is { Port: -1 or > 1, Host: not ("" or "0.0.0.0" or "[::]") }
            && Uri.TryCreate($"https://{url.Host}:{(url.Port < 0 ? PeerPort : url.Port)}", UriKind.Absolute, out var peer)
                ? peer
                : throw new FormatException($"expected a host with an optional peer port, such as kv1 or 10.0.0.1:2380, but found \"{text}\"");
    }

    /// <summary>Returns the name of the member at a peer URL, if no setting names it.</summary>
    public static string NameOf(Uri url) =>
        url.DnsSafeHost.Replace(':', '-') + (url.Port == PeerPort ? "" : $"-{url.Port}");

    public static string Show(Uri url) => url.Port == PeerPort ? url.Host : $"{url.Host}:{url.Port}";
}
