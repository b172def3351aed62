using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Kv.Common.Net;
using Kv.Common.Platform;
using Kv.Node.Options;

namespace Kv.Node.Net;

/// <summary>Verifies a remote certificate by etcd's rules: it must be issued by a trusted authority for this use, valid, not
/// revoked, and have an allowed name if names are configured.</summary>
internal static class CertificateValidator
{
    private const string CommonNameOid = "2.5.4.3";

    /// <summary>Extended key usage of a server (RFC 5280 §4.2.1.12).</summary>
    public static readonly Oid ServerUsage = new("1.3.6.1.5.5.7.3.1");

    /// <summary>Extended key usage of a client.</summary>
    public static readonly Oid ClientUsage = new("1.3.6.1.5.5.7.3.2");

    /// <summary>Returns the reason for rejecting a certificate; null if it is accepted.</summary>
    /// <param name="shown">The other certificates sent by the remote side.</param>
    /// <param name="usage">The required extended key usage.</param>
    public static string? FindProblem(
        X509Certificate2 certificate, X509Certificate2Collection shown, Oid usage, TlsMaterial material, TlsOptions options)
    {
        var key = AcceptedChains.KeyOf(certificate, shown, usage);
        if (material.Accepted.Contains(key))
        {
            return null;
        }

        using var chain = new X509Chain();
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.DisableCertificateDownloads = true;
        chain.ChainPolicy.ExtraStore.AddRange(shown);
        chain.ChainPolicy.ApplicationPolicy.Add(usage);
        var ofSystem = HiddenAuthorities.FindIssuers([certificate, .. shown], material.Authorities);
        chain.ChainPolicy.ExtraStore.AddRange(ofSystem);
        if ((material.Authorities ?? (SystemAuthorities.AreHidden ? ofSystem : null)) is { } authorities)
        {
            chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
            chain.ChainPolicy.CustomTrustStore.AddRange(authorities);
        }

        var isTrusted = chain.Build(certificate) || chain.LeadsTo(material.Authorities ?? []);
        try
        {
            var problem = !isTrusted ? string.Join("; ", chain.ChainStatus.Select(Describe))
                : chain.ChainElements.Any(element => material.Revoked?.Has(element.Certificate) == true)
                    ? $"certificate serial {certificate.SerialNumber} is revoked, or its issuer is"
                : options.AllowedCommonNames.Count > 0 && !options.AllowedCommonNames.Contains(CommonName(certificate))
                    ? $"its common name \"{CommonName(certificate)}\" is not allowed"
                : options.AllowedHostNames.Count > 0
                    && !options.AllowedHostNames.Any(host => certificate.MatchesHostname(host, allowCommonName: false))
                    ? "it is not valid for any of the allowed host names"
                : null;
            // The system's authorities can change unnoticed.
            if (problem is null && material.Authorities is not null)
            {
                material.Accepted.Add(key, chain);
            }

            return problem;
        }
        finally
        {
            foreach (var element in chain.ChainElements)
            {
                element.Certificate.Dispose();
            }
        }
    }

    /// <summary>Returns the common name in a certificate's subject; empty if it has none.</summary>
    public static string CommonName(X509Certificate2 certificate) => CommonName(certificate.SubjectName);

    public static string CommonName(X500DistinguishedName subject) =>
        subject.EnumerateRelativeDistinguishedNames()
            .Where(name => !name.HasMultipleElements && name.GetSingleElementType().Value == CommonNameOid)
            .Select(name => name.GetSingleElementValue() ?? "")
            .LastOrDefault("");

    /// <summary>Returns whether a certificate has a host among its alternative names. Browsers and Go ignore
    /// the common name.</summary>
    public static bool IsFor(this X509Certificate2 certificate, string host) =>
        Uri.CheckHostName(host) != UriHostNameType.Unknown
        && certificate.MatchesHostname(host, allowCommonName: false);

    /// <summary>A certificate without an extended key usage allows every use.</summary>
    public static bool IsForServers(this X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>()
            .All(extension => extension.EnhancedKeyUsages[ServerUsage.Value!] is not null);

    private static string Describe(X509ChainStatus status) => status.Status switch
    {
        X509ChainStatusFlags.NotValidForUsage or X509ChainStatusFlags.InvalidPolicyConstraints =>
            "its extended key usage does not allow this use",
        _ => status.StatusInformation.Trim(),
    };
}
