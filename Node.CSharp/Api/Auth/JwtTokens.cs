using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Kv.Core.Auth;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Protocol;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Kv.Node.Api.Auth;

/// <summary>Signed JSON Web Tokens (RFC 7519) with etcd's claims. Members do not store them. Each contains the auth revision at
/// which it was issued, so any change to users invalidates it. Members' clocks must differ by less than the time to
/// live.</summary>
internal sealed partial class JwtTokens(JwtOptions options, JwtKey key, TimeProvider clock) : ITokens
{
    private const int CachedMax = 10_000;

    private const int IdLength = 16;

    /// <summary>Maximum length of an accepted token.</summary>
    private const int LengthMax = 8 << 10;

    /// <summary>Verified tokens by digest: verifying a signature is too expensive for every call.</summary>
    private readonly ConcurrentDictionary<string, Claims> _verified = new(StringComparer.Ordinal);

    private readonly JsonWebTokenHandler _handler = new() { SetDefaultTimesOnTokenCreation = false };

    /// <summary>etcd's tokens have no issuer or audience. The lifetime is checked at each call, because the result is cached.</summary>
    private readonly TokenValidationParameters _rules = new()
    {
        IssuerSigningKey = new JwtSecurityKey(key, options.Method),
        ValidAlgorithms = [options.Method],
        ValidateIssuer = false,
        ValidateAudience = false,
        ValidateLifetime = false,
    };

    public bool CarryRevision => true;

    public Task<string> IssueAsync(string user, ulong revision, CallToken token)
    {
        if (!key.CanSign)
        {
            throw EtcdErrors.TokensOnlyVerified;
        }

        var expiry = clock.GetUtcNow() + options.Ttl;
        // Without an ID, two logins within one second would get the same token, and would end together.
        var id = RandomNumberGenerator.GetHexString(IdLength);
        var content = new Claims(user, revision, expiry.ToUnixTimeSeconds()) { Id = id };
        var claims = JsonSerializer.Serialize(content, Json.Default.Claims);
        return Task.FromResult(_handler.CreateToken(claims, new SigningCredentials(_rules.IssuerSigningKey, options.Method)));
    }

    public async ValueTask<Caller?> FindAsync(string text, CancellationToken token)
    {
        if (text.Length > LengthMax)
        {
            return null;
        }

        var digest = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
        if (!_verified.TryGetValue(digest, out var claims))
        {
            claims = await VerifyAsync(text);
            if (claims is null)
            {
                return null;
            }

            if (_verified.Count >= CachedMax)
            {
                _verified.Clear();
            }

            _verified.TryAdd(digest, claims);
        }

        var now = clock.GetUtcNow().ToUnixTimeSeconds();
        return claims.NotBefore <= now && now < claims.Expiry ? Caller.User(claims.UserName, claims.Revision) : null;
    }

    public long ExpiryOf(string text, DateTimeOffset now) => ClaimsOf(new JsonWebToken(text))!.Expiry;

    private static Claims? ClaimsOf(JsonWebToken token) =>
        JsonSerializer.Deserialize(Base64UrlEncoder.DecodeBytes(token.EncodedPayload), Json.Default.Claims);

    /// <summary>Returns the claims of a token; null if it is malformed or its signature is invalid.</summary>
    private async Task<Claims?> VerifyAsync(string text)
    {
        try
        {
            return await _handler.ValidateTokenAsync(text, _rules) is { IsValid: true, SecurityToken: JsonWebToken { IsEncrypted: false } verified }
                && ClaimsOf(verified) is { UserName.Length: > 0 } claims
                ? claims
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    internal sealed record Claims(
        [property: JsonPropertyName("username")] string UserName,
        [property: JsonPropertyName("revision")] ulong Revision,
        [property: JsonPropertyName("exp")] long Expiry,
        [property: JsonPropertyName("nbf"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] double NotBefore = 0)
    {
        [JsonPropertyName("jti")]
        public string? Id { get; init; }
    }

    [JsonSerializable(typeof(Claims))]
    private sealed partial class Json : JsonSerializerContext;
}
