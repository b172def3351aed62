using System;
using System.Management.Automation;
using System.Net;
using System.Security;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Commands;

/// <summary>The parameters of Connect-KvCluster that affect the login.</summary>
internal sealed record LoginArguments
{
    public PSCredential? Credential { get; init; }

    public PSCredential? RootCredential { get; init; }

    public SecureString? Token { get; init; }

    public string? User { get; init; }

    public string? Identity { get; init; }

    public string? Audience { get; init; }

    public bool UseDefaultCredentials { get; init; }

    public bool HasCertificate { get; init; }
}

/// <summary>How a connection logs in. With neither a credential nor a token, the server takes the user from
/// the client certificate, if there is one.</summary>
/// <param name="Credential">The user, and the password unless there is an identity.</param>
/// <param name="Token">An existing token.</param>
/// <param name="Identity">The source of identity tokens, which replace the password.</param>
/// <param name="Audience">The audience of the identity tokens.</param>
internal sealed record LoginChoice(
    PSCredential? Credential, SecureString? Token = null, string? Identity = null, string? Audience = null)
{
    /// <summary>Selects the login, without using files or the network. Arguments take precedence over
    /// variables, and ETCDCTL_IDENTITY yields to any other login.</summary>
    /// <param name="given">The arguments.</param>
    /// <param name="environment">Reads an environment variable.</param>
    /// <exception cref="KvConnectionException">The arguments conflict or are incomplete.</exception>
    public static LoginChoice Select(LoginArguments given, Func<string, string?> environment)
    {
        if (given is { Credential: not null, Token: not null })
        {
            throw Conflict("-Credential and -Token cannot be used together.");
        }

        if (given.UseDefaultCredentials)
        {
            // A user in the variables belongs to another login.
            return (given.Credential, given.Token, given.Identity, given.Audience) is (null, null, null, null)
                ? new(WithoutPassword(given.User), null, IdentitySource.Kerberos)
                : throw Conflict(
                    "-UseDefaultCredentials cannot be used with -Credential, -Token, -Identity or "
                    + "-Audience.");
        }

        if (given.Identity is not null && (given.Credential, given.Token) is not (null, null))
        {
            throw Conflict("-Identity cannot be used with -Credential or -Token.");
        }

        var user = given.User ?? Variable("ETCDCTL_USER");
        var hasPasswordVariable = Variable("ETCDCTL_PASSWORD") is not null || user?.Contains(":") == true;
        var hasSecret = (given.Credential, given.RootCredential, given.Token) is not (null, null, null)
            || (given.User is null && hasPasswordVariable);
        var offered = hasSecret ? null : Variable("ETCDCTL_IDENTITY");
        var isCertificateLogin = offered is not null && IdentitySource.YieldsToCertificate(
            hasCertificateArgument: given.HasCertificate,
            hasUserArgument: given.User is not null,
            hasCertificate: Variable("ETCDCTL_CERT") is not null,
            hasUser: user is not null);
        if ((given.Identity ?? (isCertificateLogin ? null : offered)) is { } identity)
        {
            var name = given.User ?? user?.Split(':')[0];
            var audience = given.Audience ?? Variable("ETCDCTL_AUDIENCE");
            return string.IsNullOrEmpty(name) && !IdentitySource.NamesKerberos(identity)
                ? throw Conflict("-Identity needs -User.")
                : new(WithoutPassword(name), null, identity, audience);
        }

        if ((given.User ?? given.Audience) is not null)
        {
            throw Conflict(
                "-User and -Audience need -Identity. For a password, use -Credential. For a domain account, "
                + "add -UseDefaultCredentials.");
        }

        return given.Token is not null ? new(null, given.Token)
            : isCertificateLogin ? new(Credential: null)
            : new(given.Credential ?? given.RootCredential ?? PasswordOf(environment));

        string? Variable(string name) => Variables.ValueOf(name, environment);
    }

    public static KvConnectionException Conflict(string message) =>
        new(KvErrorId.ParameterConflict, ErrorCategory.InvalidArgument, message) { EndsCommand = true };

    private static PSCredential? WithoutPassword(string? user) =>
        string.IsNullOrEmpty(user) ? null : new(user, new SecureString());

    /// <summary>Reads ETCDCTL_USER as name:password, or as a name with ETCDCTL_PASSWORD.</summary>
    private static PSCredential? PasswordOf(Func<string, string?> environment)
    {
        if (environment("ETCDCTL_USER") is not { Length: > 0 } user)
        {
            return null;
        }

        var parts = user.Split([':'], 2);
        var password = parts.Length == 2 ? parts[1] : environment("ETCDCTL_PASSWORD");
        return string.IsNullOrEmpty(password)
            ? null
            : new PSCredential(parts[0], new NetworkCredential(parts[0], password).SecurePassword);
    }
}
