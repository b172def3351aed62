using System.Collections;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Deployment.Tests.Rollouts;

/// <summary>The cluster keys of one rotation. They have only what the module reads: the names of their
/// authorities, of which the first one signs.</summary>
internal static class FakeKeys
{
    private static readonly X509Certificate2 Old = Certificate("CN=Kv client CA 1-aa");
    private static readonly X509Certificate2 New = Certificate("CN=Kv client CA 2-bb");

    public static byte[] First { get; } = Pem(Old);

    public static byte[] After(string command) => command switch
    {
        "add" => Pem(Old, New),
        "swap" => Pem(New, Old),
        _ => Pem(New),
    };

    public static string Metrics(byte[] key) => string.Concat(new KeyStage(key).Pairs.Select(
        (pair, i) => $"kv_cluster_key_signing{{pair=\"{pair}\"}} {(i == 0 ? 1 : 0)}\n"));

    /// <summary>Returns the files of the step Issue.</summary>
    public static Hashtable Login(byte[] key) => new()
    {
        ["ca.crt"] = key,
        ["user.crt"] = First,
        ["user.key"] = Array.Empty<byte>(),
        ["user.pfx"] = Old.Export(X509ContentType.Pfx),
    };

    private static byte[] Pem(params X509Certificate2[] authorities) =>
        Encoding.ASCII.GetBytes(string.Join("\n", authorities.Select(one => one.ExportCertificatePem())));

    private static X509Certificate2 Certificate(string subject)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return new CertificateRequest(subject, key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(100));
    }
}
