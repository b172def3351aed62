using System.Security.Cryptography.X509Certificates;

namespace Kv.Node.Net;

/// <summary>Finds the reasons why clients that trust its root would reject a server certificate.</summary>
internal static class ServerCertificateCheck
{
    private const int RsaBitsMin = 2048;

    /// <summary>Signatures with MD5 or SHA-1.</summary>
    private static readonly string[] WeakSignatures =
        ["1.2.840.113549.1.1.4", "1.2.840.113549.1.1.5", "1.2.840.10045.4.1"];

    /// <summary>Faults that have their own messages, and a root that only this machine does not
    /// trust.</summary>
    private const X509ChainStatusFlags Explained = X509ChainStatusFlags.UntrustedRoot
        | X509ChainStatusFlags.PartialChain
        | X509ChainStatusFlags.NotTimeValid
        | X509ChainStatusFlags.NotValidForUsage;

    /// <param name="issuers">Candidates for the chain, in addition to the system's authorities.</param>
    /// <returns>The certificate followed by its issuers, and the problems.</returns>
    public static (X509Certificate2[] Chain, List<string> Problems) Run(
        X509Certificate2 own,
        X509Certificate2Collection issuers,
        IEnumerable<string> hosts,
        DateTimeOffset now)
    {
        using var built = new X509Chain();
        built.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        built.ChainPolicy.DisableCertificateDownloads = true;
        built.ChainPolicy.VerificationTime = now.LocalDateTime;
        built.ChainPolicy.ExtraStore.AddRange(issuers);
        built.Build(own);
        X509Certificate2[] chain = [own, .. built.ChainElements.Skip(1).Select(link => link.Certificate)];
        List<string> problems =
        [
            .. hosts.Where(host => !own.IsFor(host))
                .Select(host => $"the certificate is not valid for {host}; {DescribeNames(own)}"),
            .. chain.SelectMany(one => FindProblems(one, one == own, now)),
            .. built.ChainStatus.Where(fault => (fault.Status & ~Explained) != 0)
                .Select(fault => $"the chain is invalid: {fault.StatusInformation.Trim()}").Distinct(),
        ];
        if (built.ChainStatus.Any(fault => fault.Status.HasFlag(X509ChainStatusFlags.PartialChain)))
        {
            problems.Add($"the chain is incomplete: add the certificate of the authority {chain[^1].Issuer}");
        }

        return (chain, problems);
    }

    private static IEnumerable<string> FindProblems(X509Certificate2 one, bool isOwn, DateTimeOffset now)
    {
        var name = isOwn ? "the certificate" : $"the authority {one.Subject}";
        if (one.NotAfter < now)
        {
            yield return $"{name} expired on {one.NotAfter.ToUniversalTime():yyyy-MM-dd HH:mm} UTC";
        }

        if (now < one.NotBefore)
        {
            yield return $"{name} is not valid before {one.NotBefore.ToUniversalTime():yyyy-MM-dd HH:mm} UTC";
        }

        if (!one.IsForServers())
        {
            yield return $"the extended key usage of {name} lacks server authentication";
        }

        using var rsa = one.GetRSAPublicKey();
        if (rsa?.KeySize < RsaBitsMin)
        {
            yield return $"{name} has an RSA key of {rsa.KeySize} bits, and clients require {RsaBitsMin}";
        }

        using var ecdsa = one.GetECDsaPublicKey();
        if (isOwn && rsa is null && ecdsa is null)
        {
            yield return $"{name} has a key that TLS in .NET does not support: use ECDSA or RSA";
        }

        // Nobody verifies the signature of a root.
        if (one.Subject != one.Issuer && WeakSignatures.Contains(one.SignatureAlgorithm.Value))
        {
            yield return $"{name} is signed with SHA-1 or MD5, which clients reject";
        }
    }

    private static string DescribeNames(X509Certificate2 certificate)
    {
        var names = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(all => all.EnumerateDnsNames()
                .Concat(all.EnumerateIPAddresses().Select(address => address.ToString())))
            .ToList();
        return names.Count > 0
            ? $"its names are {string.Join(", ", names)}"
            : "it has no subject alternative names, and clients ignore the common name";
    }
}
