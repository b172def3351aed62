using System.Collections.Concurrent;
using System.Security.Authentication;
using Kv.Common.Net;
using Kv.Core.Auth;
using Kv.Node.Api.Identity.Kerberos;
using Kv.Node.Diagnostics;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Identity;

/// <summary>Logins with the token of a pipeline or pod. The login token consists of the user name and that
/// token, and each member verifies it independently. So a login writes nothing to the log, survives restarts,
/// and expires with the platform's token.</summary>
/// <param name="kerberos">Verifies the tokens of domain accounts, which share the identity file.</param>
internal sealed class IdentityLogins(
    IdentityFile file, KerberosLogins kerberos, TimeProvider clock, ILogger logger) : IDisposable
{
    private const string Prefix = "oidc:";

    /// <summary>Maximum total length of the cached tokens: about 10,000 usual ones.</summary>
    private const int CachedMax = 12 << 20;

    private const int RefusalsPerSecond = 10;

    private static readonly TimeSpan SweepInterval = TimeSpan.FromMinutes(1);

    private readonly IdentityVerifier _verifier = new(file, clock);
    private readonly LogRateLimiter _refusals = new(RefusalsPerSecond, clock);
    private readonly ConcurrentDictionary<string, VerifiedIdentity> _verified =
        new(EqualityComparer<string>.Create(string.Equals, HashOfEnd));

    private readonly Lock _adding = new();
    private long _cached;
    private long _sweptAt;

    public KerberosLogins Kerberos => kerberos;

    public static bool IsLogin(string? token) =>
        token?.StartsWith(Prefix, StringComparison.Ordinal) == true || DomainToken.IsOne(token);

    /// <exception cref="EtcdException">The login failed. The reason is only logged, because it would reveal
    /// the rules.</exception>
    public async Task<(string Token, Workload Workload)> LogInAsync(
        string user, string password, ICallMetadata call, AuthState auth, CancellationToken token)
    {
        try
        {
            if (!call.IsTls)
            {
                throw new AuthenticationException("the connection does not use TLS");
            }

            var text = password.Trim();
            var identity = await _verifier.VerifyAsync(user, text, token);
            if (identity.FindObstacle(auth) is { } obstacle)
            {
                throw new AuthenticationException(obstacle);
            }

            var login = $"{Prefix}{Uri.EscapeDataString(user)}:{text}";
            Remember(login, identity);
            return (login, identity.Workload);
        }
        catch (AuthenticationException refusal)
        {
            if (_refusals.TryTake(out var suppressed))
            {
                logger.IdentityRefused(Claims.Quote(user), call.Client, refusal.Message, suppressed);
            }

            throw refusal.InnerException ?? EtcdErrors.AuthFailed;
        }
    }

    /// <summary>Returns null if the login token is not accepted. Clients then know that their call had no
    /// effect, and learn more when they log in again.</summary>
    public async ValueTask<IVerifiedLogin?> FindAsync(
        string login, ICallMetadata call, AuthState auth, CancellationToken token)
    {
        if (!call.IsTls)
        {
            return null;
        }

        IVerifiedLogin? identity = DomainToken.IsOne(login) ? await kerberos.FindAsync(login, token)
            : _verified.TryGetValue(login, out var known) && known.IsCurrent() ? known
            : await VerifyAsync(login, token);
        return identity?.FindObstacle(auth) is null ? identity : null;
    }

    public void Dispose()
    {
        file.Dispose();
        kerberos.Dispose();
        _verifier.Dispose();
    }

    /// <summary>The end is a part of the signature. Hashing kilobytes would cost more than many
    /// calls.</summary>
    private static int HashOfEnd(string login) =>
        string.GetHashCode(login.AsSpan(Math.Max(0, login.Length - 64)));

    private async Task<VerifiedIdentity?> VerifyAsync(string login, CancellationToken token)
    {
        if (login.Split(':', 3) is not [_, var user, var text])
        {
            return null;
        }

        try
        {
            var identity = await _verifier.VerifyAsync(Uri.UnescapeDataString(user), text, token);
            Remember(login, identity);
            return identity;
        }
        catch (Exception problem) when (problem is AuthenticationException or EtcdException)
        {
            return null;
        }
    }

    private void Remember(string login, VerifiedIdentity identity)
    {
        lock (_adding)
        {
            if (clock.GetElapsedTime(_sweptAt) > SweepInterval)
            {
                _sweptAt = clock.GetTimestamp();
                foreach (var entry in _verified.Where(entry => !entry.Value.IsCurrent()))
                {
                    _verified.TryRemove(entry);
                    _cached -= entry.Key.Length;
                }
            }

            if (_cached > CachedMax)
            {
                _verified.Clear();
                _cached = 0;
            }

            _cached += _verified.ContainsKey(login) ? 0 : login.Length;
            _verified[login] = identity;
        }
    }
}
