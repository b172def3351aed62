using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Kv.Node.Net;

/// <summary>TLS for connections to servers other than members: the discovery registry, or the node that a command connects to.
/// The files are the same as for etcdctl.</summary>
internal static class OutboundTls
{
    /// <summary>Configures TLS. Empty strings mean that a file is not specified.</summary>
    /// <param name="authorityFile">CA certificates for the server's certificate, in PEM.</param>
    /// <param name="certificateFile">The client certificate, in PEM.</param>
    /// <param name="keyFile">The private key of the client certificate; by default in the certificate's file.</param>
    /// <param name="isUnchecked">True to accept any server certificate.</param>
    /// <exception cref="Exception">A file has invalid content.</exception>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public static void Configure(
        SslClientAuthenticationOptions options, string authorityFile, string certificateFile, string keyFile, bool isUnchecked)
    {
        if (certificateFile.Length > 0)
        {
            using var certificate = X509Certificate2.CreateFromPemFile(certificateFile, keyFile.Length > 0 ? keyFile : null);
            options.ClientCertificates = [TlsIdentity.Of(certificate)];
        }

        if (authorityFile.Length > 0)
        {
            options.CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
            };
            options.CertificateChainPolicy.CustomTrustStore.ImportFromPemFile(authorityFile);
        }

        if (isUnchecked)
        {
            options.RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null;
        }
    }
}
