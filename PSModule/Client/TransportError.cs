// Converts exceptions of the HTTP stack to messages for the user, and determines whether the request may have reached the
// server, which decides whether a write can be tried elsewhere.

using System;
using System.IO;
using System.Management.Automation;
using System.Net.Http;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Threading;
using System.Threading.Tasks;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Client;

internal static class TransportError
{
    /// <summary>Returns the exception for a request that failed after this time.</summary>
    public static async Task<KvException> ExplainAsync(
        Exception exception, KvEndpoint endpoint, KvClientOptions options, TimeSpan elapsed, CancellationToken stop)
    {
        if (!endpoint.HasAnswered && options.Proxy is null && IsLost(Innermost(exception)))
        {
            using var limit = new KvDeadline(options.ConnectTimeout, stop).Slice(1);
            if (endpoint.Uri.Scheme == "https" && await AsksForCertificateAsync(endpoint.Uri, options.SslProtocols, limit.Token).ConfigureAwait(false))
            {
                return CertificateWanted(exception, endpoint, options.ClientIdentity?.Certificate);
            }

            if (await AnswersOtherSchemeAsync(endpoint.Uri, limit.Token).ConfigureAwait(false))
            {
                return WrongScheme(endpoint, exception);
            }

            stop.ThrowIfCancellationRequested();
        }

        var problem = exception is SlowResponseException ? "did not finish sending a large response" : "did not respond";
        return exception is OperationCanceledException
            ? new KvTimeoutException(FormattableString.Invariant($"{endpoint.Text} {problem} within {elapsed.TotalSeconds:0.#} s"))
            {
                Code = KvStatusCode.DeadlineExceeded,
                IsSlow = exception is SlowResponseException,
                Endpoint = endpoint.Text,
            }
            : ToException(exception, endpoint);
    }

    public static bool Is(Exception exception) =>
        exception is HttpRequestException or IOException or SocketException or ObjectDisposedException;

    public static KvConnectionException ToException(Exception exception, KvEndpoint endpoint)
    {
        var cause = Innermost(exception);
        return Unavailable(exception, endpoint, Describe(cause), (cause as CertificateRefusedException)?.RecommendedAction);
    }

    /// <summary>The error for http on a TLS port, or https on a port without TLS.</summary>
    public static KvConnectionException WrongScheme(KvEndpoint endpoint, Exception? exception) => new(
        KvErrorId.EndpointUnavailable,
        ErrorCategory.ConnectionError,
        $"{endpoint.Text}: the server {(endpoint.Uri.Scheme == "https" ? "does not use TLS" : "requires TLS")}",
        exception)
    {
        Code = KvStatusCode.Unavailable,
        Endpoint = endpoint.Text,
        NotSent = true,
        RecommendedAction = $"Connect to {OtherScheme(endpoint.Uri).GetLeftPart(UriPartial.Authority)}.",
    };

    /// <summary>The error for a proxy with TLS before PowerShell 7.4, or with SOCKS in Windows
    /// PowerShell.</summary>
    public static KvConnectionException UnsupportedProxy(
        NotSupportedException exception, KvEndpoint endpoint, Uri proxy) => Unavailable(
        exception,
        endpoint,
        $"this version of PowerShell cannot use a proxy with the scheme '{proxy.Scheme}'",
        "Pass an http:// URL to -Proxy.");

    private static KvConnectionException Unavailable(Exception exception, KvEndpoint endpoint, string reason, string? action) => new(
        KvErrorId.EndpointUnavailable, ErrorCategory.ConnectionError, $"{endpoint.Text}: {reason}", exception)
    {
        Code = KvStatusCode.Unavailable,
        Endpoint = endpoint.Text,
        // If the client was disposed before the request, this exception is the outermost one. Otherwise it is wrapped in another.
        NotSent = exception is ObjectDisposedException or NotSupportedException
            || IsNotSent(Innermost(exception)),
        RecommendedAction = action,
    };

    private static KvConnectionException CertificateWanted(Exception exception, KvEndpoint endpoint, X509Certificate2? sent) => Unavailable(
        exception,
        endpoint,
        sent switch
        {
            null => "the server requires a client certificate",
            { HasPrivateKey: false } => $"the client certificate ({sent.Subject}) has no private key",
            _ when sent.NotAfter < DateTime.Now => $"the client certificate ({sent.Subject}) has expired",
            _ => $"the server closed the connection, probably because it rejects the client certificate ({sent.Subject}); see its log",
        },
        "Specify a certificate that the server trusts with -CertificateFile and -KeyFile, or with -CertificateThumbprint.");

    /// <summary>True if the server asks for a client certificate. With TLS 1.3, it rejects a client only after the client has
    /// completed the handshake, which looks like a lost connection.</summary>
    private static async Task<bool> AsksForCertificateAsync(Uri uri, SslProtocols protocols, CancellationToken limit)
    {
        var selections = 0;
        using var client = KvHttp.NewTcpClient();
        using var closing = limit.Register(client.Dispose);
        try
        {
            await client.ConnectAsync(uri.DnsSafeHost, uri.Port).ConfigureAwait(false);
            using var tls = new SslStream(client.GetStream(), false, null, (_, _, _, _, _) =>
            {
                selections++;
                return null;
            });
            var versions = FrameworkHandler.TlsVersions(protocols);
            await tls.AuthenticateAsClientAsync(uri.DnsSafeHost, null, versions, false).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is AuthenticationException or InvalidOperationException || Is(exception))
        {
            // The handshake need not succeed.
        }

        // SslStream selects a certificate before the handshake, and again if the server asks for one.
        return selections > 1;
    }

    private static Uri OtherScheme(Uri uri) => new UriBuilder(uri) { Scheme = uri.Scheme == "https" ? "http" : "https" }.Uri;

    /// <summary>True if a server responds to https instead of http at this address, or vice versa. Without this check, a wrong
    /// scheme looks like a lost connection.</summary>
    private static async Task<bool> AnswersOtherSchemeAsync(Uri uri, CancellationToken limit)
    {
        var hasCertificate = false;
        using var handler = new HttpClientHandler
        {
            AllowAutoRedirect = false,
            UseProxy = false,
            SslProtocols = FrameworkHandler.TlsVersions(SslProtocols.None),
            // The probe sends nothing secret, and a server that requests a client certificate has already sent its own.
            ServerCertificateCustomValidationCallback = (_, _, _, _) => hasCertificate = true,
        };
        using var client = new HttpClient(handler);
        try
        {
            using var response = await client.GetAsync(new Uri(OtherScheme(uri), "/version"), limit).ConfigureAwait(false);
            return true;
        }
        catch (Exception exception) when (exception is OperationCanceledException || Is(exception))
        {
            return hasCertificate;
        }
    }

    /// <summary>True if an established connection ended without a response.</summary>
    private static bool IsLost(Exception cause) => cause switch
    {
        CertificateRefusedException or OperationCanceledException or ObjectDisposedException => false,
        SocketException socket => socket.SocketErrorCode is SocketError.ConnectionReset or SocketError.Shutdown or SocketError.ConnectionAborted,
        _ => true,
    };

    private static Exception Innermost(Exception exception)
    {
        var current = exception;
        while (current.InnerException is { } inner && (current is not AuthenticationException || inner is CertificateRefusedException))
        {
            current = inner;
        }

        return current;
    }

    private static string Describe(Exception cause) => cause switch
    {
        SocketException { SocketErrorCode: SocketError.ConnectionRefused } => "connection refused",
        SocketException { SocketErrorCode: SocketError.TimedOut } => "the connection attempt timed out",
        SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.TryAgain } => "unknown host",
        SocketException { SocketErrorCode: SocketError.ConnectionReset } => "connection lost",
        ObjectDisposedException => "the connection was closed",
        _ => cause.Message.TrimEnd('.'),
    };

    private static bool IsNotSent(Exception cause) => cause is AuthenticationException or SocketException
    {
        SocketErrorCode: SocketError.ConnectionRefused or SocketError.TimedOut or SocketError.HostNotFound
            or SocketError.TryAgain or SocketError.HostUnreachable or SocketError.NetworkUnreachable
            or SocketError.HostDown or SocketError.NetworkDown or SocketError.AddressNotAvailable,
    };
}

/// <summary>The time ran out while a large response was arriving.</summary>
internal sealed class SlowResponseException : OperationCanceledException;
