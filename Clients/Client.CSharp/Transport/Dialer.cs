using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Kv.Common.Net;

namespace Kv.Client.Transport;

/// <summary>Opens connections to an endpoint, including TLS, and explains failures.</summary>
internal sealed class Dialer(ClientSettings settings, Endpoint endpoint)
{
    /// <exception cref="DialException">The endpoint did not accept a connection.</exception>
    public async Task<Stream> DialAsync(MemberSockets sockets, CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(settings.DialTimeout);
        Stream? stream = null;
        string? certificate = null;
        try
        {
            stream = sockets.Add(await Sockets.ConnectAsync(endpoint, limit.Token).ConfigureAwait(false));
            if (endpoint.IsTls)
            {
                var tls = new SslStream(stream);
                stream = tls;
                await tls.AuthenticateAsClientAsync(Tls(problem => certificate = problem), limit.Token).ConfigureAwait(false);
            }

            return stream;
        }
        catch (Exception problem) when (
            problem is SocketException or IOException or AuthenticationException or OperationCanceledException or FormatException or ArgumentException)
        {
            stream?.Dispose();
            var reason = certificate ?? problem switch
            {
                OperationCanceledException => stream is null ? "no response" : "accepted the connection, but did not complete the TLS handshake",
                SocketException refusal => Describe(refusal),
                ProxyException => $"{(problem.InnerException is SocketException refusal ? Describe(refusal) : "no response")}; {problem.Message}",
                FormatException or ArgumentException => problem.Message,
                _ => await PortProbe.IsPlainAsync(endpoint, settings.DialTimeout).ConfigureAwait(false)
                    ? "does not use TLS; use http:// for this endpoint, and no certificate files"
                    : $"TLS handshake failed: {(problem.InnerException ?? problem).Message}",
            };
            throw new DialException($"{endpoint.Text}: {reason}");
        }
    }

    /// <param name="onProblem">Called with the reason if the server's certificate is refused.</param>
    public SslClientAuthenticationOptions Tls(Action<string>? onProblem = null)
    {
        var options = ClientTls.Read(settings, (certificate, chain, errors) => onProblem?.Invoke(Describe(certificate, chain, errors)));
        options.TargetHost = settings.ServerName.Length > 0 ? settings.ServerName : endpoint.Host;
        options.ApplicationProtocols = [SslApplicationProtocol.Http2];
        return options;
    }

    private static string Describe(SocketException problem) => problem.SocketErrorCode switch
    {
        SocketError.ConnectionRefused => "connection refused; no server listens on this port",
        SocketError.HostNotFound or SocketError.NoData or SocketError.TryAgain => "unknown host name",
        _ => problem.Message,
    };

    /// <summary>Explains why a certificate was refused.</summary>
    private string Describe(X509Certificate2? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        if (certificate is null)
        {
            return "the server has no certificate";
        }

        if (certificate.NotAfter < DateTime.Now)
        {
            return $"the certificate expired on {certificate.NotAfter.ToUniversalTime():u}";
        }

        if (errors.HasFlag(SslPolicyErrors.RemoteCertificateChainErrors))
        {
            var reason = chain?.ChainStatus.FirstOrDefault().StatusInformation.Trim();
            return chain?.FindFault() is { } fault
                ? $"the certificate is not trusted: it was issued by {certificate.Issuer}, but is invalid ({fault})"
                : $"the certificate is not trusted: it was issued by {certificate.Issuer}; specify that authority with {settings.Names.Authority} ({reason})";
        }

        var names = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(names => names.EnumerateDnsNames().Concat(names.EnumerateIPAddresses().Select(address => address.ToString())));
        return $"the certificate is for {string.Join(", ", names.DefaultIfEmpty(certificate.Subject))}, not for {endpoint.Host}";
    }
}

/// <summary>The request was not sent, because it had no usable connection.</summary>
internal sealed class DialException(string message) : IOException(message);
