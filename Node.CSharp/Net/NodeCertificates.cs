using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Kv.Common.Net;
using Kv.Node.Options;
using Kv.Node.Protocol;

namespace Kv.Node.Net;

/// <summary>Signs the certificates of one port with the cluster key. They exist only in memory.</summary>
internal static class NodeCertificates
{
    /// <summary>RFC 5280's limit for a common name.</summary>
    private const int NameLengthMax = 64;

    private static readonly TimeSpan Validity = TimeSpan.FromDays(90);

    private static readonly TimeSpan RenewalAge = TimeSpan.FromDays(30);

    /// <summary>A clock that is set back by less than this causes no renewal. Backdating covers the difference.</summary>
    private static readonly TimeSpan ClockTolerance = TimeSpan.FromHours(1);

    public static bool AreDue(TlsMaterial material, DateTimeOffset now) =>
        material.Key is not null && (now - material.SignedAt >= RenewalAge || material.SignedAt - now > ClockTolerance);

    /// <summary>Returns the material with new certificates, and with the authorities of its key.</summary>
    /// <exception cref="OptionsException">The key has expired, or a host name is invalid.</exception>
    public static TlsMaterial Sign(TlsMaterial material, NodeOptions node, bool isPeerPort, DateTimeOffset now)
    {
        var authorities = material.Key!.Pairs.Select(pair => isPeerPort ? pair.Peer : pair.Client).ToArray();
        X509Certificate2Collection trusted = [.. authorities.Select(authority => authority.Certificate)];
        // The list keeps browsers from offering unrelated certificates. Windows can only send that of a system store.
        var trust = SslCertificateTrust.CreateForX509Collection(trusted, sendTrustInHandshake: !isPeerPort && !OperatingSystem.IsWindows());
        var signed = Issue(CertificateValidator.ServerUsage, Hosts(node, isPeerPort));
        return material with
        {
            Server = material is { HasOwnServer: true, Server: { } own }
                ? SslStreamCertificateContext.Create(
                    own.TargetCertificate, [.. own.IntermediateCertificates], offline: true, trust)
                : signed,
            KeyServer = signed,
            // Without hosts, SanCheck does not depend on DNS. On the client port, such a certificate would be a user's login.
            Client = isPeerPort ? Issue(CertificateValidator.ClientUsage, []) : material.Client,
            Authorities = trusted,
            SignedAt = now,
        };

        SslStreamCertificateContext Issue(Oid usage, IEnumerable<string> hosts)
        {
            try
            {
                using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
                var name = string.Concat(node.Name.EnumerateRunes().Take(NameLengthMax));
                using var certificate = authorities[0].Issue(name, key, usage, hosts, now, Validity);
                return SslStreamCertificateContext.Create(TlsIdentity.Of(certificate), null, offline: true, trust);
            }
            catch (Exception problem) when (problem.IsKeyError())
            {
                throw new OptionsException($"cannot sign a certificate with {node.ClusterKeyFile}: {problem.Message}");
            }
        }
    }

    private static IEnumerable<string> Hosts(NodeOptions node, bool isPeerPort)
    {
        Uri[] urls = isPeerPort
            ? [.. node.InitialAdvertisePeerUrls, .. node.ListenPeerUrls]
            : [.. node.AdvertiseClientUrls, .. node.ListenClientUrls, .. node.ListenClientHttpUrls, .. node.ListenMetricsUrls];
        return urls.Where(url => !url.IsSocket()).Select(url => url.IdnHost).Except(["0.0.0.0", "::"])
            .Concat([.. node.ClusterKeyHosts, "localhost", "127.0.0.1", "::1"]);
    }
}
