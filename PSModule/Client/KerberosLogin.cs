using System;
using System.Management.Automation;
using System.Net.Http;
using System.Threading;
using System.Threading.Tasks;
using Kv.Node.Net;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Client;

/// <summary>Logs in with the domain account of this process. .NET Standard cannot request a ticket, so the
/// HTTP library does that when the member asks for one.</summary>
internal static class KerberosLogin
{
    /// <summary>Returns the token of the login.</summary>
    /// <exception cref="KvException">The login failed.</exception>
    public static async Task<string> RunAsync(
        KvHttp http, KvClientOptions options, KvEndpoint endpoint, CancellationToken stop)
    {
        var query = options.Credential is { } user ? $"?user={Uri.EscapeDataString(user.UserName)}" : "";
        var host = endpoint.Uri.DnsSafeHost;
        var path = DomainToken.Route + query;
        try
        {
            // The HTTP library ignores a cancellation while it waits for a domain controller.
            var request = Task.Run(
                () => http.NegotiateAsync<AuthenticateResponse>(endpoint, path, stop), stop);
            var token = (await UntilCanceledAsync(request, stop).ConfigureAwait(false)).Token;
            options.Identity!.Account = DomainToken.Parse(token);
            return token ?? "";
        }
        catch (KvException refusal) when (refusal.Code == KvStatusCode.Unauthenticated)
        {
            // The library has returned the member's request for a ticket.
            throw Unavailable(KerberosAdvice.NoServiceTicket(host), endpoint, refusal);
        }
        catch (Exception problem) when (IsFromKerberos(problem))
        {
            throw Unavailable(KerberosAdvice.NoServiceTicket(host), endpoint, problem);
        }
        catch (OperationCanceledException late)
        {
            var advice = $"{endpoint.Text} or the domain controller did not respond in time";
            throw Unavailable(advice, endpoint, late);
        }
        catch (KvException refusal) when (refusal.Code == KvStatusCode.Unimplemented)
        {
            throw Refused($"{endpoint.Text} is too old: {KerberosAdvice.OldServer}.", endpoint, refusal);
        }
    }

    /// <summary>Some releases of .NET throw instead of returning the member's response.</summary>
    private static bool IsFromKerberos(Exception problem) =>
        (problem is HttpRequestException ? problem.GetBaseException() : problem)
        is System.ComponentModel.Win32Exception and not System.Net.Sockets.SocketException;

    /// <summary>Another member may have a valid service name, and a domain controller may return. So this is
    /// a failure of the endpoint, which locks and watches outlast.</summary>
    private static KvConnectionException Unavailable(string why, KvEndpoint endpoint, Exception cause) =>
        new(KvErrorId.EndpointUnavailable, ErrorCategory.AuthenticationError, $"cannot log in: {why}", cause)
        {
            Code = KvStatusCode.Unavailable,
            Endpoint = endpoint.Text,
        };

    private static KvAuthorizationException Refused(string message, KvEndpoint endpoint, Exception cause) =>
        new(KvErrorId.AuthFailed, ErrorCategory.AuthenticationError, message, cause)
        {
            Endpoint = endpoint.Text,
            EndsCommand = true,
        };

    private static async Task<T> UntilCanceledAsync<T>(Task<T> task, CancellationToken stop)
    {
        var canceled = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var registration = stop.Register(() => canceled.TrySetCanceled(stop));
        _ = task.ContinueWith(
            static abandoned => abandoned.Exception, CancellationToken.None,
            TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Default);
        return await (await Task.WhenAny(task, canceled.Task).ConfigureAwait(false)).ConfigureAwait(false);
    }
}
