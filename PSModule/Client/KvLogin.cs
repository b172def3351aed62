using System;
using System.IO;
using System.Management.Automation;
using System.Net;
using System.Security;
using System.Security.Authentication;
using System.Threading;
using System.Threading.Tasks;
using Kv.Node.Net;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Client;

/// <summary>The login of a connection. It gets a token for the user's name and password before the first
/// request, and again when the server refuses the token. A request with a refused token had no effect, so it
/// can be sent again.</summary>
internal sealed class KvLogin(KvClientOptions options, KvHttp http) : IDisposable
{
    private const string Path = "/v3/auth/authenticate";

    private readonly SemaphoreSlim _gate = new(1, 1);
    private volatile string? _token;
    private volatile bool _isAuthOff;

    public void Dispose() => _gate.Dispose();

    /// <exception cref="KvConnectionException">The password or token would be sent unencrypted.</exception>
    public void Check(KvEndpoint endpoint)
    {
        if (options.Identity is not null && endpoint.Uri.Scheme != "https")
        {
            var login = options.Identity.IsKerberos ? "A login with a domain account" : "An identity token";
            throw new KvConnectionException(
                KvErrorId.LoginNotProtected,
                ErrorCategory.SecurityError,
                $"{login} needs TLS, but {endpoint.Text} does not use it.")
            {
                EndsCommand = true,
            };
        }

        if (!endpoint.IsPrivate && !options.AllowsUnencryptedLogin
            && (options.Credential is not null || options.Token is not null))
        {
            throw new KvConnectionException(
                KvErrorId.LoginNotProtected,
                ErrorCategory.SecurityError,
                $"{(options.Credential is { } user ? $"The password of '{user.UserName}'" : "The token")} would be sent to {endpoint.Text} unencrypted.")
            {
                Endpoint = endpoint.Text,
                EndsCommand = true,
                RecommendedAction = "Use https endpoints, or add -AllowUnencryptedAuthentication.",
            };
        }
    }

    /// <summary>True if logging in again may resolve a refusal with this message.</summary>
    public bool MayHaveExpired(string? text) => options.LogsIn && text is not null
        && (ClientRules.NeedsLogin(text) || text.Contains(ServerError.CertificateIsNoLogin));

    /// <summary>True if a login was refused because authentication is disabled.</summary>
    public static bool SaysAuthIsDisabled(KvException refusal) => refusal.Message.Contains("authentication is not enabled");

    /// <summary>The error for a platform that issues no identity token. Locks and watches outlast
    /// it.</summary>
    public static KvConnectionException WithoutToken(string problem) =>
        new(KvErrorId.EndpointUnavailable, ErrorCategory.ConnectionError, problem)
        {
            Code = KvStatusCode.Unavailable,
            EndsCommand = true,
            RecommendedAction = "Check the status of the CI platform, and run the job again.",
        };

    /// <summary>Discards the token, so that the next call logs in again.</summary>
    public void Forget()
    {
        _token = null;
        _isAuthOff = false;
    }

    /// <summary>Sends a request with the token. If the server refuses the token, logs in and sends it
    /// again.</summary>
    public async Task<T> UseAsync<T>(
        KvEndpoint endpoint, Func<string?, Task<T>> send, Action<string> note, CancellationToken stop)
    {
        if (!options.LogsIn)
        {
            Check(endpoint);
            return await send(options.Token is null ? null : Plain(options.Token)).ConfigureAwait(false);
        }

        for (var logins = 0; ; logins++)
        {
            var token = await TokenAsync(endpoint, stop).ConfigureAwait(false);
            try
            {
                return await send(token).ConfigureAwait(false);
            }
            catch (KvException refusal)
                when (MayHaveExpired(refusal.Message) && logins < ClientRules.LoginsMax)
            {
                note($"{endpoint.Text} no longer accepts the login ({refusal.Message}); logging in again.");
                // Another request may have replaced the token already.
                if (token == _token)
                {
                    Forget();
                }
            }
        }
    }

    private async Task<string?> TokenAsync(KvEndpoint endpoint, CancellationToken stop)
    {
        if (_isAuthOff)
        {
            return null;
        }

        Check(endpoint);
        if (_token is not null)
        {
            return _token;
        }

        await endpoint.LoginGate.WaitAsync(stop).ConfigureAwait(false);
        var isFirst = false;
        try
        {
            // A token is valid at all members, but a login at a frozen one must not block the others.
            isFirst = await _gate.WaitAsync(_token is null ? options.FailoverTimeout : TimeSpan.Zero, stop)
                .ConfigureAwait(false);
            if (_token is null && !_isAuthOff)
            {
                _token = options.Identity is { IsKerberos: true }
                    ? await KerberosLogin.RunAsync(http, options, endpoint, stop).ConfigureAwait(false)
                    : await LogInAsync(endpoint, options.Credential!, stop).ConfigureAwait(false);
            }

            return _token;
        }
        catch (KvException refusal) when (SaysAuthIsDisabled(refusal))
        {
            // Like etcd's clients, remember that authentication is disabled instead of trying to log in each
            // time.
            _isAuthOff = true;
            return null;
        }
        catch (KvAuthorizationException refusal)
            when (options.Identity is { IsKerberos: false } && refusal.Endpoint is not null)
        {
            throw new KvAuthorizationException(
                refusal.ErrorId, refusal.Category, $"{refusal.Message} ({IdentitySource.Refused})", refusal)
            {
                Code = refusal.Code,
                Endpoint = refusal.Endpoint,
                EndsCommand = true,
            };
        }
        catch (KvConnectionException failure)
        {
            // Only the login has failed, so even a write may try the next member.
            throw new KvConnectionException(failure.ErrorId, failure.Category, failure.Message, failure)
            {
                Code = failure.Code,
                Endpoint = failure.Endpoint,
                NotSent = true,
            };
        }
        finally
        {
            endpoint.LoginGate.Release();
            if (isFirst)
            {
                _gate.Release();
            }
        }
    }

    private async Task<string?> LogInAsync(KvEndpoint endpoint, PSCredential user, CancellationToken stop)
    {
        var body = GatewayJson.Write(new UserRequest
        {
            Name = user.UserName,
            Password = options.Identity is { } identity
                ? await GetTokenAsync(identity, stop).ConfigureAwait(false)
                : Plain(user.Password),
        });
        return (await http.RequestAsync<AuthenticateResponse>(endpoint, Path, body, null, null, stop)
            .ConfigureAwait(false)).Token;
    }

    private static async Task<string> GetTokenAsync(IdentitySource identity, CancellationToken stop)
    {
        try
        {
            return await identity.GetAsync(stop).ConfigureAwait(false);
        }
        catch (IOException problem)
        {
            throw WithoutToken(problem.Message);
        }
        catch (AuthenticationException problem)
        {
            var message = $"Cannot log in: {problem.Message.TrimEnd('.')}.";
            throw new KvAuthorizationException(
                KvErrorId.AuthFailed, ErrorCategory.AuthenticationError, message)
            {
                EndsCommand = true,
            };
        }
    }

    private static string Plain(SecureString text) => new NetworkCredential(string.Empty, text).Password;
}
