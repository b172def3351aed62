using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Kv.Node.Options;

namespace Kv.Node.Net;

/// <summary>One certificate authority of a <see cref="ClusterKey"/>.</summary>
/// <param name="keyPem">Its private key. As text, it needs no disposal and never enters the system's key storage.</param>
internal sealed class ClusterAuthority(X509Certificate2 certificate, string keyPem)
{
    private const int Years = 20;

    /// <summary>Certificates start this long before they are signed, for machines whose clocks are slow.</summary>
    private static readonly TimeSpan Backdating = TimeSpan.FromDays(1);

    public X509Certificate2 Certificate => certificate;

    public static ClusterAuthority Create(string name, DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        // Without intermediates, the issuer's name in a verified certificate identifies the authority.
        using var signed = CertificateFactory.ForAuthority(CertificateFactory.Subject(name), key, intermediatesMax: 0)
            .CreateSelfSigned(now - Backdating, now.AddYears(Years));
        return new ClusterAuthority(X509CertificateLoader.LoadCertificate(signed.RawData), key.ExportPkcs8PrivateKeyPem());
    }

    /// <summary>Returns a certificate with its private key, for either servers or clients. It ends with the authority at the latest.</summary>
    /// <exception cref="OptionsException">The authority has expired.</exception>
    public X509Certificate2 Issue(string name, ECDsa key, Oid usage, IEnumerable<string> hosts, DateTimeOffset now, TimeSpan validity)
    {
        var last = new DateTimeOffset(certificate.NotAfter.ToUniversalTime());
        if (last <= now)
        {
            throw new OptionsException(
                $"the cluster key expired on {last:yyyy-MM-dd}: check this machine's clock, or rotate the key (kvnode cluster-key --help)");
        }

        var request = CertificateFactory.ForUsages(CertificateFactory.Subject(name), key, hosts, [usage]);
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(
            certificate, includeKeyIdentifier: true, includeIssuerAndSerial: false));
        using var signer = ECDsa.Create();
        signer.ImportFromPem(keyPem);
        using var bare = request.Create(
            certificate.SubjectName, X509SignatureGenerator.CreateForECDsa(signer), now - Backdating,
            now + validity < last ? now + validity : last, CertificateFactory.NewSerial());
        return bare.CopyWithPrivateKey(key);
    }

    public string ExportPem() => $"{certificate.ExportCertificatePem()}\n{keyPem}\n";
}
