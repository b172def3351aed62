using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Kv.Node.Net;

namespace Kv.Client.Transport;

/// <summary>Opens connections to an endpoint, including TLS, and explains failures.</summary>
internal sealed class Dialer(ClientSettings settings, Endpoint endpoint)
{
    /// <summary>Reads the certificate files once, to report mistakes before connecting.</summary>
    /// <exception cref="FormatException">A file cannot be read, or has no valid certificate or key.</exception>
    public static void CheckFiles(ClientSettings settings) => Configure(settings, new SslClientAuthenticationOptions());

    /// <summary>Adds the certificates from their files.</summary>
    /// <exception cref="FormatException">A file cannot be read, or has no valid certificate or key.</exception>
    public static void Configure(ClientSettings settings, SslClientAuthenticationOptions options)
    {
        try
        {
            OutboundTls.Configure(options, settings.AuthorityFile, settings.CertificateFile, settings.KeyFile, settings.IsUnchecked);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            var names = settings.IsCommand ? "--cacert, --cert or --key" : "CaFile, CertFile or KeyFile";
            throw new FormatException($"invalid {names}: {problem.Message}", problem);
        }
    }

    /// <exception cref="DialException">The endpoint did not accept a connection.</exception>
    public async Task<Stream> DialAsync(CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(settings.DialTimeout);
        Stream? stream = null;
        string? certificate = null;
        try
        {
            stream = await Sockets.ConnectAsync(endpoint, limit.Token).ConfigureAwait(false);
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
                FormatException or ArgumentException => problem.Message,
                _ => await PortProbe.IsPlainAsync(endpoint, settings.DialTimeout).ConfigureAwait(false)
                    ? "does not use TLS; use http:// for this endpoint, and no certificate files"
                    : $"TLS handshake failed: {(problem.InnerException ?? problem).Message}",
            };
            throw new DialException($"{endpoint.Text}: {reason}");
        }
    }

    private SslClientAuthenticationOptions Tls(Action<string> onProblem)
    {
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = settings.ServerName.Length > 0 ? settings.ServerName : endpoint.Host,
            ApplicationProtocols = [SslApplicationProtocol.Http2],
        };
        Configure(settings, options);
        options.RemoteCertificateValidationCallback ??= (_, certificate, chain, errors) =>
        {
            if (errors != SslPolicyErrors.None)
            {
                onProblem(Describe(certificate as X509Certificate2, chain, errors));
            }

            return errors == SslPolicyErrors.None;
        };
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
            var name = settings.IsCommand ? "--cacert" : "CaFile";
            var reason = chain?.ChainStatus.FirstOrDefault().StatusInformation.Trim();
            return $"the certificate is not trusted: it was issued by {certificate.Issuer}; specify that authority with {name} ({reason})";
        }

        var names = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(names => names.EnumerateDnsNames().Concat(names.EnumerateIPAddresses().Select(address => address.ToString())));
        return $"the certificate is for {string.Join(", ", names.DefaultIfEmpty(certificate.Subject))}, not for {endpoint.Host}";
    }
}

/// <summary>An endpoint did not accept a connection, so no request was sent.</summary>
internal sealed class DialException(string message) : IOException(message);
