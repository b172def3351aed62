using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Kv.Node.Options;
using Kv.Node.Protocol;

namespace Kv.Node.Net;

/// <summary>Selects the client port's certificate in a store of the system. A renewal changes the thumbprint,
/// so the selection uses the host name. Thread-safe.</summary>
/// <param name="host">The name that the certificate must have.</param>
internal sealed class CertificateStore(TlsOptions options, string host, TimeProvider clock)
{
    /// <summary>Every handshake checks for changes, and reading a store is slow.</summary>
    public static readonly TimeSpan SearchInterval = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private (X509Certificate2? Certificate, string? Problem) _found;
    private long? _searchedAt;

    /// <summary>Returns text that changes whenever another certificate is selected.</summary>
    public string Stamp() => Find().Certificate?.Thumbprint ?? "";

    /// <exception cref="OptionsException">The store has no usable certificate.</exception>
    public OwnCertificate Select()
    {
        var (own, problem) = Find();
        return own is null
            ? throw new OptionsException($"--cert-store {options.Store}: {problem}")
            : new(own, HiddenAuthorities.FindIssuers([own], null));
    }

    /// <exception cref="OptionsException">The store has no usable certificate.</exception>
    public SslStreamCertificateContext Read()
    {
        try
        {
            // The key stays in the store, where it may not be exportable.
            var (own, issuers) = Select();
            return SslStreamCertificateContext.Create(own, issuers, offline: true);
        }
        catch (Exception failure) when (failure.IsKeyError())
        {
            throw new OptionsException($"--cert-store {options.Store}: {failure.Message}");
        }
    }

    /// <summary>On Windows, an account can see a certificate whose key it may not open.</summary>
    private static bool HasUsableKey(X509Certificate2 certificate)
    {
        try
        {
            using var key = (AsymmetricAlgorithm?)certificate.GetRSAPrivateKey()
                ?? certificate.GetECDsaPrivateKey();
            return key is not null;
        }
        catch (CryptographicException)
        {
            return false;
        }
    }

    private (X509Certificate2? Certificate, string? Problem) Find()
    {
        lock (_gate)
        {
            if (_searchedAt is not { } last || clock.GetElapsedTime(last) >= SearchInterval)
            {
                (_found, _searchedAt) = (Search(), clock.GetTimestamp());
            }

            return _found;
        }
    }

    private (X509Certificate2? Certificate, string? Problem) Search()
    {
        X509Certificate2Collection all = [];
        X509Certificate2? best = null;
        try
        {
            var address = StoreAddress.Parse(options.Store);
            using var store = new X509Store(address.Name, address.Location);
            store.Open(OpenFlags.ReadOnly | OpenFlags.OpenExistingOnly);
            all = store.Certificates;
            var now = clock.GetUtcNow();
            // Other programs leave self-signed certificates for the same host in the store.
            var candidates = all.Where(Matches)
                .OrderBy(one => one.Subject == one.Issuer)
                .ThenBy(one => now < one.NotBefore || one.NotAfter < now)
                .ThenByDescending(one => (one.NotBefore, one.NotAfter))
                .ToList();
            best = candidates.Find(HasUsableKey);
            var issuer = options.StoreIssuer.Length > 0 ? $" from \"{options.StoreIssuer}\"" : "";
            return (best, candidates.Count > 0
                ? $"the certificate for {host} has no private key that this account may read"
                : $"the store has no server certificate{issuer} with the alternative name {host}");
        }
        catch (Exception problem) when (
            problem is IOException or UnauthorizedAccessException || problem.IsKeyError())
        {
            return (null, $"the store cannot be read: {problem.GetBaseException().Message}");
        }
        finally
        {
            foreach (var other in all.Where(one => !ReferenceEquals(one, best)))
            {
                other.Dispose();
            }
        }
    }

    private bool Matches(X509Certificate2 certificate)
    {
        try
        {
            var issuer = CertificateValidator.CommonName(certificate.IssuerName);
            return certificate.IsFor(host)
                && certificate.IsForServers()
                && (options.StoreIssuer.Length == 0
                    || issuer.Equals(options.StoreIssuer, StringComparison.OrdinalIgnoreCase));
        }
        catch (CryptographicException)
        {
            // Another program's malformed certificate must not hide the node's own.
            return false;
        }
    }
}
