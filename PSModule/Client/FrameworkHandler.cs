// Corrects the HTTP defaults of .NET Framework, on which Windows PowerShell runs. The settings of
// ServicePointManager stay unchanged, because they apply to all other code in the process.

using System;
using System.Net;
using System.Net.Http;
using System.Runtime.InteropServices;
using System.Security.Authentication;
using System.Threading;
using System.Threading.Tasks;

namespace Kv.PowerShell.Client;

/// <summary>Turns off Nagle's algorithm for the address of each request. .NET Framework writes the headers
/// and the body separately, so the body would wait for the server's delayed acknowledgment.</summary>
internal sealed class FrameworkHandler(HttpMessageHandler inner, IWebProxy? proxy) : DelegatingHandler(inner)
{
    /// <summary>.NET Standard 2.0 has no name for this value.</summary>
    private const SslProtocols Tls13 = (SslProtocols)0x3000;

    public static bool IsNeeded { get; } =
        RuntimeInformation.FrameworkDescription.StartsWith(".NET Framework", StringComparison.Ordinal);

    /// <summary>Returns the TLS versions to offer if the user has chosen these, or None.</summary>
    public static SslProtocols TlsVersions(SslProtocols chosen) =>
        IsNeeded && chosen == SslProtocols.None
            ? DefaultTlsVersions((SslProtocols)ServicePointManager.SecurityProtocol)
            : chosen;

    /// <summary>Replaces the default of the process, unless that leaves the choice to Windows. On older
    /// systems, it is SSL 3 and TLS 1.0, which neither kvnode nor etcd accepts.</summary>
    public static SslProtocols DefaultTlsVersions(SslProtocols ofProcess) =>
        ofProcess == SslProtocols.None ? SslProtocols.None : SslProtocols.Tls12 | (ofProcess & Tls13);

    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        // .NET Framework discards an idle service point with its settings, so each request sets this again.
        ServicePointManager.FindServicePoint(request.RequestUri, proxy).UseNagleAlgorithm = false;
        return base.SendAsync(request, cancellationToken);
    }
}
