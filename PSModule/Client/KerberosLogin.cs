using System.ComponentModel;
using System.Net.Sockets;
using Kv.Common.Net;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Client;

/// <summary>Logs in with the domain account of this process. .NET Standard cannot request a ticket, so the
/// HTTP library does that when the member asks for one.</summary>
internal static class KerberosLogin
{
    /// <summary>Returns the token of the login.</summary>
    /// <exception cref="AttemptException">The login failed.</exception>
    public static async Task<string> RunAsync(
        HttpMember member, KvClientOptions options, IRuntime runtime, Attempt attempt)
    {
        var query = options.Credential is { } user ? $"?user={Uri.EscapeDataString(user.UserName)}" : "";
        var (identity, address, host) =
            (options.Identity!, member.Endpoint.Text, member.Endpoint.Uri.DnsSafeHost);
        // The HTTP library ignores a cancellation while it waits for a domain controller.
        var login = Task.Run(() => member.RequestAsync<AuthenticateResponse>(
            DomainToken.Route + query, EmptyRequest.Instance, attempt, sendsTickets: true)).Observed();
        if (!await runtime.EndsWithinAsync(login, attempt.Timeout.Times(0.5), attempt.Stop)
            .ConfigureAwait(false))
        {
            throw identity.NoTicket(address, $"{address} or the domain controller did not respond in time");
        }

        try
        {
            var token = (await login.ConfigureAwait(false)).Token;
            identity.TicketProblem = null;
            return token;
        }
        catch (Exception problem) when (LacksTicket(problem))
        {
            throw identity.NoTicket(address, KerberosAdvice.NoServiceTicket(host), problem);
        }
    }

    /// <summary>Without a ticket, the library returns the member's request for one, or falls back to NTLM.
    /// Some releases of .NET throw instead.</summary>
    private static bool LacksTicket(Exception problem) =>
        problem is AttemptException { Code: RpcCode.Unauthenticated }
        || (problem is AttemptException error && error.Has("sent NTLM"))
        || problem.GetBaseException() is Win32Exception and not SocketException;
}
