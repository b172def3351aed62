// The header with which kvnode accepts a client certificate as a login over JSON: a signature by the certificate's key. A web page
// or the user of a proxy cannot create it, although their requests may also arrive with a certificate.

using System;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Kv.PowerShell.Certificates;

internal static class CertificateProof
{
    public const string Header = "Sec-Kv-Certificate-Proof";

    /// <summary>Returns the header's value, or null if the key cannot create it. The certificate may still work for TLS, and a
    /// cluster that needs a login says so.</summary>
    public static string? Of(X509Certificate2 certificate)
    {
        var text = Encoding.ASCII.GetBytes("Kv login by client certificate");
        try
        {
            using var rsa = certificate.GetRSAPrivateKey();
            using var ecdsa = certificate.GetECDsaPrivateKey();
            var signature = rsa?.SignData(text, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1) ?? ecdsa?.SignData(text, HashAlgorithmName.SHA256);
            return signature is null ? null : Convert.ToBase64String(signature);
        }
        catch (CryptographicException)
        {
            return null;
        }
    }
}
