using System;
using System.Linq;
using System.Net;

namespace Kv.Common.Net;

/// <summary>The proxy in HTTPS_PROXY, HTTP_PROXY or ALL_PROXY, for the node and all clients. Unlike that of
/// .NET, it follows Go's rules for NO_PROXY, and keeps the password out of the URL that errors
/// quote.</summary>
internal sealed class EnvironmentProxy : IWebProxy, ICredentials
{
    // .NET prefers the names in lower case, and Go those in upper case.
    private readonly ProxyAddress? _https = Read("https_proxy") ?? Read("all_proxy");
    private readonly ProxyAddress? _http = Read("http_proxy") ?? Read("all_proxy");

    private EnvironmentProxy() => Credentials = this;

    public ICredentials? Credentials { get; set; }

    /// <summary>Returns null if no variable is set, so that the system's settings apply.</summary>
    public static EnvironmentProxy? Find() =>
        new EnvironmentProxy() is var proxy && (proxy._https ?? proxy._http) is not null ? proxy : null;

    /// <summary>Returns null if the variable has no valid proxy.</summary>
    public static ProxyAddress? Read(string variable) => Parse(Variable(variable));

    public static ProxyAddress? Parse(string text)
    {
        var end = text.IndexOf("://", StringComparison.Ordinal);
        var (scheme, rest) = end < 0 ? ("http", text) : (text.Substring(0, end), text.Substring(end + 3));
        scheme = scheme == "socks5h" ? "socks5" : scheme;
        // People rarely escape the characters of a password.
        var at = rest.LastIndexOf('@');
        if (!Uri.TryCreate($"{scheme}://{rest.Substring(at + 1)}", UriKind.Absolute, out var url))
        {
            return null;
        }

        var login = Array.ConvertAll(
            rest.Substring(0, Math.Max(0, at)).Split([':'], 2), Uri.UnescapeDataString);
        return new(url, at > 0 ? new NetworkCredential(login[0], login.ElementAtOrDefault(1)) : null);
    }

    /// <summary>Checks NO_PROXY, unless the caller passes a list of exemptions.</summary>
    public static bool IsExempt(string host, int port, string? exemptions = null)
    {
        const StringComparison AnyCase = StringComparison.OrdinalIgnoreCase;
        var address = IPAddress.TryParse(host, out var parsed) ? parsed : null;
        if (address is null ? host.Equals("localhost", AnyCase) : IPAddress.IsLoopback(address))
        {
            return true;
        }

        var suffix = FormattableString.Invariant($":{port}");
        return (exemptions ?? Variable("NO_PROXY")).Split(',').Select(entry => entry.Trim()).Any(entry =>
            Matches(entry)
            || (entry.EndsWith(suffix, AnyCase)
                && Matches(entry.Substring(0, entry.Length - suffix.Length))));

        bool Matches(string entry) => entry switch
        {
            "" => false,
            "*" => true,
            _ when address is not null => IsIn(address, entry.Split('/')),
            _ => host.Equals(entry, AnyCase) || host.EndsWith($".{entry.TrimStart('*', '.')}", AnyCase),
        };
    }

    public Uri? GetProxy(Uri destination) => (destination.Scheme == "https" ? _https : _http)?.Url;

    /// <summary>As in .NET, the entry .corp also exempts the host corp.</summary>
    public bool IsBypassed(Uri host) => GetProxy(host) is null
        || IsExempt(host.DnsSafeHost, host.Port, Variable("no_proxy"))
        || IsExempt("." + host.DnsSafeHost, host.Port, Variable("no_proxy"));

    public NetworkCredential? GetCredential(Uri uri, string authType)
    {
        var login = (uri == _https?.Url ? _https : uri == _http?.Url ? _http : null)?.Login;
        // NTLM needs the domain apart.
        var name = login?.UserName.Split('\\');
        return name?.Length == 2 ? new(name[1], login!.Password, name[0]) : login;
    }

    /// <summary>The network is an address, and optionally the length of its prefix.</summary>
    private static bool IsIn(IPAddress address, string[] network)
    {
        var bytes = address.GetAddressBytes();
        var bits = 8 * bytes.Length;
        if (!IPAddress.TryParse(network[0], out var first)
            || first.AddressFamily != address.AddressFamily
            || (network.Length > 1 && !int.TryParse(network[1], out bits))
            || (uint)bits > 8 * bytes.Length)
        {
            return false;
        }

        var other = first.GetAddressBytes();
        return Enumerable.Range(0, bits)
            .All(bit => ((bytes[bit / 8] ^ other[bit / 8]) & (0x80 >> (bit % 8))) == 0);
    }

    private static string Variable(string name) =>
        new[] { name, name.ToLowerInvariant(), name.ToUpperInvariant() }
            .Select(spelling => Environment.GetEnvironmentVariable(spelling)?.Trim())
            .FirstOrDefault(value => !string.IsNullOrEmpty(value)) ?? "";
}

/// <summary>A proxy's URL without credentials, and the credentials.</summary>
internal sealed record ProxyAddress(Uri Url, NetworkCredential? Login);
