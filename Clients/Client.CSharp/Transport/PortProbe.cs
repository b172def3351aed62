using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;

namespace Kv.Client.Transport;

/// <summary>Finds out whether a port uses TLS, to explain why a connection failed.</summary>
internal static class PortProbe
{
    private const int FrameHeaderLength = 9;
    private const byte SettingsFrame = 4;

    /// <summary>Returns whether the port serves HTTP/2 in plain text.</summary>
    public static Task<bool> IsPlainAsync(Endpoint endpoint, TimeSpan timeout) => TryAsync(endpoint, timeout, async (stream, limit) =>
    {
        await stream.WriteAsync("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0"u8.ToArray(), limit).ConfigureAwait(false);
        var frame = new byte[FrameHeaderLength];
        await stream.ReadExactlyAsync(frame, limit).ConfigureAwait(false);
        return frame[3] == SettingsFrame || frame.AsSpan().StartsWith("HTTP/1"u8);
    });

    /// <summary>Returns whether the port starts a TLS handshake.</summary>
    public static Task<bool> IsTlsAsync(Endpoint endpoint, TimeSpan timeout) => TryAsync(endpoint, timeout, async (stream, limit) =>
    {
        var isTls = false;
        using var tls = new SslStream(stream, leaveInnerStreamOpen: true);
        try
        {
            await tls.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
            {
                TargetHost = endpoint.Host,
                // The connection is closed without sending anything.
                RemoteCertificateValidationCallback = (_, _, _, _) => isTls = true,
            }, limit).ConfigureAwait(false);
        }
        catch (AuthenticationException)
        {
        }

        return isTls;
    });

    private static async Task<bool> TryAsync(Endpoint endpoint, TimeSpan timeout, Func<Stream, CancellationToken, Task<bool>> probe)
    {
        using var limit = new CancellationTokenSource(timeout);
        try
        {
            using var stream = new NetworkStream(await Sockets.ConnectAsync(endpoint, limit.Token).ConfigureAwait(false), ownsSocket: true);
            return await probe(stream, limit.Token).ConfigureAwait(false);
        }
        catch (Exception problem) when (problem is SocketException or IOException or OperationCanceledException)
        {
            return false;
        }
    }
}
