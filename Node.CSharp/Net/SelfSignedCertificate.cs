using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Kv.Common.Platform;

namespace Kv.Node.Net;

/// <summary>Self-signed certificates for <c>--auto-tls</c> and <c>--peer-auto-tls</c>, in the same directories as in etcd.
/// Expired certificates are replaced.</summary>
internal static class SelfSignedCertificate
{
    private const string CertificateName = "cert.pem";

    private const string KeyName = "key.pem";

    /// <summary>Returns the certificate in a directory. Creates it if it does not exist or has expired.</summary>
    /// <returns>The paths of the certificate and the key.</returns>
    /// <exception cref="IOException">A file cannot be written.</exception>
    public static (string Certificate, string Key) Ensure(
        string directory, IEnumerable<string> hosts, int years, DateTimeOffset now)
    {
        var (certificate, key) = (Path.Combine(directory, CertificateName), Path.Combine(directory, KeyName));
        if (!IsGood(certificate, key, now))
        {
            PrivateFiles.CreateDirectory(directory);
            Make(certificate, key, hosts, years, now);
        }

        return (certificate, key);
    }

    private static bool IsGood(string certificate, string key, DateTimeOffset now)
    {
        if (!File.Exists(certificate) || !File.Exists(key))
        {
            return false;
        }

        try
        {
            using var kept = X509CertificateLoader.LoadCertificateFromFile(certificate);
            return kept.NotAfter.ToUniversalTime() > now.UtcDateTime;
        }
        catch (CryptographicException)
        {
            return false;
        }
    }

    private static void Make(string certificatePath, string keyPath, IEnumerable<string> hosts, int years, DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = CertificateFactory.ForNode(new X500DistinguishedName("O=kv"), key, hosts)
            .CreateSelfSigned(now, now.AddYears(years));
        CertificateFactory.Write(certificatePath, keyPath, certificate, key);
    }
}
