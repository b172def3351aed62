using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace ServerTests.Packaging;

/// <summary>A company's root authority and intermediate authority, which issue certificates.</summary>
public sealed class Publisher : IDisposable
{
    public const string CodeSigning = "1.3.6.1.5.5.7.3.3";
    public const string TimeStamping = "1.3.6.1.5.5.7.3.8";

    private static readonly DateTimeOffset Now = DateTimeOffset.UtcNow;

    public Publisher()
    {
        using var rootKey = RSA.Create(2048);
        using var key = RSA.Create(2048);
        Root = Authority("CN=Root", rootKey).CreateSelfSigned(Now.AddDays(-30), Now.AddDays(30));
        using var issued = Authority("CN=Intermediate", key)
            .Create(Root, Now.AddDays(-20), Now.AddDays(20), [1]);
        Intermediate = issued.CopyWithPrivateKey(key);
    }

    public X509Certificate2 Root { get; }

    public X509Certificate2 Intermediate { get; }

    /// <summary>Returns a certificate with its key. The days are relative to today.</summary>
    public X509Certificate2 Issue(string usage = CodeSigning, int firstDay = -1, int lastDay = 1)
    {
        using var key = RSA.Create(2048);
        var request = Request("CN=Example Corp", key);
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(usage)], true));
        using var issued = request.Create(
            Intermediate, Now.AddDays(firstDay), Now.AddDays(lastDay), [2, (byte)usage[^1]]);
        return issued.CopyWithPrivateKey(key);
    }

    /// <summary>Returns a PEM file that has the intermediate authority, the certificate and its
    /// key.</summary>
    public string PemOf(X509Certificate2 certificate) => string.Join(
        '\n',
        Intermediate.ExportCertificatePem(),
        certificate.ExportCertificatePem(),
        certificate.GetRSAPrivateKey()!.ExportPkcs8PrivateKeyPem(),
        "");

    public void Dispose()
    {
        Root.Dispose();
        Intermediate.Dispose();
    }

    private static CertificateRequest Request(string name, RSA key) =>
        new(name, key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);

    private static CertificateRequest Authority(string name, RSA key)
    {
        var request = Request(name, key);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        return request;
    }
}
