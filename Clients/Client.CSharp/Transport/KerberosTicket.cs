using System.Net;
using System.Net.Security;
using Grpc.Core;
using Kv.Node.Net;

namespace Kv.Client.Transport;

/// <summary>Gets the Kerberos token with which the account of this process logs in at a member.</summary>
internal static class KerberosTicket
{
    /// <summary>Returns the password for the login. May wait for a domain controller, unless the system still
    /// has a ticket for the member.</summary>
    /// <exception cref="RpcException">There is no ticket for this member now. The status is temporary, so
    /// that other members are tried, and locks and watches outlast a failure of the domain
    /// controller.</exception>
    /// <exception cref="KvException">The process has no ticket at all, and has never logged in.</exception>
    public static string Get(IdentitySource identity, string host)
    {
        // Unlike Negotiate, this package never falls back to NTLM.
        using var context = new NegotiateAuthentication(new NegotiateAuthenticationClientOptions
        {
            Package = "Kerberos",
            Credential = CredentialCache.DefaultNetworkCredentials,
            TargetName = $"HTTP/{host}",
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
            ? new KvException(problem, StatusCode.Unauthenticated, null)
            : Unavailable(identity, problem ?? KerberosAdvice.NoServiceTicket(host));
    }

    /// <inheritdoc cref="Get"/>
    public static async Task<string> GetAsync(IdentitySource identity, string host, TimeSpan timeout)
    {
        var password = "";
        try
        {
            // The request cannot be canceled, and must not block a thread of the application's pool.
            await Background.RunOnThread(() => password = Get(identity, host))
                .WaitAsync(Background.Clamp(timeout)).ConfigureAwait(false);
            return password;
        }
        catch (TimeoutException)
        {
            throw Unavailable(identity, KerberosAdvice.NoDomainController(host));
        }
    }

    private static RpcException Unavailable(IdentitySource identity, string problem)
    {
        identity.TicketProblem = problem;
        return new(new Status(StatusCode.Unavailable, problem, new DialException(problem)));
    }
}
