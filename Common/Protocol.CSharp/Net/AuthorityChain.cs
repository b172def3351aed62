using System.Security.Cryptography.X509Certificates;

namespace Kv.Node.Net;

/// <summary>.NET trusts only chains that end in a root. Like Go, Kv also trusts an intermediate authority that the user has
/// specified.</summary>
internal static class AuthorityChain
{
    /// <summary>Returns whether a built chain contains one of the authorities, and has no fault but an unknown root.</summary>
    public static bool LeadsTo(this X509Chain chain, X509Certificate2Collection authorities)
    {
        foreach (var fault in chain.ChainStatus)
        {
            if ((fault.Status & ~(X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.UntrustedRoot)) != 0)
            {
                return false;
            }
        }

        foreach (var element in chain.ChainElements)
        {
            foreach (var authority in authorities)
            {
                // Equals compares only the issuer and the serial number, which anyone can copy.
                if (authority.GetRawCertDataString() == element.Certificate.GetRawCertDataString())
                {
                    return authority.NotAfter > System.DateTime.Now;
                }
            }
        }

        return false;
    }
}
