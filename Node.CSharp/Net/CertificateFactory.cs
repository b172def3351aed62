using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Kv.Common.Platform;

namespace Kv.Node.Net;

/// <summary>Creates certificate requests and writes certificates. All certificates have a P-256 key, and their hosts as subject
/// alternative names. Keys are written to private files.</summary>
internal static class CertificateFactory
{
    private const int SerialBytes = 16;

    public static byte[] NewSerial() => RandomNumberGenerator.GetBytes(SerialBytes);

    public static X500DistinguishedName Subject(string commonName)
    {
        var name = new X500DistinguishedNameBuilder();
        name.AddCommonName(commonName);
        return name.Build();
    }

    /// <summary>Creates the request for a certificate that a node can use as server and client.</summary>
    public static CertificateRequest ForNode(X500DistinguishedName subject, ECDsa key, IEnumerable<string> hosts) =>
        ForUsages(subject, key, hosts, [CertificateValidator.ServerUsage, CertificateValidator.ClientUsage]);

    public static CertificateRequest ForUsages(X500DistinguishedName subject, ECDsa key, IEnumerable<string> hosts, OidCollection usages)
    {
        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        var hasNames = false;
        foreach (var host in hosts.Distinct(StringComparer.OrdinalIgnoreCase))
        {
            hasNames = true;
            if (IPAddress.TryParse(host, out var address))
            {
                names.AddIpAddress(address);
            }
            else
            {
                names.AddDnsName(host);
            }
        }

        if (hasNames)
        {
            request.CertificateExtensions.Add(names.Build());
        }

        request.CertificateExtensions.Add(new X509KeyUsageExtension(
            X509KeyUsageFlags.DigitalSignature | X509KeyUsageFlags.KeyEncipherment, critical: true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(usages, critical: false));
        return request;
    }

    /// <summary>Creates the request for the certificate of an authority (RFC 5280 §4.2.1.9).</summary>
    public static CertificateRequest ForAuthority(X500DistinguishedName subject, ECDsa key, int? intermediatesMax = null)
    {
        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority(intermediatesMax));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(
            X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        return request;
    }

    /// <summary>Writes both files, the key first, so that there is never a certificate without its key.</summary>
    /// <exception cref="IOException">A file cannot be written.</exception>
    public static void Write(string certificatePath, string keyPath, X509Certificate2 certificate, ECDsa key)
    {
        WriteSecret(keyPath, System.Text.Encoding.ASCII.GetBytes(key.ExportPkcs8PrivateKeyPem() + "\n"));
        FileInUse.Retry(() => File.WriteAllText(certificatePath, certificate.ExportCertificatePem() + "\n"));
        FileInUse.Retry(() => DiskSync.File(certificatePath));
        DiskSync.Name(certificatePath);
    }

    /// <summary>Creates or replaces a file that only its owner can read.</summary>
    /// <exception cref="IOException">The file cannot be written.</exception>
    public static void WriteSecret(string path, ReadOnlySpan<byte> content)
    {
        using var file = FileInUse.Retry(() => PrivateFiles.Replace(path));
        file.Write(content);
        DiskSync.File(file);
        DiskSync.Name(file.Name);
    }
}
