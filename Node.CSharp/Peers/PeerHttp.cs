using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Kv.Node.Engine;
using Kv.Node.Net;
using Kv.Node.Options;

namespace Kv.Node.Peers;

/// <summary>Creates HTTP clients and requests for the peer port, without proxies, cookies and redirects, and with sockets that
/// detect dead peers. They use HTTP/1.1, because each stream then has its own connection and needs no flow control.</summary>
internal static class PeerHttp
{
    /// <summary>Completed when a request is connected, before the TLS handshake.</summary>
    public static readonly HttpRequestOptionsKey<TaskCompletionSource> Connected = new("connected");

    private const int TcpKeepAliveSeconds = 5;

    private const int TcpKeepAliveProbes = 3;

    /// <summary>Linux's TCP_USER_TIMEOUT, an option of IPPROTO_TCP.</summary>
    private const int TcpUserTimeout = 18;

    /// <summary>TCP_RXT_CONNDROPTIME, its equivalent on macOS, in seconds.</summary>
    private const int TcpDropTime = 0x80;

    /// <summary>Linux's TCP_NOTSENT_LOWAT, an option of IPPROTO_TCP.</summary>
    private const int TcpUnsentMax = 25;

    private const int UnsentBytesMax = 128 << 10;

    /// <summary>Creates a client with its own connections. Requests end only through their cancellation token.</summary>
    /// <param name="connectionsMax">Maximum connections per peer. Further requests wait for a free one.</param>
    public static HttpClient CreateClient(PeerOptions options, int connectionsMax = int.MaxValue) => new(CreateHandler(options, connectionsMax))
    {
        Timeout = Timeout.InfiniteTimeSpan,
    };

    /// <summary>Creates a request that identifies this member.</summary>
    public static HttpRequestMessage CreateRequest(HttpMethod method, Uri url, string path, PeerOptions options, ulong target)
    {
        var request = new HttpRequestMessage(method, PeerSocket.Address(url, path))
        {
            Version = HttpVersion.Version11,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        PeerHeaders.Write(request, options, target);
        // Without an id, the receiver cannot notice that the address now belongs to another node.
        request.Headers.ConnectionClose = target == 0;
        return request;
    }

    /// <summary>Creates a request that sends messages, and indicates whether the peer is known as started.</summary>
    public static HttpRequestMessage CreateUpload(
        Uri url, string path, PeerOptions options, PeerAddress peer, HttpContent? content)
    {
        var request = CreateRequest(HttpMethod.Post, url, path, options, peer.Id);
        if (peer.IsStarted)
        {
            request.Headers.TryAddWithoutValidation(PeerHeaders.ToStarted, "true");
        }

        request.Content = content;
        request.Headers.ExpectContinue = content is not null;
        return request;
    }

    /// <summary>Describes a failed request on one line.</summary>
    public static string Describe(Exception problem) =>
        (problem is HttpRequestException { InnerException: { } inner } ? inner : problem).Message.ReplaceLineEndings(" ");

    private static SocketsHttpHandler CreateHandler(PeerOptions options, int connectionsMax) => new()
    {
        MaxConnectionsPerServer = connectionsMax,
        UseProxy = false,
        UseCookies = false,
        AllowAutoRedirect = false,
        AutomaticDecompression = DecompressionMethods.None,
        ActivityHeadersPropagator = null,
        ConnectTimeout = options.WriteTimeout,

        // Never send a body without permission. The request's own token always ends the wait first.
        Expect100ContinueTimeout = options.WriteTimeout + options.WriteTimeout,
        ConnectCallback = (context, token) => ConnectAsync(context, options, token),
    };

    private static async ValueTask<Stream> ConnectAsync(
        SocketsHttpConnectionContext context, PeerOptions options, CancellationToken token)
    {
        var path = PeerSocket.PathOf(context.DnsEndPoint.Host);
        var socket = path is null ? await ConnectTcpAsync(context.DnsEndPoint, options, token) : await PeerSocket.ConnectAsync(path, token);
        if (context.InitialRequestMessage.Options.TryGetValue(Connected, out var connected))
        {
            connected.TrySetResult();
        }

        var plain = new RevocableStream(socket);
        return options.Tls is { } tls && context.InitialRequestMessage.RequestUri?.Scheme == Uri.UriSchemeHttps
            ? await SecureAsync(plain, path is null ? context.DnsEndPoint.Host : SocketUrl.HostOf(path), tls, token)
            : plain;
    }

    /// <summary>Tries each address of the host. On Unix, .NET tries only the first if the socket is bound or has raw options.</summary>
    private static async Task<Socket> ConnectTcpAsync(DnsEndPoint peer, PeerOptions options, CancellationToken token)
    {
        var addresses = IPAddress.TryParse(peer.Host, out var literal) ? [literal] : await Dns.GetHostAddressesAsync(peer.Host, token);
        SocketException? failure = null;
        foreach (var address in addresses.Where(address => Socket.OSSupportsIPv6 || address.AddressFamily == AddressFamily.InterNetwork))
        {
            try
            {
                return await ConnectTcpAsync(new IPEndPoint(address, peer.Port), options, token);
            }
            catch (SocketException problem)
            {
                failure ??= problem;
            }
        }

        throw failure ?? new SocketException((int)SocketError.NoData);
    }

    private static async Task<Socket> ConnectTcpAsync(IPEndPoint peer, PeerOptions options, CancellationToken token)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, TcpKeepAliveSeconds);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 1);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, TcpKeepAliveProbes);
            GiveUpUnacknowledged(socket, options.WriteTimeout);
            LimitUnsent(socket);
            if (options.LocalAddress is { } address)
            {
                socket.Bind(new IPEndPoint(address, 0));
            }

            await socket.ConnectAsync(peer, token);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>TCP keep-alive sends no probes while data is unacknowledged, and a stream always has such data when
    /// the network fails. Retransmissions become increasingly rare, so without this limit a stream would remain dead
    /// for minutes after the network recovers. Windows gives up on its own after a few seconds.</summary>
    private static void GiveUpUnacknowledged(Socket socket, TimeSpan limit)
    {
        if (OperatingSystem.IsLinux())
        {
            socket.SetRawSocketOption(
                (int)SocketOptionLevel.Tcp, TcpUserTimeout, BitConverter.GetBytes((int)limit.TotalMilliseconds));
        }
        else if (OperatingSystem.IsMacOS())
        {
            socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, TcpDropTime, BitConverter.GetBytes((int)Math.Ceiling(limit.TotalSeconds)));
        }
    }

    /// <summary>Linux buffers megabytes, and resumes a write only after a third of them has left. On a thin link, that would look
    /// like a write without progress.</summary>
    private static void LimitUnsent(Socket socket)
    {
        try
        {
            if (OperatingSystem.IsLinux())
            {
                socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, TcpUnsentMax, BitConverter.GetBytes(UnsentBytesMax));
            }
        }
        catch (SocketException problem) when (problem.SocketErrorCode == SocketError.ProtocolOption)
        {
            // Some emulations of Linux lack the option, and the connection works without it.
        }
    }

    /// <summary>The HTTP client does not handle TLS, because it would keep using the certificates it was created with.</summary>
    private static async ValueTask<Stream> SecureAsync(RevocableStream plain, string host, TlsSource tls, CancellationToken token)
    {
        var secure = new SslStream(plain);
        string? refusal = null;
        try
        {
            await secure.AuthenticateAsClientAsync(tls.ForClient(host, reason => refusal = reason), token);
            plain.Register(tls.Connections, (X509Certificate2)secure.RemoteCertificate!);
            return secure;
        }
        catch (Exception problem)
        {
            await secure.DisposeAsync();
            if (problem is AuthenticationException)
            {
                throw new IOException($"TLS with {host} failed: {refusal ?? (problem.InnerException ?? problem).Message}", problem);
            }

            throw;
        }
    }
}
