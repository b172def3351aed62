using System;
using System.Collections.Generic;
using System.Linq;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Kv.PowerShell.Certificates;

namespace Kv.PowerShell.Remote;

/// <summary>Lists of certificates in DER.</summary>
internal static class Authorities
{
    private const int LineLength = 64;

    /// <summary>Leaves out duplicates.</summary>
    public static byte[] ToPem(IEnumerable<byte[]> certificates)
    {
        var text = new StringBuilder();
        foreach (var body in certificates.Select(one => Convert.ToBase64String(one)).Distinct())
        {
            text.Append("-----BEGIN CERTIFICATE-----\n");
            for (var start = 0; start < body.Length; start += LineLength)
            {
                text.Append(body, start, Math.Min(LineLength, body.Length - start)).Append('\n');
            }

            text.Append("-----END CERTIFICATE-----\n");
        }

        return Encoding.ASCII.GetBytes(text.ToString());
    }

    /// <summary>Returns this computer's root and intermediate authorities. A certificate's file often lacks
    /// the root, and a server may not have the company's.</summary>
    public static IEnumerable<byte[]> OfThisComputer() =>
        from location in new[] { StoreLocation.CurrentUser, StoreLocation.LocalMachine }
        from name in new[] { StoreName.Root, StoreName.CertificateAuthority }
        from X509Certificate2 certificate in CertificateFiles.InStore(name, location)
        select certificate.RawData;
}
