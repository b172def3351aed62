using System.Security.Authentication;
using Kv.Core.Auth;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Kv.Node.Api.Identity;

/// <summary>A token that matches a user's rule.</summary>
/// <param name="IsCurrent">False once the token has expired, or the rules or keys have changed.</param>
internal sealed record VerifiedIdentity(string User, Workload Workload, bool IsOfPullRequest, Func<bool> IsCurrent)
{
    /// <summary>Returns why the token cannot act as its user now; null if it can.</summary>
    public string? FindObstacle(AuthState auth) => auth.FindUser(User) switch
    {
        null => "the user does not exist",
        { HasPassword: true } => "the user has a password; create it with --no-password",
        var user when user.Roles.Contains(Names.RootRole) => "the user has the root role",
        var user when IsOfPullRequest && user.Roles.SelectMany(role => auth.FindRole(role)?.Permissions ?? []).Any(grant => grant.Kind != PermissionKind.Read) =>
            "the token is from a pull request, but the user can write",
        _ => null,
    };
}

/// <summary>Verifies OpenID Connect tokens on a thread of its own, so that a flood of them delays neither calls nor passwords.</summary>
internal sealed class IdentityVerifier(IdentityFile file, TimeProvider clock) : IDisposable
{
    private const int LengthMax = 16 << 10;
    private const int WaitingMax = 1_000;

    private static readonly TimeSpan ClockSkew = TimeSpan.FromSeconds(60);
    private static readonly string[] Algorithms = [SecurityAlgorithms.RsaSha256, SecurityAlgorithms.EcdsaSha256];

    private readonly BackgroundThreads _thread = new("identities", WaitingMax);
    private readonly JsonWebTokenHandler _handler = new();

    /// <exception cref="AuthenticationException">The token is refused. The message is only for the log. If this member cannot
    /// judge the token now, the inner exception is the error for the caller.</exception>
    /// <exception cref="EtcdException">Too many tokens are waiting.</exception>
    public async Task<VerifiedIdentity> VerifyAsync(string user, string text, CancellationToken token)
    {
        Require(text.Length <= LengthMax, $"the token exceeds {LengthMax >> 10} KiB");
        var (jwt, algorithm, keyId) = await _thread.RunAsync(() => Parse(text), token);
        Require(!jwt.IsEncrypted && Algorithms.Contains(algorithm), $"alg is {Claims.Quote(algorithm)}, not RS256 or ES256");
        var issuers = file.Issuers ?? throw new AuthenticationException("the identity file is invalid", EtcdErrors.IdentityUnavailable);
        var issuer = issuers.GetValueOrDefault(jwt.Issuer.TrimEnd('/')) ?? throw new AuthenticationException($"iss is {Claims.Quote(jwt.Issuer)}, which is not configured");
        var keys = await issuer.Keys.FindAsync(keyId, token)
            ?? throw new AuthenticationException($"kid is {Claims.Quote(keyId)}, which is unknown, and the issuer's keys cannot be refreshed now", EtcdErrors.IdentityUnavailable);
        var candidates = keys.WithId(keyId);
        Require(candidates.Length > 0, $"kid is {Claims.Quote(keyId)}, which is not among the issuer's keys");
        var claims = await await _thread.RunAsync(() => ValidateAsync(jwt, issuer.Rules, candidates), token);

        var mismatches = Array.ConvertAll(issuer.Rules.Users.GetValueOrDefault(user, []), claims.FindMismatch);
        Require(mismatches.Length > 0, "the issuer has no rule for this user");
        Require(mismatches.Any(mismatch => mismatch is null), $"no rule matches: {string.Join(", ", mismatches.Distinct())}");
        return new(user, claims.Workload, claims.IsOfPullRequest, While(issuers, issuer.Keys, keys, jwt.ValidTo));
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

    private async Task<Claims> ValidateAsync(JsonWebToken jwt, IssuerRules rules, SecurityKey[] keys)
    {
        var result = await _handler.ValidateTokenAsync(jwt, new TokenValidationParameters
        {
            IssuerSigningKeys = keys,
            ValidAlgorithms = Algorithms,
            ValidIssuers = [rules.Source.Url, rules.Source.Url + "/"],
            ValidAudiences = rules.Audiences,
            IgnoreTrailingSlashWhenValidatingAudience = false,
            LifetimeValidator = (start, end, _, _) => end is not null && !HasPassed(end.Value) && !(start > clock.GetUtcNow().UtcDateTime + ClockSkew),
        });
        return result.IsValid ? Claims.Parse(Base64UrlEncoder.Decode(jwt.EncodedPayload)) : throw new AuthenticationException(result.Exception switch
        {
            SecurityTokenInvalidAudienceException => $"aud is {Claims.Quote(string.Join(", ", jwt.Audiences))}",
            SecurityTokenInvalidLifetimeException => jwt.ValidTo == default ? "exp is missing"
                : HasPassed(jwt.ValidTo) ? $"the token expired at {jwt.ValidTo:u}"
                : $"the token is not valid before {jwt.ValidFrom:u}; check the clocks",
            _ => "the signature is invalid",
        });
    }
}
