// One URL of the cluster and the state of its connections.

using System;
using System.Diagnostics;
using System.Management.Automation;
using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using System.Threading;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Client;

internal sealed class KvEndpoint(Uri uri)
{
    private static readonly Regex HasPort = new(@":\d+$", RegexOptions.CultureInvariant);

    private volatile bool _proven;
    private volatile bool _needsCheck;
    private volatile Stopwatch? _sinceResponse;

    public Uri Uri { get; } = uri;

    public string Text { get; } = uri.GetLeftPart(UriPartial.Authority);

    /// <summary>True if passwords can be sent safely: the endpoint uses TLS or is on this machine.</summary>
    public bool IsPrivate { get; } = uri.Scheme == "https" || uri.IsLoopback;

    /// <summary>True after a successful connection, until one fails. While false, a request is preceded by a connection attempt
    /// with its own short time limit.</summary>
    public bool Proven
    {
        get => _proven;
        set => _proven = value;
    }

    /// <summary>True after the first response.</summary>
    public bool HasAnswered => _sinceResponse is not null;

    /// <summary>The time since the last response.</summary>
    public TimeSpan Silence => _sinceResponse?.Elapsed ?? TimeSpan.MaxValue;

    /// <summary>True if the endpoint must show that it belongs to the connection's cluster before its next
    /// use.</summary>
    public bool NeedsCheck
    {
        get => _needsCheck;
        set => _needsCheck = value;
    }

    /// <summary>Lets concurrent requests share one login.</summary>
    public SemaphoreSlim LoginGate { get; } = new(1, 1);

    public void NoteResponse() => _sinceResponse = Stopwatch.StartNew();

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
            : throw new KvConnectionException(
                KvErrorId.EndpointInvalid,
                ErrorCategory.InvalidArgument,
                $"'{text}' is not a valid endpoint. Use host, host:port, http://host:port or https://host:port.")
            {
                EndsCommand = true,
            };
    }
}
