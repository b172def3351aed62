using System.Security.Cryptography.X509Certificates;
using Kv.Client.Core.Logins;
using Kv.Client.Core.Members;
using Microsoft.Extensions.Logging;

namespace Kv.Client.Transport;

/// <summary>The names of settings in error messages.</summary>
internal sealed record SettingNames(string Authority, string Identity, string Timeout)
{
    public static readonly SettingNames Options = new("CaFile", "CertFile or KeyFile", "Timeout");

    public static readonly SettingNames Flags = new("--cacert", "--cert or --key", "--command-timeout");
}

/// <summary>Where a password, token or secret may be sent to another machine without TLS.</summary>
internal enum PlainLogins
{
    /// <summary>To any endpoint, as etcd's programs do.</summary>
    Always,

    /// <summary>To endpoints that start with http://.</summary>
    ToUrls,

    /// <summary>Nowhere. The user has not written http://, so such a URL comes from a member or from
    /// DNS.</summary>
    Never,
}

/// <summary>How to connect to a cluster.</summary>
internal sealed record ClientSettings
{
    public required IReadOnlyList<string> Endpoints { get; init; }

    /// <summary>The cluster that a member must belong to in order to serve a call; null for any.</summary>
    public ClusterTracker? Cluster { get; init; }

    public string AuthorityFile { get; init; } = "";

    public string CertificateFile { get; init; } = "";

    public string KeyFile { get; init; } = "";

    /// <summary>Used if there is no <see cref="AuthorityFile"/>.</summary>
    public X509Certificate2Collection? Authorities { get; init; }

    /// <summary>Reads certificates that may complete a chain, but are not trusted. Called only for incomplete chains.</summary>
    public Func<X509Certificate2Collection>? Issuers { get; init; }

    /// <summary>Used if there is no <see cref="CertificateFile"/>.</summary>
    public X509Certificate2? Certificate { get; init; }

    /// <summary>Whether only some of the endpoints may use TLS.</summary>
    public bool MayMixTls { get; init; }

    /// <summary>Whether endpoints without a scheme use plain text. Certificate files imply TLS.</summary>
    public bool IsInsecure { get; init; } = true;

    public PlainLogins PlainLogins { get; init; }

    /// <summary>Whether any certificate is accepted.</summary>
    public bool IsUnchecked { get; init; }

    /// <summary>The name that certificates must have instead of the endpoint's host; empty for the host.</summary>
    public string ServerName { get; init; } = "";

    public TimeSpan DialTimeout { get; init; } = TimeSpan.FromSeconds(2);

    public TimeSpan CommandTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <inheritdoc cref="KvClientOptions.FailoverTimeout"/>
    public TimeSpan FailoverTimeout { get; init; } = TimeSpan.FromSeconds(1);

    public TimeSpan KeepAliveTime { get; init; } = TimeSpan.FromSeconds(2);

    public TimeSpan KeepAliveTimeout { get; init; } = TimeSpan.FromSeconds(6);

    /// <summary>Maximum size of a request; null for none.</summary>
    public int? RequestBytesMax { get; init; }

    /// <summary>Maximum size of a response; null for none.</summary>
    public int? ResponseBytesMax { get; init; }

    /// <summary>The user to log in as; empty for none, or to let the rules for domain accounts
    /// choose.</summary>
    public string User { get; init; } = "";

    public string Password { get; init; } = "";

    /// <summary>A file that is read at each login instead; empty for none.</summary>
    public string PasswordFile { get; init; } = "";

    /// <summary>Supplies the password for each login instead.</summary>
    public IdentitySource? Identity { get; init; }

    /// <summary>True if the client gets its own tokens.</summary>
    public bool LogsIn => (User.Length > 0 || Identity is not null) && Token.Length == 0;

    /// <summary>A token to send instead of logging in; empty for none.</summary>
    public string Token { get; init; } = "";

    /// <inheritdoc cref="CoreOptions.IsCommand"/>
    public bool IsCommand { get; init; }

    public SettingNames Names { get => field ?? (IsCommand ? SettingNames.Flags : SettingNames.Options); init; }

    /// <summary>Called for an endpoint that is slow to accept a connection while a call waits.</summary>
    public Action<Endpoint>? OnSlowDial { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    public ILogger? Logger { get; init; }

    /// <summary>The time limit for a member's first response, and for a login. Scripts for etcdctl extend it with
    /// --dial-timeout.</summary>
    public TimeSpan SetupTimeout => DialTimeout > CommandTimeout ? DialTimeout : CommandTimeout;

    public bool HasTls =>
        !IsInsecure || AuthorityFile.Length + CertificateFile.Length + KeyFile.Length + ServerName.Length > 0;

    /// <param name="written">The endpoints that the user has written.</param>
    public static PlainLogins PlainLoginsFor(IEnumerable<string> written) =>
        written.Any(Endpoint.SaysHttp) ? PlainLogins.ToUrls : PlainLogins.Never;

    /// <exception cref="FormatException">An endpoint is invalid, or must not get the login.</exception>
    public Endpoint[] ParseEndpoints()
    {
        Endpoint[] endpoints = [.. Endpoints.Select(text => Endpoint.Parse(text, HasTls))];
        var refusals = endpoints.Select(one => LoginRules.RefuseIdentity(Identity, one.Text, one.IsTls));
        if (refusals.FirstOrDefault(refusal => refusal is not null) is { } refusal)
        {
            throw new FormatException(refusal);
        }

        if (Identity is null && User.Length + Token.Length > 0)
        {
            RequirePrivate(endpoints, Token.Length > 0 ? "the token" : $"the password of '{User}'");
        }

        return endpoints;
    }

    /// <param name="secret">Names the secret in the message.</param>
    /// <exception cref="FormatException">An endpoint must not get a secret.</exception>
    public void RequirePrivate(IEnumerable<Endpoint> endpoints, string secret)
    {
        var exposed = endpoints.FirstOrDefault(
            endpoint => LoginRules.IsExposed(endpoint.Host, endpoint.IsTls) && PlainLogins switch
            {
                PlainLogins.Always => false,
                PlainLogins.ToUrls => !Endpoint.SaysHttp(endpoint.Text),
                _ => true,
            });
        if (exposed is not null)
        {
            throw new FormatException(
                $"{secret} would be sent to {exposed.Text} unencrypted: use https://, or specify the "
                + $"endpoint as {exposed.Url.OriginalString} to allow that");
        }
    }
}
