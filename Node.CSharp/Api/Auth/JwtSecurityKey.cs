using Kv.Node.Options;
using Microsoft.IdentityModel.Tokens;

namespace Kv.Node.Api.Auth;

/// <summary>Presents a key to the token library. The library's own keys lack EdDSA, and reject short secrets and RSA keys that
/// etcd accepts.</summary>
internal sealed class JwtSecurityKey : SecurityKey, ICryptoProvider
{
    private readonly JwtKey _key;
    private readonly string _method;

    public JwtSecurityKey(JwtKey key, string method)
    {
        (_key, _method) = (key, method);
        CryptoProviderFactory = new CryptoProviderFactory { CustomCryptoProvider = this, CacheSignatureProviders = false };
    }

    /// <summary>Only the library's own signature providers read it.</summary>
    public override int KeySize => 0;

    public bool IsSupportedAlgorithm(string algorithm, params object[] args) => algorithm == _method;

    public object Create(string algorithm, params object[] args) => new Signer(this);

    public void Release(object cryptoInstance) => ((Signer)cryptoInstance).Dispose();

    private sealed class Signer(JwtSecurityKey owner) : SignatureProvider(owner, owner._method)
    {
        private readonly JwtKey _key = owner._key;

        public override byte[] Sign(byte[] input) => _key.Sign(input);

        public override bool Sign(ReadOnlySpan<byte> data, Span<byte> destination, out int bytesWritten)
        {
            var signature = _key.Sign(data.ToArray());
            signature.CopyTo(destination);
            bytesWritten = signature.Length;
            return true;
        }

        public override bool Verify(byte[] input, byte[] signature) => _key.IsSignature(input, signature);

        public override bool Verify(byte[] input, int inputOffset, int inputLength, byte[] signature, int signatureOffset, int signatureLength) =>
            Verify(input.AsSpan(inputOffset, inputLength).ToArray(), signature.AsSpan(signatureOffset, signatureLength).ToArray());

        protected override void Dispose(bool disposing)
        {
        }
    }
}
