using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Kv.Node.Protocol;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Crypto.Signers;

namespace Kv.Node.Options;

/// <summary>Signs and verifies tokens with one key (RFC 7518 §3). The operator chooses the algorithm; tokens that
/// name another one are rejected.</summary>
internal abstract class JwtKey
{
    /// <summary>The names of all supported algorithms.</summary>
    public static IReadOnlyList<string> Methods { get; } =
    [
        "HS256", "HS384", "HS512", "RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "EdDSA",
    ];

    /// <summary>True if tokens can be signed as well as verified.</summary>
    public abstract bool CanSign { get; }

    /// <exception cref="OptionsException">A key file cannot be read or does not match the algorithm.</exception>
    public static JwtKey Load(JwtOptions options)
    {
        var file = options.PrivateKeyFile.Length > 0 ? options.PrivateKeyFile : options.PublicKeyFile;
        try
        {
            return options.Method[..2] switch
            {
                "HS" => new Hmac(HashOf(options.Method), ReadSecret(options)),
                "RS" => new Rsa(HashOf(options.Method), RSASignaturePadding.Pkcs1, options),
                "PS" => new Rsa(HashOf(options.Method), RSASignaturePadding.Pss, options),
                "ES" => new Ecdsa(options),
                _ => new Ed25519(options),
            };
        }
        catch (Exception e) when (e.IsKeyError() || e is IOException or UnauthorizedAccessException)
        {
            throw new OptionsException($"--auth-token: {file} is not a valid key for {options.Method}: {e.Message}");
        }
    }

    public abstract byte[] Sign(byte[] data);

    public abstract bool IsSignature(byte[] data, byte[] signature);

    private static HashAlgorithmName HashOf(string method) => new($"SHA{method[2..]}");

    private static byte[] ReadSecret(JwtOptions options) =>
        options.PrivateKeyFile.Length > 0
            ? File.ReadAllBytes(options.PrivateKeyFile)
            : throw new ArgumentException("the secret must be specified as priv-key");

    /// <summary>Prefers the private key, because it includes the public one. As in etcd, that can also be a certificate.</summary>
    private static string ReadPem(JwtOptions options)
    {
        var text = File.ReadAllText(options.PrivateKeyFile.Length > 0 ? options.PrivateKeyFile : options.PublicKeyFile);
        if (options.PrivateKeyFile.Length > 0 || text.Contains(" KEY-----", StringComparison.Ordinal)
            || !text.Contains("-----BEGIN CERTIFICATE-----", StringComparison.Ordinal))
        {
            return text;
        }

        using var certificate = X509Certificate2.CreateFromPem(text);
        return PemEncoding.WriteString("PUBLIC KEY", certificate.PublicKey.ExportSubjectPublicKeyInfo());
    }

    private sealed class Hmac(HashAlgorithmName hash, byte[] secret) : JwtKey
    {
        public override bool CanSign => true;

        public override byte[] Sign(byte[] data) => CryptographicOperations.HmacData(hash, secret, data);

        public override bool IsSignature(byte[] data, byte[] signature) =>
            CryptographicOperations.FixedTimeEquals(Sign(data), signature);
    }

    private sealed class Rsa : JwtKey
    {
        private readonly RSA _key = RSA.Create();
        private readonly HashAlgorithmName _hash;
        private readonly RSASignaturePadding _padding;

        public Rsa(HashAlgorithmName hash, RSASignaturePadding padding, JwtOptions options)
        {
            (_hash, _padding, CanSign) = (hash, padding, options.PrivateKeyFile.Length > 0);
            _key.ImportFromPem(ReadPem(options));
        }

        public override bool CanSign { get; }

        public override byte[] Sign(byte[] data) => _key.SignData(data, _hash, _padding);

        public override bool IsSignature(byte[] data, byte[] signature) => _key.VerifyData(data, signature, _hash, _padding);
    }

    private sealed class Ecdsa : JwtKey
    {
        private readonly ECDsa _key = ECDsa.Create();
        private readonly HashAlgorithmName _hash;

        public Ecdsa(JwtOptions options)
        {
            (_hash, CanSign) = (HashOf(options.Method), options.PrivateKeyFile.Length > 0);
            _key.ImportFromPem(ReadPem(options));
            // Each algorithm requires a specific curve; ES512 uses P-521.
            var bits = options.Method == "ES512" ? 521 : int.Parse(options.Method[2..], System.Globalization.CultureInfo.InvariantCulture);
            if (_key.KeySize != bits)
            {
                throw new CryptographicException($"the key has {_key.KeySize} bits, not {bits}");
            }
        }

        public override bool CanSign { get; }

        public override byte[] Sign(byte[] data) => _key.SignData(data, _hash);

        public override bool IsSignature(byte[] data, byte[] signature) => _key.VerifyData(data, signature, _hash);
    }

    /// <summary>Uses BouncyCastle, because .NET has no Ed25519.</summary>
    private sealed class Ed25519 : JwtKey
    {
        private readonly Ed25519PrivateKeyParameters? _private;
        private readonly Ed25519PublicKeyParameters _public;

        public Ed25519(JwtOptions options)
        {
            var (key, isPrivate) = Ed25519Pem.Read(ReadPem(options));
            _private = isPrivate ? new Ed25519PrivateKeyParameters(key) : null;
            _public = _private?.GeneratePublicKey() ?? new Ed25519PublicKeyParameters(key);
        }

        public override bool CanSign => _private is not null;

        public override byte[] Sign(byte[] data)
        {
            var signer = new Ed25519Signer();
            signer.Init(forSigning: true, _private);
            signer.BlockUpdate(data, 0, data.Length);
            return signer.GenerateSignature();
        }

        public override bool IsSignature(byte[] data, byte[] signature)
        {
            var signer = new Ed25519Signer();
            signer.Init(forSigning: false, _public);
            signer.BlockUpdate(data, 0, data.Length);
            return signer.VerifySignature(signature);
        }
    }
}
