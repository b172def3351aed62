using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Grpc.Core;
using Kv.Client.Core.Host;
using Kv.Common.Net;
using Kv.Common.Protos;

namespace Kv.Client.Transport;

/// <summary>The gRPC headers of a session, without and with the demand for a leader.</summary>
internal sealed record Headers(Session Session, Metadata Plain, Metadata WithLeader)
{
    public static Headers Of(Session session)
    {
        Metadata plain = session.Token.Length == 0 ? [] : [new("token", session.Token)];
        if (session.ClusterId is { } id)
        {
            plain.Add(ExpectedCluster.Header, ExpectedCluster.Format(id));
        }

        return new(session, plain, [.. plain, new("hasleader", "true")]);
    }
}

/// <summary>Reads the credentials of a login.</summary>
internal static class Credentials
{
    /// <exception cref="AttemptException">There are no credentials.</exception>
    public static async Task<AuthenticateRequest> GetAsync(
        ClientSettings settings, Endpoint endpoint, TimeSpan timeout)
    {
        if (settings.Identity is not { } identity)
        {
            return Read(settings, endpoint);
        }

        // Half of the time remains for the login, or for reporting a silent domain controller.
        var getting = identity.IsKerberos
            ? KerberosTicket.GetAsync(identity, endpoint, timeout / 2)
            : identity.GetAsync(endpoint.Text, timeout);
        return new() { Name = settings.User, Password = await getting.ConfigureAwait(false) };
    }

    /// <summary>Creates the request without the thread pool.</summary>
    /// <exception cref="AttemptException">There are no credentials.</exception>
    public static AuthenticateRequest Read(ClientSettings settings, Endpoint endpoint) => new()
    {
        Name = settings.User,
        Password = settings.Identity switch
        {
            null => ReadPassword(settings, endpoint),
            { IsKerberos: true } account => KerberosTicket.Get(account, endpoint),
            var identity => identity.Read(),
        },
    };

    /// <summary>Returns the user that the server sees: without a login, the name in the client
    /// certificate.</summary>
    public static string? UserOf(ClientSettings settings)
    {
        if (settings.User.Length > 0 || settings.Identity is not null || settings.CertificateFile.Length == 0)
        {
            return settings.Identity?.Account?.User ?? settings.User;
        }

        try
        {
            using var own = X509Certificate2.CreateFromPem(BoundedInput.ReadText(settings.CertificateFile));
            return own.GetNameInfo(X509NameType.SimpleName, forIssuer: false);
        }
        catch (Exception problem)
            when (problem is IOException or UnauthorizedAccessException or CryptographicException)
        {
            // The file may be in the middle of a renewal, which must not hide the denial.
            return null;
        }
    }

    /// <exception cref="IOException">The file with the password cannot be read.</exception>
    public static string PasswordOf(ClientSettings settings)
    {
        if (settings.PasswordFile.Length == 0)
        {
            return settings.Password;
        }

        // Spaces at the end of the password's own line are part of it.
        var text = BoundedInput.ReadText(settings.PasswordFile);
        return text.IndexOfAny(['\r', '\n'], text.TrimEnd().Length) is >= 0 and var end ? text[..end] : text;
    }

    private static string ReadPassword(ClientSettings settings, Endpoint endpoint)
    {
        try
        {
            return PasswordOf(settings);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            var message = $"cannot read PasswordFile: {problem.Message}";
            throw new AttemptException(
                AttemptFault.BadCredentials, RpcCode.Unauthenticated, endpoint.Text, message, problem);
        }
    }
}
