using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Kv.Node.Net;

namespace Kv.Client.Transport;

/// <summary>Creates TLS options from the same files as for etcdctl.</summary>
internal static class ClientTls
{
    /// <param name="onRefused">Called if the server's certificate is not accepted.</param>
    /// <exception cref="FormatException">A file cannot be read, or has no valid certificate or key.</exception>
    public static SslClientAuthenticationOptions Read(ClientSettings settings, Action<X509Certificate2?, X509Chain?, SslPolicyErrors>? onRefused = null)
    {
        var options = new SslClientAuthenticationOptions();
        var authorities = settings.Authorities;
        try
        {
            if (settings.CertificateFile.Length > 0)
            {
                ReadIdentity(settings, options);
            }
            else if (settings.Certificate is { } given)
            {
                options.ClientCertificates = [TlsIdentity.Of(given)];
            }

            if (settings.AuthorityFile.Length > 0)
            {
                (authorities = []).ImportFromPemFile(settings.AuthorityFile);
            }
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            throw new FormatException($"invalid {settings.Names.Authority}, {settings.Names.Identity}: {problem.Message}", problem);
        }

        if (authorities is not null)
        {
            options.CertificateChainPolicy = new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
            options.CertificateChainPolicy.CustomTrustStore.AddRange(authorities);
        }

        options.RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
        {
            if (errors != SslPolicyErrors.None && authorities is not null && chain?.LeadsTo(authorities) == true)
            {
                errors &= ~SslPolicyErrors.RemoteCertificateChainErrors;
            }

            var isAccepted = settings.IsUnchecked ? certificate is not null : errors == SslPolicyErrors.None;
            if (!isAccepted)
            {
                onRefused?.Invoke(certificate as X509Certificate2, chain, errors);
            }

            return isAccepted;
        };
        return options;
    }

    private static void ReadIdentity(ClientSettings settings, SslClientAuthenticationOptions options)
    {
        var text = File.ReadAllText(settings.CertificateFile);
        using var own = X509Certificate2.CreateFromPem(text, settings.KeyFile.Length > 0 ? File.ReadAllText(settings.KeyFile) : text);
        var chain = new X509Certificate2Collection();
        chain.ImportFromPem(text);
        if (chain.Count > 1)
        {
            options.ClientCertificateContext = SslStreamCertificateContext.Create(TlsIdentity.Of(own), chain, offline: true);
        }
        else
        {
            options.ClientCertificates = [TlsIdentity.Of(own)];
        }
    }
}
