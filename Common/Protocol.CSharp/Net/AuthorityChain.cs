using System;
using System.Linq;
using System.Security.Cryptography.X509Certificates;

namespace Kv.Common.Net;

/// <summary>.NET trusts only chains that end in a root. Like Go, Kv also trusts an intermediate authority that the user has
/// specified.</summary>
internal static class AuthorityChain
{
    private const X509ChainStatusFlags UnknownRoot = X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.UntrustedRoot;

    /// <summary>Returns whether a built chain contains one of the authorities, and has no fault but an unknown root.</summary>
    public static bool LeadsTo(this X509Chain chain, X509Certificate2Collection authorities) => chain.FindFault() is null
        // Equals compares only the issuer and the serial number, which anyone can copy.
        && Certificates(chain).Any(one => authorities.Cast<X509Certificate2>().Any(authority => authority.RawData.SequenceEqual(one.RawData)));

    /// <summary>Describes a fault of a built chain other than an unknown root; null if it has none.</summary>
    public static string? FindFault(this X509Chain chain) =>
        chain.ChainStatus.Where(fault => (fault.Status & ~UnknownRoot) != 0).Select(fault => $"{fault.StatusInformation}".Trim().TrimEnd('.'))
            // OpenSSL does not check the dates of the last certificate in an incomplete chain.
            .Concat(Certificates(chain).Where(one => one.NotAfter < DateTime.Now).Select(one => $"{one.Subject} has expired"))
            .FirstOrDefault();

    private static X509Certificate2[] Certificates(X509Chain chain) => [.. chain.ChainElements.Cast<X509ChainElement>().Select(element => element.Certificate)];
}
