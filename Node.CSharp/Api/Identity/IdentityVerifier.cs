using System.Security.Authentication;
using Kv.Core.Auth;
using Kv.Node.Api.Auth;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Kv.Node.Api.Identity;

/// <summary>A token that matches a user's rule.</summary>
/// <param name="IsCurrent">False once the token has expired, or the rules or keys have changed.</param>
internal sealed record VerifiedIdentity(
    string User, Workload Workload, bool IsOfPullRequest, Func<bool> IsCurrent) : IVerifiedLogin
{
    public string? FindObstacle(AuthState auth) => auth.FindUser(User) switch
    {
        null => "the user does not exist",
        var user when Passwords.IsSet(user) => "the user has a password; set an empty one to remove it",
        var user when user.Roles.Contains(Names.RootRole) => "the user has the root role",
        var user when IsOfPullRequest && CanWrite(user, auth) =>
            "the token is from a pull request, but the user can write",
        _ => null,
    };

    private static bool CanWrite(User user, AuthState auth) => user.Roles
        .SelectMany(role => auth.FindRole(role)?.Permissions ?? [])
        .Any(grant => grant.Kind != PermissionKind.Read);
}

/// <summary>Verifies OpenID Connect tokens on a thread of its own, so that a flood of them delays neither
/// calls nor passwords.</summary>
internal sealed class IdentityVerifier(IdentityFile file, TimeProvider clock) : IDisposable
{
    private const int LengthMax = 16 << 10;
    private const int WaitingMax = 1_000;

    private static readonly TimeSpan ClockSkew = TimeSpan.FromSeconds(60);
    private static readonly string[] Algorithms =
        [SecurityAlgorithms.RsaSha256, SecurityAlgorithms.EcdsaSha256];

    private readonly BackgroundThreads _thread = new("identities", WaitingMax);
    private readonly JsonWebTokenHandler _handler = new();

    /// <exception cref="AuthenticationException">The token is refused. The message is only for the log. If
    /// this member cannot judge the token now, the inner exception is the error for the caller.</exception>
    /// <exception cref="EtcdException">Too many tokens are waiting.</exception>
    public async Task<VerifiedIdentity> VerifyAsync(string user, string text, CancellationToken token)
    {
        Require(text.Length <= LengthMax, $"the token exceeds {LengthMax >> 10} KiB");
        var (jwt, algorithm, keyId) = await _thread.RunAsync(() => Parse(text), token);
        Require(
            !jwt.IsEncrypted && Algorithms.Contains(algorithm),
            $"alg is {Claims.Quote(algorithm)}, not RS256 or ES256");
        if (file.Issuers is not { } issuers)
        {
            throw new AuthenticationException("the identity file is invalid", EtcdErrors.IdentityUnavailable);
        }

        var entries = issuers.Where(entry => entry.Rules.Source.Url == jwt.Issuer.TrimEnd('/')).ToList();
        Require(entries.Count > 0, $"iss is {Claims.Quote(jwt.Issuer)}, which is not configured");
        entries.RemoveAll(entry => !entry.Rules.Users.ContainsKey(user));
        Require(entries.Count > 0, "the issuer has no rule for this user");
        entries.RemoveAll(entry => !entry.Rules.Audiences.Intersect(jwt.Audiences).Any());
        Require(entries.Count > 0, $"aud is {Claims.Quote(string.Join(", ", jwt.Audiences))}");

        // One entry must accept the whole token. Those that know its key need not wait for their issuer.
        var refusals = new List<AuthenticationException>();
        foreach (var entry in entries.OrderByDescending(entry => entry.Keys.Current?.WithId(keyId).Length))
        {
            try
            {
                var keys = await RequireSignatureAsync(jwt, keyId, entry, token);
                var claims = Claims.Parse(Base64UrlEncoder.Decode(jwt.EncodedPayload));
                var mismatches = entry.Rules.Users[user].Select(claims.FindMismatch).Distinct().ToList();
                Require(mismatches.Contains(null), $"no rule matches: {string.Join(", ", mismatches)}");
                var isCurrent = While(issuers, entry.Keys, keys, jwt.ValidTo);
                return new(user, claims.Workload, claims.IsOfPullRequest, isCurrent);
            }
            catch (AuthenticationException refusal)
            {
                refusals.Add(refusal);
            }
        }

        throw new AuthenticationException(
            string.Join("; ", refusals.Select(refusal => refusal.Message).Distinct()),
            refusals.Find(refusal => refusal.InnerException is not null)?.InnerException);
    }

    public void Dispose() => _thread.Dispose();

    private static (JsonWebToken Token, string Algorithm, string KeyId) Parse(string text)
    {
        try
        {
            var jwt = new JsonWebToken(text);
            return (jwt, jwt.Alg, jwt.Kid);
        }
        // The library throws many types, and their messages may quote the token.
        catch (Exception)
        {
            throw new AuthenticationException("the password is not a JSON Web Token");
        }
    }

    private static void Require(bool condition, string reason)
    {
        if (!condition)
        {
            throw new AuthenticationException(reason);
        }
    }

    /// <summary>A method of its own, so that the cached function does not keep the parsed token.</summary>
    private Func<bool> While(object issuers, IssuerKeys source, KeySet keys, DateTime expiry) =>
        () => file.Issuers == issuers && ReferenceEquals(source.Current, keys) && !HasPassed(expiry);

    private bool HasPassed(DateTime time) => time <= clock.GetUtcNow().UtcDateTime - ClockSkew;

    /// <summary>Returns the keys of which one has signed the token. If none has, the issuer may have a new
    /// key, also under a known id.</summary>
    private async Task<KeySet> RequireSignatureAsync(
        JsonWebToken jwt, string keyId, Issuer issuer, CancellationToken token)
    {
        var known = issuer.Keys.Current;
        if (known is not null && await IsSignedByAsync(known))
        {
            return known;
        }

        var isFresh = await issuer.Keys.DemandAsync(token);
        var latest = issuer.Keys.Current;
        if (latest is not null && !ReferenceEquals(latest, known) && await IsSignedByAsync(latest))
        {
            return latest;
        }

        Require(latest?.WithId(keyId) is null or [], "the signature is invalid");
        var reason = isFresh
            ? $"kid is {Claims.Quote(keyId)}, which is not among the issuer's keys"
            : $"kid is {Claims.Quote(keyId)}, which is unknown, "
                + "and the issuer's keys cannot be refreshed now";
        // Without fresh keys, a refusal could end the watches of healthy clients.
        throw new AuthenticationException(reason, isFresh ? null : EtcdErrors.IdentityUnavailable);

        async Task<bool> IsSignedByAsync(KeySet keys) =>
            keys.WithId(keyId) is { Length: > 0 } candidates
            && await await _thread.RunAsync(() => ValidateAsync(jwt, issuer.Rules, candidates), token);
    }

    /// <returns>False if the signature is invalid.</returns>
    /// <exception cref="AuthenticationException">The token is not valid at this time.</exception>
    private async Task<bool> ValidateAsync(JsonWebToken jwt, IssuerRules rules, SecurityKey[] keys)
    {
        var startMax = clock.GetUtcNow().UtcDateTime + ClockSkew;
        var result = await _handler.ValidateTokenAsync(jwt, new TokenValidationParameters
        {
            IssuerSigningKeys = keys,
            ValidAlgorithms = Algorithms,
            ValidIssuers = [rules.Source.Url, rules.Source.Url + "/"],
            ValidAudiences = rules.Audiences,
            IgnoreTrailingSlashWhenValidatingAudience = false,
            LifetimeValidator = (start, end, _, _) =>
                end is { } expiry && !HasPassed(expiry) && !(start > startMax),
        });
        if (result.Exception is SecurityTokenInvalidLifetimeException)
        {
            Require(jwt.ValidTo != default, "exp is missing");
            Require(!HasPassed(jwt.ValidTo), $"the token expired at {jwt.ValidTo:u}");
            throw new AuthenticationException(
                $"the token is not valid before {jwt.ValidFrom:u}; check the clocks");
        }

        return result.IsValid;
    }
}
