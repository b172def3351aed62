using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Kv.Node.Net;

/// <summary>Remembers the certificates that one version of the TLS files has accepted, while their whole chain is valid. Thread-safe.</summary>
internal sealed class AcceptedChains
{
    private const int CountMax = 4096;

    private readonly ConcurrentDictionary<string, (DateTime From, DateTime To)> _valid = new();

    public static string KeyOf(X509Certificate2 certificate, X509Certificate2Collection shown, Oid usage) =>
        usage.Value + Convert.ToBase64String(SHA256.HashData([.. shown.Prepend(certificate).SelectMany(one => SHA256.HashData(one.RawDataMemory.Span))]));

    public bool Contains(string key) => _valid.TryGetValue(key, out var valid) && valid.From <= DateTime.UtcNow && DateTime.UtcNow < valid.To;

    public void Add(string key, X509Chain chain)
    {
        if (_valid.Count >= CountMax)
        {
            _valid.Clear();
        }

        _valid[key] = (DateTime.UtcNow, chain.ChainElements.Min(element => element.Certificate.NotAfter.ToUniversalTime()));
    }
}
