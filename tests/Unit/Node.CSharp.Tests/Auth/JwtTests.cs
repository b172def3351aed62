using System.Buffers.Text;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Kv.Node.Api.Auth;
using Kv.Node.Options;
using Org.BouncyCastle.Crypto.Generators;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.OpenSsl;
using Org.BouncyCastle.Security;
using Xunit;

namespace Kv.Node.Tests.Auth;

/// <summary>Tests that every signature method of JSON Web Tokens accepts only its own tokens.</summary>
public sealed class JwtTests : IDisposable
{
    // Sample keys from "openssl genpkey", which protect nothing.
    private const string OpenSslPrivateKey =
        "MC4CAQAwBQYDK2VwBCIEIN9rp0YlTWk21FnBKDQpaUIdTcCaUtv90KENRkNh7vcV";
    private const string OpenSslPublicKey = "MCowBQYDK2VwAyEAFuAlagIJijcJ92xa1YHDV/tTUI9AlVQIcdh+2Rde8mQ=";
    private const string OpenSslX25519Key =
        "MC4CAQAwBQYDK2VuBCIEIEhkDwALC5o37t7JOTrtT0Q5NkS59A1IwjBgVx7/ZhZQ";

    private readonly string _directory = Directory.CreateTempSubdirectory("kv-jwt-").FullName;

    public static TheoryData<string> Methods => [.. JwtKey.Methods];

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData("RS256")]
    [InlineData("ES256")]
    [Trait("Wine", "unsupported")]
    public async Task A_certificate_alone_verifies_tokens(string method)
    {
        var clock = new FakeTimeProvider(DateTimeOffset.UtcNow);
        var (issuer, options) = Make(method, clock);
        using AsymmetricAlgorithm key = method == "RS256" ? RSA.Create() : ECDsa.Create();
        key.ImportFromPem(File.ReadAllText(options.PrivateKeyFile));
        CertificateRequest request = key is RSA rsa
            ? new("CN=jwt", rsa, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            : new("CN=jwt", (ECDsa)key, HashAlgorithmName.SHA256);
        using var certificate = request.CreateSelfSigned(clock.GetUtcNow(), clock.GetUtcNow().AddDays(1));
        File.WriteAllText(options.PublicKeyFile, certificate.ExportCertificatePem());

        options = options with { PrivateKeyFile = "" };
        var caller = await new JwtTokens(options, JwtKey.Load(options), clock).FindAsync(await issuer.IssueAsync("ann", 7, default), default);
        Assert.Equal("ann", caller?.Name);
    }

    [Theory]
    [MemberData(nameof(Methods))]
    [Trait("Wine", "unsupported")]
    [Trait("Tier", "extended")]
    public async Task A_token_says_whose_it_is_until_it_ends(string method)
    {
        var clock = new FakeTimeProvider(DateTimeOffset.UtcNow);
        var (own, options) = Make(method, clock);
        var token = await own.IssueAsync("ann", 7, default);
        var caller = await own.FindAsync(token, default);
        Assert.Equal(("ann", 7UL), (caller!.Name, caller.Revision));

        // Check it again from the cache, and on a member that can only verify, if the method supports that.
        Assert.NotNull(await own.FindAsync(token, default));
        if (!method.StartsWith("HS", StringComparison.Ordinal))
        {
            var checking = options with { PrivateKeyFile = "" };
            var other = new JwtTokens(checking, JwtKey.Load(checking), clock);
            Assert.Equal("ann", (await other.FindAsync(token, default))!.Name);
            await Assert.ThrowsAnyAsync<Exception>(() => other.IssueAsync("ann", 7, default));
        }

        var parts = token.Split('.');
        var forged = Base64Url.EncodeToString(Encoding.UTF8.GetBytes("""{"username":"root","revision":7,"exp":99999999999}"""));
        var none = Base64Url.EncodeToString(Encoding.UTF8.GetBytes("""{"alg":"none","typ":"JWT"}"""));
        foreach (var bad in new[]
        {
            $"{parts[0]}.{forged}.{parts[2]}", $"{none}.{forged}.", $"{none}.{parts[1]}.{parts[2]}", $"{parts[0]}.{parts[1]}.",
            "", "a.b.c", "..", token[..^2], token + "x", new string('a', 10_000), "ü.ü.ü",
        })
        {
            Assert.Null(await own.FindAsync(bad, default));
        }

        clock.Advance(TimeSpan.FromMinutes(2) + TimeSpan.FromSeconds(1));
        Assert.Null(await own.FindAsync(token, default));
    }

    [Theory]
    [InlineData("""{"alg":"HS256"}""", 0, true)]
    [InlineData("""{"alg":"HS256","typ":"JWT","kid":"2026"}""", -60, true)]
    [InlineData("""{"alg":"HS256"}""", 60, false)]
    [InlineData("""{"alg":"HS512"}""", 0, false)]
    public async Task A_token_from_another_issuer_with_the_same_key_is_valid_within_its_lifetime(string header, int startsIn, bool isValid)
    {
        var clock = new FakeTimeProvider(DateTimeOffset.UtcNow);
        var (tokens, options) = Make("HS256", clock);
        var start = clock.GetUtcNow().ToUnixTimeSeconds() + startsIn;
        var claims = $$"""{"username":"änn","revision":7,"iss":"login","aud":"kv","nbf":{{start}},"exp":{{start + 300}}}""";
        var signed = $"{Base64Url.EncodeToString(Encoding.UTF8.GetBytes(header))}.{Base64Url.EncodeToString(Encoding.UTF8.GetBytes(claims))}";
        var signature = HMACSHA256.HashData(File.ReadAllBytes(options.PrivateKeyFile), Encoding.ASCII.GetBytes(signed));

        var caller = await tokens.FindAsync($"{signed}.{Base64Url.EncodeToString(signature)}", default);

        Assert.Equal(isValid ? "änn" : null, caller?.Name);
    }

    [Fact]
    [Trait("Tier", "extended")]
    public async Task A_token_of_another_key_or_method_is_refused()
    {
        var clock = new FakeTimeProvider(DateTimeOffset.UtcNow);
        var (first, _) = Make("RS256", clock);
        var (second, _) = Make("RS256", clock, "other");
        var (pss, _) = Make("PS256", clock);
        var token = await first.IssueAsync("ann", 1, default);
        Assert.Null(await second.FindAsync(token, default));
        Assert.Null(await pss.FindAsync(token, default));
    }

    [Theory]
    [InlineData("oauth", "expected simple, or jwt")]
    [InlineData("jwt", "needs sign-method")]
    [InlineData("jwt,sign-method=RS256", "needs priv-key or pub-key")]
    [InlineData("jwt,sign-method=none,priv-key=x", "expected HS256")]
    [InlineData("jwt,sign-method=RS256,priv-key=x,priv-key=y", "priv-key is specified twice")]
    [InlineData("jwt,sign-method=RS256,priv-key=x,ttl=0s", "ttl must be more than 0")]
    [InlineData("jwt,sign-method=RS256,priv-key=x,ttl=soon", "expected a duration")]
    [InlineData("jwt,sign-method=RS256,key=x", "unknown key key")]
    [InlineData("simple,ttl=5m", "expected simple, or jwt")]
    public void Settings_that_cannot_be_are_named(string text, string expected) =>
        Assert.Contains(expected, Assert.Throws<FormatException>(() => JwtOptions.Parse(text)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("RS256", "RS256.pem is not a valid key for RS256")]
    [InlineData("ES256", "ES256.pem is not a valid key for ES256")]
    [InlineData("EdDSA", "EdDSA.pem is not a valid key for EdDSA")]
    public void A_file_that_is_no_key_is_named(string method, string expected)
    {
        var file = Path.Combine(_directory, method + ".pem");
        File.WriteAllText(file, "no key");
        var options = JwtOptions.Parse($"jwt,sign-method={method},priv-key={file}")!;
        Assert.Contains(expected, Assert.Throws<OptionsException>(() => JwtKey.Load(options)).Message, StringComparison.Ordinal);
        options = options with { PrivateKeyFile = Path.Combine(_directory, "none") };
        Assert.Throws<OptionsException>(() => JwtKey.Load(options));
    }

    [Theory]
    [InlineData("\n")]
    [InlineData("\r\n")]
    public void An_Ed25519_key_pair_from_OpenSSL_signs_and_verifies(string lineEnd)
    {
        var own = Path.Combine(_directory, "own.pem");
        var known = Path.Combine(_directory, "known.pem");
        File.WriteAllText(own, PemOf("PRIVATE KEY", OpenSslPrivateKey).ReplaceLineEndings(lineEnd));
        File.WriteAllText(known, PemOf("PUBLIC KEY", OpenSslPublicKey).ReplaceLineEndings(lineEnd));
        var signer = JwtKey.Load(JwtOptions.Parse($"jwt,sign-method=EdDSA,priv-key={own}")!);
        var verifier = JwtKey.Load(JwtOptions.Parse($"jwt,sign-method=EdDSA,pub-key={known}")!);

        Assert.True(verifier.IsSignature([1], signer.Sign([1])));
        Assert.False(verifier.CanSign);
    }

    [Fact]
    public void An_Ed25519_key_loads_from_files_that_were_joined_without_a_line_break()
    {
        var file = Path.Combine(_directory, "pair.pem");
        var pair = PemOf("PRIVATE KEY", OpenSslPrivateKey) + PemOf("PUBLIC KEY", OpenSslPublicKey);
        File.WriteAllText(file, pair);

        Assert.True(JwtKey.Load(JwtOptions.Parse($"jwt,sign-method=EdDSA,priv-key={file}")!).CanSign);
    }

    [Theory]
    [InlineData("PRIVATE KEY", OpenSslX25519Key)]
    [InlineData("PRIVATE KEY", OpenSslPublicKey)]
    [InlineData("PUBLIC KEY", OpenSslPrivateKey)]
    [InlineData("ENCRYPTED PRIVATE KEY", OpenSslPrivateKey)]
    [InlineData("PRIVATE KEY", "MC4CAQAwBQYDK2Vw")]
    public void Only_an_Ed25519_key_is_accepted_for_EdDSA(string label, string key)
    {
        var file = Path.Combine(_directory, "key.pem");
        File.WriteAllText(file, PemOf(label, key));
        var options = JwtOptions.Parse($"jwt,sign-method=EdDSA,priv-key={file}")!;

        var refusal = Assert.Throws<OptionsException>(() => JwtKey.Load(options));

        Assert.EndsWith("not an Ed25519 key in PEM format", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Wine", "unsupported")]
    public void A_curve_must_be_that_of_the_method()
    {
        Make("ES384", new FakeTimeProvider(DateTimeOffset.UtcNow));
        var options = JwtOptions.Parse($"jwt,sign-method=ES256,priv-key={Path.Combine(_directory, "ES384.key")}")!;
        Assert.Contains("384 bits, not 256", Assert.Throws<OptionsException>(() => JwtKey.Load(options)).Message, StringComparison.Ordinal);
    }

    private (JwtTokens Tokens, JwtOptions Options) Make(string method, TimeProvider clock, string? name = null)
    {
        var own = Path.Combine(_directory, (name ?? method) + ".key");
        var known = Path.Combine(_directory, (name ?? method) + ".pub");
        var (privatePem, publicPem) = KeysOf(method);
        File.WriteAllText(own, privatePem);
        File.WriteAllText(known, publicPem);
        var options = JwtOptions.Parse($"jwt,sign-method={method},priv-key={own},pub-key={known},ttl=2m")!;
        return (new JwtTokens(options, JwtKey.Load(options), clock), options);
    }

    private static (string Private, string Public) KeysOf(string method)
    {
        switch (method[..2])
        {
            case "HS":
                return ("a secret of some length", "");
            case "RS" or "PS":
                using (var rsa = RSA.Create(2048))
                {
                    return (rsa.ExportPkcs8PrivateKeyPem(), rsa.ExportSubjectPublicKeyInfoPem());
                }

            case "ES":
                var curve = method switch
                {
                    "ES256" => ECCurve.NamedCurves.nistP256,
                    "ES384" => ECCurve.NamedCurves.nistP384,
                    _ => ECCurve.NamedCurves.nistP521,
                };
                using (var ec = ECDsa.Create(curve))
                {
                    return (ec.ExportPkcs8PrivateKeyPem(), ec.ExportSubjectPublicKeyInfoPem());
                }

            default:
                var generator = new Ed25519KeyPairGenerator();
                generator.Init(new Ed25519KeyGenerationParameters(new SecureRandom()));
                var pair = generator.GenerateKeyPair();
                return (Pem(new Pkcs8Generator(pair.Private)), Pem(pair.Public));
        }
    }

    private static string PemOf(string label, string base64) =>
        PemEncoding.WriteString(label, Convert.FromBase64String(base64));

    private static string Pem(object key)
    {
        using var text = new StringWriter();
        using (var pem = new PemWriter(text))
        {
            pem.WriteObject(key);
        }

        return text.ToString();
    }
}
