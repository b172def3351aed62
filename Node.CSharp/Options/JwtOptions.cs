using Kv.Common.Options;

namespace Kv.Node.Options;

/// <summary>The settings of JSON Web Tokens in <c>--auth-token=jwt,NAME=VALUE,...</c>.</summary>
/// <param name="Method">Signature algorithm (JWA name, RFC 7518 §3.1).</param>
/// <param name="PublicKeyFile">PEM file; empty if a private key is given.</param>
/// <param name="PrivateKeyFile">PEM file, or the secret of an HS algorithm; empty on a member that only verifies tokens.</param>
/// <param name="Ttl">Lifetime of tokens.</param>
internal sealed record JwtOptions(string Method, string PublicKeyFile, string PrivateKeyFile, TimeSpan Ttl)
{
    private static readonly TimeSpan DefaultTtl = TimeSpan.FromMinutes(5);

    /// <returns>Null for simple tokens.</returns>
    /// <exception cref="FormatException">The value is neither <c>simple</c> nor a valid <c>jwt</c> value.</exception>
    public static JwtOptions? Parse(string text)
    {
        var parts = text.Split(',', StringSplitOptions.TrimEntries);
        if (parts is ["simple"])
        {
            return null;
        }

        if (parts[0] != "jwt")
        {
            throw new FormatException("expected simple, or jwt,sign-method=METHOD,priv-key=FILE,pub-key=FILE,ttl=TIME");
        }

        var options = new JwtOptions("", "", "", DefaultTtl);
        var given = new HashSet<string>();
        foreach (var part in parts[1..])
        {
            var (key, value) = part.Split('=', 2) is [var left, var right] ? (left, right) : (part, "");
            if (!given.Add(key))
            {
                throw new FormatException($"{key} is specified twice");
            }

            options = key switch
            {
                "sign-method" => options with { Method = FlagValue.Choice(value, [.. JwtKey.Methods]) },
                "pub-key" => options with { PublicKeyFile = FlagValue.NonEmpty(value) },
                "priv-key" => options with { PrivateKeyFile = FlagValue.NonEmpty(value) },
                "ttl" => options with { Ttl = Positive(GoDuration.Parse(value)) },
                _ => throw new FormatException($"unknown key {key}; expected sign-method, priv-key, pub-key or ttl"),
            };
        }

        return options.Method.Length == 0 ? throw new FormatException("jwt needs sign-method")
            : options.PublicKeyFile.Length + options.PrivateKeyFile.Length == 0 ? throw new FormatException("jwt needs priv-key or pub-key")
            : options;
    }

    private static TimeSpan Positive(TimeSpan ttl) =>
        ttl > TimeSpan.Zero ? ttl : throw new FormatException("ttl must be more than 0");
}
