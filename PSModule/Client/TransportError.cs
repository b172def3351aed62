// Converts exceptions of the HTTP stack to messages for the user, and determines whether the request may have reached the
// server, which decides whether a write can be tried elsewhere.

using System;
using System.IO;
using System.Net.Http;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Threading;
using System.Threading.Tasks;
using Kv.PowerShell.Certificates;

namespace Kv.PowerShell.Client;

internal static class TransportError
{
    /// <summary>Makes one connection attempt with its own time limit, which HttpClient on .NET Standard 2.0
    /// does not support. A host that drops packets then costs a few seconds instead of the whole time limit,
    /// and a write is known not to have been sent.</summary>
    /// <exception cref="SocketException">No connection was accepted within the limit.</exception>
    public static async Task<TcpClient> ConnectAsync(
        Uri uri, IRuntime runtime, TimeSpan limit, CancellationToken stop)
    {
        var client = NewTcpClient();
        try
        {
            var connecting = client.ConnectAsync(uri.DnsSafeHost, uri.Port).Observed();
            if (!await runtime.EndsWithinAsync(connecting, limit, stop).ConfigureAwait(false))
            {
                throw new SocketException((int)SocketError.TimedOut);
            }

            await connecting.ConfigureAwait(false);
            return client;
        }
        catch
        {
            client.Dispose();
            throw;
        }
    }

    /// <summary>Returns the error for a request that failed after this time.</summary>
    public static async Task<AttemptException> ExplainAsync(
        Exception exception, KvEndpoint endpoint, KvClientOptions options, bool wasConnected,
        TimeSpan elapsed,
        CancellationToken stop)
    {
        if (exception is NotSupportedException)
        {
            // A proxy with TLS needs PowerShell 7.4, and Windows PowerShell lacks SOCKS.
            var reason =
                $"this version of PowerShell cannot use a proxy with the scheme '{options.Proxy?.Scheme}'";
            return Unavailable(exception, endpoint, reason, "Pass an http:// URL to -Proxy.");
        }

        if (!endpoint.HasResponded && options.Proxy is null && IsLost(Innermost(exception)))
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
            limit.CancelAfter(options.ConnectTimeout);
            if (endpoint.IsTls && await AsksForCertificateAsync(endpoint.Uri, options.SslProtocols, limit.Token)
                .ConfigureAwait(false))
            {
                return CertificateWanted(exception, endpoint, options.ClientIdentity?.Certificate);
            }

            if (await AnswersOtherSchemeAsync(endpoint.Uri, limit.Token).ConfigureAwait(false))
            {
                return WrongScheme(endpoint, exception);
            }

            stop.ThrowIfCancellationRequested();
        }

        if (exception is not OperationCanceledException)
        {
            return ToError(exception, endpoint);
        }

        var problem = exception is SlowResponseException ? "did not finish sending a large response" : "did not respond";
        var message =
            FormattableString.Invariant($"{endpoint.Text} {problem} within {elapsed.TotalSeconds:0.#} s");
        var fault = wasConnected ? AttemptFault.NoResponse : AttemptFault.NotSent;
        return new(fault, RpcCode.DeadlineExceeded, endpoint.Text, message)
        {
            IsSlow = exception is SlowResponseException,
        };
    }

    public static bool Is(Exception exception, KvClientOptions? options = null) =>
        exception is HttpRequestException or IOException or SocketException or ObjectDisposedException
        || (exception is NotSupportedException && options?.Proxy is { Scheme: not "http" });

    public static AttemptException ToError(Exception exception, KvEndpoint endpoint)
    {
        var cause = Innermost(exception);
        return Unavailable(exception, endpoint, Describe(cause), (cause as CertificateRefusedException)?.RecommendedAction);
    }

    /// <summary>The error for http on a TLS port, or https on a port without TLS.</summary>
    public static AttemptException WrongScheme(KvEndpoint endpoint, Exception? exception) => new(
        AttemptFault.NotSent, RpcCode.Unavailable, endpoint.Text,
        $"{endpoint.Text}: the server {(endpoint.IsTls ? "does not use TLS" : "requires TLS")}", exception)
    {
        Advice = $"Connect to {OtherScheme(endpoint.Uri).GetLeftPart(UriPartial.Authority)}.",
    };

    /// <summary>In Windows PowerShell, the default TcpClient supports only IPv4.</summary>
    private static TcpClient NewTcpClient() =>
        Socket.OSSupportsIPv6
            ? new TcpClient(AddressFamily.InterNetworkV6) { Client = { DualMode = true } }
            : new TcpClient();

    private static AttemptException Unavailable(
        Exception exception, KvEndpoint endpoint, string reason, string? advice)
    {
        // If the client was disposed before the request, this exception is the outermost one. Otherwise it is
        // wrapped in another.
        var isNotSent = exception is ObjectDisposedException or NotSupportedException
            || IsNotSent(Innermost(exception));
        var fault = isNotSent ? AttemptFault.NotSent : AttemptFault.NoResponse;
        return new(fault, RpcCode.Unavailable, endpoint.Text, $"{endpoint.Text}: {reason}", exception)
        {
            Advice = advice,
        };
    }

    private static AttemptException CertificateWanted(
        Exception exception, KvEndpoint endpoint, X509Certificate2? sent) => Unavailable(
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
        using var client = NewTcpClient();
        using var closing = limit.Register(client.Dispose);
        try
        {
            await client.ConnectAsync(uri.DnsSafeHost, uri.Port).ConfigureAwait(false);
            // .NET 11 ends the handshake at an untrusted server, before its request for a certificate. This
            // probe sends neither data nor a certificate, so it can accept any server.
            using var tls = new SslStream(client.GetStream(), false, HasCertificate, (_, _, _, _, _) =>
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

        static bool HasCertificate(
            object sender, X509Certificate? server, X509Chain? chain, SslPolicyErrors errors) =>
            server is not null;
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
