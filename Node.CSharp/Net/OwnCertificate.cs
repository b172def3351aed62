using System.Security.Cryptography.X509Certificates;

namespace Kv.Node.Net;

/// <summary>A certificate with its private key, as it was read from files or a store.</summary>
/// <param name="Issuers">Candidates for its chain, in addition to the authorities that .NET knows.</param>
internal sealed record OwnCertificate(X509Certificate2 Certificate, X509Certificate2Collection Issuers);
