using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Kv.Common.Net;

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
            if (settings.AuthorityFile.Length > 0)
            {
                (authorities = []).ImportFromPem(BoundedInput.ReadText(settings.AuthorityFile));
            }

            if (settings.CertificateFile.Length > 0)
            {
                ReadIdentity(settings, authorities ?? [], options);
            }
            else if (settings.Certificate is { } given)
            {
                options.ClientCertificates = [TlsIdentity.Of(given)];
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
            if (errors != SslPolicyErrors.None && authorities is not null && chain is not null && LeadsTo(chain, (X509Certificate2)certificate!, authorities, settings))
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

    private static bool LeadsTo(X509Chain chain, X509Certificate2 certificate, X509Certificate2Collection authorities, ClientSettings settings)
    {
        if (settings.Issuers is { } issuers && !chain.LeadsTo(authorities))
        {
            chain.ChainPolicy.ExtraStore.AddRange(issuers());
            chain.Build(certificate);
        }

        return chain.LeadsTo(authorities);
    }

    private static void ReadIdentity(ClientSettings settings, X509Certificate2Collection authorities, SslClientAuthenticationOptions options)
    {
        var text = BoundedInput.ReadText(settings.CertificateFile);
        var key = settings.KeyFile.Length > 0 ? BoundedInput.ReadText(settings.KeyFile) : text;
        using var own = X509Certificate2.CreateFromPem(text, key);
        var chain = new X509Certificate2Collection();
        chain.ImportFromPem(text);
        if (settings.Issuers is { } issuers && !authorities.Any(authority => authority.Subject == chain[^1].Issuer))
        {
            chain.AddRange(issuers());
        }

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
