using System.Security.Cryptography.X509Certificates;
using Kv.Node.Options;

namespace Kv.Node.Net;

/// <summary>Detects TLS settings with which the peer port accepts the certificates of users.</summary>
internal static class SharedAuthority
{
    public const string Warning =
        "the peer port accepts the certificates of clients, so any client can act as a member and bypass all permissions: "
        + "use a separate authority for --peer-trusted-ca-file, or list the members in --peer-cert-allowed-cn";

    public static bool AdmitsClients(NodeOptions options, NodeTls tls)
    {
        if (!options.ClientTls.RequestsCertificate
            || options.PeerTls is not { DemandsCertificate: true, AllowedCommonNames.Count: 0, AllowedHostNames.Count: 0 })
        {
            return false;
        }

        // A port without authorities trusts those of the system.
        var (clients, peers) = (tls.Clients?.Current.Authorities, tls.Peers?.Current.Authorities);
        return clients?.Any(authority => IsTrusted(authority, peers)) ?? peers?.Any(authority => IsTrusted(authority, null)) ?? true;
    }

    /// <summary>True if an authority or one of its issuers is trusted. Compares keys, which a renewed authority may keep.</summary>
    private static bool IsTrusted(X509Certificate2 authority, X509Certificate2Collection? trusted)
    {
        using var chain = new X509Chain();
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.DisableCertificateDownloads = true;
        if (trusted is null)
        {
            return chain.Build(authority);
        }

        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.AddRange(trusted);
        chain.ChainPolicy.ExtraStore.AddRange(HiddenAuthorities.FindIssuers([authority], trusted));
        return chain.Build(authority)
            || chain.ChainElements.Any(element => trusted.Any(other => other.GetPublicKeyString() == element.Certificate.GetPublicKeyString()));
    }
}
