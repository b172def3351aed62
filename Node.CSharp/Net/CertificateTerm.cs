using System.Security.Cryptography.X509Certificates;

namespace Kv.Node.Net;

/// <summary>The name and validity of a certificate, for reports about its expiry.</summary>
/// <param name="Kind">What the certificate is used for.</param>
internal sealed record CertificateTerm(string Kind, string Name, DateTimeOffset End, TimeSpan Lifetime)
{
    private static readonly TimeSpan NoticeMax = TimeSpan.FromDays(21);

    /// <summary>When the alert KvCertificateExpiring fires: later than tools renew, even for certificates that last a day.</summary>
    public DateTimeOffset AlertTime => End - (Lifetime / 5 < NoticeMax ? Lifetime / 5 : NoticeMax);

    public string ShownEnd => $"{End:yyyy-MM-dd HH:mm} UTC";

    public static CertificateTerm Of(string kind, X509Certificate2 certificate)
    {
        var (start, end) = (certificate.NotBefore.ToUniversalTime(), certificate.NotAfter.ToUniversalTime());
        return new(kind, CertificateValidator.CommonName(certificate), end, end - start);
    }

    /// <summary>Lists all certificates that a port presents or trusts.</summary>
    public static IEnumerable<CertificateTerm> Of(TlsMaterial material)
    {
        var presented = new[] { (Kind: "server", Chain: material.Server), (Kind: "outgoing", Chain: material.Client) };
        return presented.Where(own => own.Chain is not null).DistinctBy(own => own.Chain)
            .Select(own => Of(own.Kind, own.Chain!.TargetCertificate))
            .Concat(material.Issuers.Concat(material.Authorities ?? []).Select(authority => Of("authority", authority)));
    }
}
