using System.Linq;
using System.Security.Cryptography.X509Certificates;
using static System.FormattableString;

namespace Kv.PowerShell.Remote;

/// <summary>The output of kvnode check-certificate.</summary>
internal sealed record CertificateFacts
{
    /// <summary>The certificate and its issuers, in DER; empty if the certificate cannot be read.</summary>
    public byte[][] Chain { get; init; } = [];

    /// <summary>The reasons why clients would reject the certificate.</summary>
    public string[] Problems { get; init; } = [];

    /// <summary>The authority that clients must trust, or null.</summary>
    public byte[]? Root => Chain.LastOrDefault();

    public string RootName
    {
        get
        {
            using var root = new X509Certificate2(Root!);
            return root.Subject;
        }
    }

    public bool HasChainOf(CertificateFacts? other) =>
        other is not null && Chain.SelectMany(one => one).SequenceEqual(other.Chain.SelectMany(one => one));

    public string Describe()
    {
        using var own = new X509Certificate2(Chain[0]);
        var end = own.NotAfter.ToUniversalTime();
        return Invariant($"{own.Thumbprint} from '{own.Issuer}', valid until {end:yyyy-MM-dd}");
    }
}
