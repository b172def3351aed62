using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Kv.PowerShell.Client;

namespace Kv.PowerShell.Remote;

/// <summary>The server certificates that one command accepts besides those of the cluster key. It only grows,
/// because a rollback returns to an earlier certificate. Thread-safe.</summary>
internal sealed class CertificateTrust
{
    private readonly ConcurrentDictionary<string, bool> _installed = new();
    private readonly ConcurrentDictionary<string, X509Certificate2> _authorities = new();

    /// <summary>Accepts a machine's certificate even after it has expired, so that it can be
    /// renewed.</summary>
    public void Add(CertificateFacts? certificate)
    {
        if (certificate?.Root is { } root)
        {
            _installed[Convert.ToBase64String(certificate.Chain[0])] = true;
            AddAuthorities([root]);
        }
    }

    /// <summary>The authorities cover members without a session.</summary>
    public void AddAuthorities(IEnumerable<byte[]> authorities)
    {
        foreach (var authority in authorities)
        {
            _authorities.GetOrAdd(Convert.ToBase64String(authority), _ => new(authority));
        }
    }

    public bool Accepts(string host, X509Certificate2 certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        var roots = new X509Certificate2Collection(_authorities.Values.ToArray());
        return roots.Count > 0
            && (errors == SslPolicyErrors.None
                || _installed.ContainsKey(Convert.ToBase64String(certificate.RawData))
                || ServerTrust.Refusal(host, certificate, chain, errors, roots) is null);
    }
}
