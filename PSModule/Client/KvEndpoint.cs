// One URL of the cluster.

using System;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Client;

internal sealed class KvEndpoint(Uri uri)
{
    public Uri Uri { get; } = uri;

    public string Text { get; } = uri.GetLeftPart(UriPartial.Authority);

    public bool IsTls => Uri.Scheme == "https";

    /// <summary>True after the first response.</summary>
    public bool HasResponded { get; set; }

    /// <summary>Parses "host", "host:port" or an http(s) URL. Without a port, a host has etcd's, and a URL
    /// has that of its scheme.</summary>
    /// <exception cref="KvConnectionException">The text has none of these forms.</exception>
    public static KvEndpoint Parse(string text) => Parse(text, "http");

    /// <summary>Uses this scheme if the text has none.</summary>
    public static KvEndpoint Parse(string text, string scheme)
    {
        try
        {
            var address = EndpointAddress.Parse(text.Trim());
            var port = address.Port ?? address.Scheme switch
            {
                "http" => 80,
                "https" => 443,
                _ => EndpointAddress.DefaultPort,
            };
            return new(EndpointAddress.UrlOf(address.Scheme ?? scheme, address.Host, port));
        }
        catch (FormatException)
        {
            throw KvConnectionException.Invalid(
                KvErrorId.EndpointInvalid,
                $"'{text}' is not a valid endpoint. "
                + "Use host, host:port, http://host:port or https://host:port.",
                endsCommand: true);
        }
    }
}
