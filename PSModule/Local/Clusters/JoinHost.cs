// A value of kvnode's --host or an entry of --join: a host, optionally with its peer port.

using System;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using System.Text.RegularExpressions;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Local;

internal sealed class JoinHost(Uri peerUrl)
{
    private const int PeerPortDefault = 2380;

    private static readonly Regex Syntax = new(@"^([A-Za-z0-9][A-Za-z0-9._-]*|\[[0-9A-Fa-f:.]+\])(:[1-9][0-9]*)?\z", RegexOptions.CultureInvariant);

    public Uri PeerUrl => peerUrl;

    /// <summary>The URL that the node derives unless its settings have another.</summary>
    public Uri ClientUrl => new UriBuilder(peerUrl) { Port = peerUrl.Port - 1 }.Uri;

    /// <summary>The member name that the node derives.</summary>
    public string Name => peerUrl.Port == PeerPortDefault ? peerUrl.DnsSafeHost : FormattableString.Invariant($"{peerUrl.DnsSafeHost}-{peerUrl.Port}");

    /// <exception cref="KvNodeException">The text is not a host.</exception>
    public static JoinHost Parse(string text, int port = PeerPortDefault)
    {
        var match = Syntax.Match(text.Count(static c => c == ':') > 1 && text[0] != '[' ? $"[{text}]" : text);
        var authority = match.Groups[2].Success ? match.Value : FormattableString.Invariant($"{match.Value}:{port}");
        return match.Success && Uri.TryCreate("https://" + authority, UriKind.Absolute, out var url)
            ? new JoinHost(url)
            : throw new KvNodeException(KvErrorId.EndpointInvalid, ErrorCategory.InvalidArgument, $"'{text}' is not a host name or an IP address. Correct it with -HostName.");
    }

    /// <summary>Returns the value of --join, which does not depend on the order of the hosts.</summary>
    public static string List(IEnumerable<string> hosts) => string.Join(",", hosts.Distinct().OrderBy(static host => host, StringComparer.Ordinal));

    public override string ToString() => peerUrl.Port == PeerPortDefault ? peerUrl.Host : FormattableString.Invariant($"{peerUrl.Host}:{peerUrl.Port}");
}
