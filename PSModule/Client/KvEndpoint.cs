// One URL of the cluster.

using System;
using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Client;

internal sealed class KvEndpoint(Uri uri)
{
    private static readonly Regex HasPort = new(@":\d+$", RegexOptions.CultureInvariant);

    public Uri Uri { get; } = uri;

    public string Text { get; } = uri.GetLeftPart(UriPartial.Authority);

    public bool IsTls => Uri.Scheme == "https";

    /// <summary>True after the first response.</summary>
    public bool HasResponded { get; set; }

    /// <summary>Parses "host", "host:port" or an http(s) URL. The default port is etcd's, 2379.</summary>
    /// <exception cref="KvConnectionException">The text has none of these forms.</exception>
    public static KvEndpoint Parse(string text) => Parse(text, "http");

    /// <summary>Uses this scheme if the text has none.</summary>
    public static KvEndpoint Parse(string text, string scheme)
    {
        var full = text;
        if (text.IndexOf("://", StringComparison.Ordinal) < 0)
        {
            var host = IPAddress.TryParse(text, out var address) && address.AddressFamily == AddressFamily.InterNetworkV6 && text[0] != '['
                ? $"[{text}]" : text.TrimEnd('/');
            full = scheme + "://" + host + (HasPort.IsMatch(host) ? string.Empty : ":2379");
        }

        return Uri.TryCreate(full, UriKind.Absolute, out var uri)
            && uri.Scheme is "http" or "https" && uri.Host.Length > 0 && uri.AbsolutePath == "/"
            ? new KvEndpoint(uri)
            : throw KvConnectionException.Invalid(
                    KvErrorId.EndpointInvalid,
                    $"'{text}' is not a valid endpoint. "
                    + "Use host, host:port, http://host:port or https://host:port.",
                    endsCommand: true);
    }
}
