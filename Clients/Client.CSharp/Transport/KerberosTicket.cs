using System.Net;
using System.Net.Security;
using Kv.Client.Core.Host;
using Kv.Client.Core.Logins;
using Kv.Common.Net;

namespace Kv.Client.Transport;

/// <summary>Gets the Kerberos token with which the account of this process logs in at a member.</summary>
internal static class KerberosTicket
{
    /// <summary>Returns the password for the login. May wait for a domain controller, unless the system still
    /// has a ticket for the member.</summary>
    /// <exception cref="AttemptException">There is no ticket for this member.</exception>
    public static string Get(IdentitySource identity, Endpoint endpoint)
    {
        // Unlike Negotiate, this package never falls back to NTLM.
        using var context = new NegotiateAuthentication(new NegotiateAuthenticationClientOptions
        {
            Package = "Kerberos",
            Credential = CredentialCache.DefaultNetworkCredentials,
            TargetName = $"HTTP/{endpoint.Host}",
        });
        var token = context.GetOutgoingBlob(ReadOnlySpan<byte>.Empty, out var status);
        if (token is not null && status is NegotiateAuthenticationStatusCode.Completed
            or NegotiateAuthenticationStatusCode.ContinueNeeded)
        {
            identity.TicketProblem = null;
            return $"{DomainToken.Scheme} {Convert.ToBase64String(token)}";
        }

        var problem = status switch
        {
            NegotiateAuthenticationStatusCode.UnknownCredentials
                or NegotiateAuthenticationStatusCode.CredentialsExpired => KerberosAdvice.NoTicket,
            NegotiateAuthenticationStatusCode.Unsupported =>
                "this machine lacks the Kerberos library; install libgssapi-krb5-2 or krb5-libs",
            _ => null,
        };
        // A service's ticket may be renewed at any moment.
        throw problem is not null && identity.Account is null
            ? new(AttemptFault.BadCredentials, RpcCode.Unauthenticated, endpoint.Text, problem)
            : identity.NoTicket(endpoint.Text, problem ?? KerberosAdvice.NoServiceTicket(endpoint.Host));
    }

    /// <inheritdoc cref="Get"/>
    public static async Task<string> GetAsync(IdentitySource identity, Endpoint endpoint, TimeSpan timeout)
    {
        var password = "";
        try
        {
            // The request cannot be canceled, and must not block a thread of the application's pool.
            await Background.RunOnThread(() => password = Get(identity, endpoint))
                .WaitAsync(Durations.Clamp(timeout)).ConfigureAwait(false);
            return password;
        }
        catch (TimeoutException)
        {
            throw identity.NoTicket(endpoint.Text, KerberosAdvice.NoDomainController(endpoint.Host));
        }
    }
}
