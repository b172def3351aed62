using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Kv.Node.Api.Auth;
using Kv.Node.Net;
using Kv.Node.Options;
using Kv.Node.Protocol;

namespace Kv.Node.Hosting.Commands;

/// <summary>The TLS flags of commands that connect to a node, with the same names as in etcdctl.</summary>
internal sealed class ClientTlsFlags
{
    private string _authorityFile = "";
    private string _certificateFile = "";
    private string _keyFile = "";
    private string _clusterKeyFile = "";
    private bool _isUnchecked;

    public bool HasClusterKey => _clusterKeyFile.Length > 0;

    public IEnumerable<CommandFlag> Flags =>
    [
        new("cacert", "PATH", "CA certificates to verify the node with, in PEM.", text => _authorityFile = text),
        new("cert", "PATH", "Client certificate, in PEM.", text => _certificateFile = text),
        new("key", "PATH", "Private key of the client certificate, in PEM.", text => _keyFile = text),
        new("insecure-skip-tls-verify", "", "Do not verify the node's certificate.", text => _isUnchecked = FlagValue.Boolean(text)),
        new(FlagTable.ClusterKeyFile, "PATH", "Cluster key, to verify the node and log in as root.", text => _clusterKeyFile = text),
    ];

    /// <summary>Creates an HTTP client without a timeout.</summary>
    /// <exception cref="IOException">A file cannot be read or is invalid.</exception>
    public HttpClient Create(Uri endpoint)
    {
        try
        {
            var handler = new SocketsHttpHandler();
            if (HasClusterKey)
            {
                UseClusterKey(handler.SslOptions, ClusterKey.Read(_clusterKeyFile));
            }

            OutboundTls.Configure(handler.SslOptions, _authorityFile, _certificateFile, _keyFile, _isUnchecked);
            var client = new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan };
            if (endpoint.IsSecure() && handler.SslOptions.ClientCertificates is [X509Certificate2 own] && CertificateProof.Of(own) is { } proof)
            {
                client.DefaultRequestHeaders.Add(CertificateProof.Header, proof);
            }

            return client;
        }
        catch (Exception problem) when (problem.IsKeyError())
        {
            throw new IOException($"invalid --cacert, --cert or --key: {problem.Message}", problem);
        }
    }

    private static void UseClusterKey(SslClientAuthenticationOptions options, ClusterKey clusterKey)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var root = clusterKey.Pairs[0].Client.Issue("root", key, CertificateValidator.ClientUsage, [], DateTimeOffset.UtcNow, TimeSpan.FromDays(1));
        options.ClientCertificates = [TlsIdentity.Of(root)];
        options.CertificateChainPolicy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        options.CertificateChainPolicy.CustomTrustStore.AddRange(clusterKey.ClientAuthorities);
    }
}
