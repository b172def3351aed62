using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Auth;

/// <summary>A header that shows that the owner of the client certificate wrote an HTTP request: a signature by its key. TLS alone
/// does not show this, because browsers and proxies present their certificates for the requests of others.</summary>
internal static class CertificateProof
{
    /// <summary>Browsers do not let pages set headers that start with Sec-.</summary>
    public const string Header = "Sec-Kv-Certificate-Proof";

    /// <summary>The verified header of each connection's certificate. Verifying takes longer than most requests.</summary>
    private static readonly ConditionalWeakTable<X509Certificate2, byte[]> Verified = [];

    private static ReadOnlySpan<byte> SignedText => "Kv login by client certificate"u8;

    /// <summary>Returns the header's value for a certificate with its private key; null if that is neither RSA nor ECDSA.</summary>
    public static string? Of(X509Certificate2 certificate)
    {
        using var rsa = certificate.GetRSAPrivateKey();
        using var ecdsa = certificate.GetECDsaPrivateKey();
        var signature = rsa?.SignData(SignedText, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            ?? ecdsa?.SignData(SignedText, HashAlgorithmName.SHA256);
        return signature is null ? null : Convert.ToBase64String(signature);
    }

    public static bool IsIn(ICallMetadata call)
    {
        if (call.ClientCertificate is not { } certificate || call.Find(Header) is not { } proof)
        {
            return false;
        }

        var bytes = Encoding.UTF8.GetBytes(proof);
        if (Verified.TryGetValue(certificate, out var known) && CryptographicOperations.FixedTimeEquals(known, bytes))
        {
            return true;
        }

        var isValid = Verify(certificate, proof);
        if (isValid)
        {
            Verified.AddOrUpdate(certificate, bytes);
        }

        return isValid;
    }

    private static bool Verify(X509Certificate2 certificate, string proof)
    {
        try
        {
            var signature = Convert.FromBase64String(proof);
            using var rsa = certificate.GetRSAPublicKey();
            using var ecdsa = certificate.GetECDsaPublicKey();
            return rsa?.VerifyData(SignedText, signature, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
                ?? ecdsa?.VerifyData(SignedText, signature, HashAlgorithmName.SHA256)
                ?? false;
        }
        catch (Exception e) when (e is FormatException or CryptographicException)
        {
            return false;
        }
    }
}
