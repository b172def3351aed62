// Settings for the connections to the endpoints.

using System;
using System.Collections.Generic;
using System.Management.Automation;
using System.Net.Security;
using System.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Kv.PowerShell.Certificates;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Client;

internal sealed class KvClientOptions
{
    public IReadOnlyList<KvEndpoint> Endpoints { get; init; } = [];

    /// <summary>The cluster's id in the connection's profile, or null.</summary>
    public ulong? ClusterId { get; init; }

    /// <summary>The time limit for one connection attempt.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>The time limit for one request, including all its attempts.</summary>
    public TimeSpan OperationTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The number of retries, within the time limit, for a request that reached no endpoint.</summary>
    public int RetryCount { get; init; }

    /// <summary>The delay before a retry.</summary>
    public TimeSpan RetryInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The proxy, or null for none.</summary>
    public Uri? Proxy { get; init; }

    /// <summary>The TLS versions; None selects the system's default.</summary>
    public SslProtocols SslProtocols { get; init; } = SslProtocols.None;

    /// <summary>Sent to servers that request a client certificate.</summary>
    public ClientIdentity? ClientIdentity { get; init; }

    /// <summary>The only trusted certificate authorities; if empty, the system's.</summary>
    public X509Certificate2Collection Authorities { get; init; } = [];

    /// <summary>The file from which the authorities were read, or null.</summary>
    public string? AuthorityFile { get; init; }

    public bool SkipCertificateCheck { get; init; }

    /// <summary>Called first for each server certificate, with the host. If it returns false, the authorities
    /// decide.</summary>
    public Func<string, X509Certificate2, X509Chain?, SslPolicyErrors, bool>? AlsoAccepts { get; init; }

    /// <summary>An existing token to authenticate with, or null.</summary>
    public SecureString? Token { get; init; }

    /// <summary>The user and password to log in with, or null.</summary>
    public PSCredential? Credential { get; init; }

    /// <summary>Supplies the password of <see cref="Credential"/> for each login, or null. A domain account
    /// needs no credential.</summary>
    public IdentitySource? Identity { get; init; }

    /// <summary>True if the connection gets its own tokens.</summary>
    public bool LogsIn => Credential is not null || Identity is not null;

    /// <summary>The user of the login; null if there is none, or if it is not known yet.</summary>
    public string? UserName => Credential?.UserName ?? Identity?.Account?.User;

    /// <summary>The user that the server sees: without a login, the name in the client certificate. Null if
    /// it is unknown, as with a token.</summary>
    public string? CallerName => UserName
        ?? (Token is null ? ClientIdentity?.Certificate.GetNameInfo(X509NameType.SimpleName, false) : null);

    /// <summary>Allows sending passwords, tokens and secrets to other machines without TLS.</summary>
    public bool AllowsUnencryptedLogin { get; init; }

    /// <exception cref="KvConnectionException">A secret would cross the network unencrypted.</exception>
    public void RequirePrivateForSecrets(KvEndpoint endpoint)
    {
        if (IsExposed(endpoint))
        {
            var refusal = $"a secret would be sent to or from {endpoint.Text} unencrypted. Use https "
                + "endpoints, or connect with -AllowUnencryptedAuthentication";
            throw NotProtected(endpoint, refusal, action: null);
        }
    }

    /// <exception cref="KvConnectionException">The password or token would be sent unencrypted.</exception>
    public void RequirePrivate(KvEndpoint endpoint)
    {
        var refusal = LoginRules.RefuseIdentity(Identity, endpoint.Text, endpoint.IsTls);
        var hasSecret = Credential is not null || Token is not null;
        if (hasSecret && IsExposed(endpoint))
        {
            var secret = Credential is { } user ? $"the password of '{user.UserName}'" : "the token";
            refusal ??= $"{secret} would be sent to {endpoint.Text} unencrypted";
        }

        if (refusal is not null)
        {
            const string Action = "Use https endpoints, or add -AllowUnencryptedAuthentication.";
            throw NotProtected(endpoint, refusal, Identity is null ? Action : null);
        }
    }

    /// <summary>Reads the authorities again, because a key rotation changes their file. The file need not outlive the connection.</summary>
    public X509Certificate2Collection CurrentAuthorities()
    {
        try
        {
            return AuthorityFile is null ? Authorities : new(CertificateFiles.Authorities(AuthorityFile));
        }
        catch (KvException)
        {
            return Authorities;
        }
    }

    private static KvConnectionException NotProtected(KvEndpoint endpoint, string why, string? action) =>
        new(KvErrorId.LoginNotProtected, ErrorCategory.SecurityError, ClientError.Sentence(why))
        {
            Endpoint = endpoint.Text,
            EndsCommand = true,
            RecommendedAction = action,
        };

    private bool IsExposed(KvEndpoint endpoint) =>
        !AllowsUnencryptedLogin && LoginRules.IsExposed(endpoint.Uri.DnsSafeHost, endpoint.IsTls);
}
