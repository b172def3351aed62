using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Harness;

/// <summary>A certificate authority for tests, which writes PEM files to a directory.</summary>
internal sealed class TestCertificates : IDisposable
{
    private static readonly Oid ServerUsage = new("1.3.6.1.5.5.7.3.1");
    private static readonly Oid ClientUsage = new("1.3.6.1.5.5.7.3.2");

    private readonly string _directory;
    private readonly X509Certificate2 _authority;
    private readonly string _chain;

    /// <param name="directory">The directory for the files.</param>
    /// <param name="name">The name of the authority and its file.</param>
    /// <param name="root">Makes this an intermediate authority, which the files of its certificates also contain.</param>
    public TestCertificates(string directory, string name = "ca", TestCertificates? root = null)
    {
        _directory = directory;
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(
            X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, false));
        var now = DateTimeOffset.UtcNow;
        _authority = root is null
            ? request.CreateSelfSigned(now.AddDays(-30), now.AddDays(30))
            : request.Create(root._authority, now.AddDays(-29), now.AddDays(29), [1]).CopyWithPrivateKey(key);
        _chain = root is null ? "" : "\n" + _authority.ExportCertificatePem();
        AuthorityFile = Path.Combine(directory, name + ".pem");
        File.WriteAllText(AuthorityFile, _authority.ExportCertificatePem() + "\n");
    }

    public string AuthorityFile { get; }

    /// <summary>The kvnode flags for mutual TLS on both ports.</summary>
    public static string[] Flags(string certificate, string key, string authorities) =>
    [
        "--cert-file", certificate, "--key-file", key, "--trusted-ca-file", authorities, "--client-cert-auth",
        "--peer-cert-file", certificate, "--peer-key-file", key, "--peer-trusted-ca-file", authorities,
        "--peer-client-cert-auth",
    ];

    /// <summary>Returns a handler that trusts the authorities in a file, or without one, those of the system.</summary>
    public static SocketsHttpHandler Trusting(string? file)
    {
        var policy = file is null ? null : new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy?.CustomTrustStore.ImportFromPemFile(file!);
        return new() { UseProxy = false, SslOptions = { CertificateChainPolicy = policy } };
    }

    /// <summary>Issues a certificate for 127.0.0.1 that works for servers and clients, and overwrites existing files.</summary>
    public Issued IssueNode(string file) => Issue(file, "node", ["127.0.0.1", "localhost"]);

    /// <summary>Issues a certificate, and overwrites existing files.</summary>
    public Issued Issue(string file, string commonName, string[] hosts, bool forClients = true, int daysLeft = 5, bool rsa = false)
    {
        using AsymmetricAlgorithm key = rsa ? RSA.Create(2048) : ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(new X500DistinguishedName($"CN={commonName}"), new PublicKey(key), HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        foreach (var host in hosts)
        {
            if (IPAddress.TryParse(host, out var address))
            {
                names.AddIpAddress(address);
            }
            else
            {
                names.AddDnsName(host);
            }
        }

        if (hosts.Length > 0)
        {
            request.CertificateExtensions.Add(names.Build());
        }

        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(
            forClients ? [ServerUsage, ClientUsage] : [ServerUsage], critical: false));
        var end = DateTimeOffset.UtcNow.AddDays(daysLeft);
        using var signer = _authority.GetECDsaPrivateKey()!;
        using var certificate = request.Create(
            _authority.SubjectName, X509SignatureGenerator.CreateForECDsa(signer), end.AddDays(-10), end, RandomNumberGenerator.GetBytes(12));
        var issued = new Issued(
            Path.Combine(_directory, file + ".pem"), Path.Combine(_directory, file + ".key"), certificate.SerialNumber);
        Replace(issued.Key, key.ExportPkcs8PrivateKeyPem());
        Replace(issued.Certificate, certificate.ExportCertificatePem() + _chain);
        return issued;
    }

    /// <summary>Writes a certificate revocation list.</summary>
    public string Revoke(string file, params Issued[] revoked)
    {
        var list = new CertificateRevocationListBuilder();
        foreach (var issued in revoked)
        {
            list.AddEntry(Convert.FromHexString(issued.Serial));
        }

        var path = Path.Combine(_directory, file);
        var der = list.Build(_authority, 1, DateTimeOffset.UtcNow.AddDays(1), HashAlgorithmName.SHA256);
        Replace(path, PemEncoding.WriteString("X509 CRL", der));
        return path;
    }

    public void Dispose() => _authority.Dispose();

    private static void Replace(string path, string pem)
    {
        File.WriteAllText(path + ".new", pem + "\n");
        File.Move(path + ".new", path, overwrite: true);
    }
}

/// <summary>The files of a certificate.</summary>
internal sealed record Issued(string Certificate, string Key, string Serial)
{
    /// <summary>Loads the certificate with its key.</summary>
    public X509Certificate2 Load() => X509Certificate2.CreateFromPemFile(Certificate, Key);
}
