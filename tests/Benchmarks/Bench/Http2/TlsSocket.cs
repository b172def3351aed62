using System.Net;
using System.Net.Security;
using System.Net.Sockets;

namespace Bench.Http2;

/// <summary>The address of a server with TLS, and the login for it.</summary>
internal sealed class SecureEndPoint(int port) : IPEndPoint(IPAddress.Loopback, port)
{
    public string? Token { get; set; }

    public SslStreamCertificateContext? Certificate { get; init; }
}

/// <summary>TLS for a socket of the <see cref="Poller"/>, without further threads. A read that finds no data continues in the next
/// call of <see cref="Receive"/>.</summary>
internal sealed class TlsSocket : IDisposable
{
    private readonly PolledStream _polled;
    private readonly SslStream _tls;
    private Task<int>? _reading;

    /// <summary>Makes a full handshake, like etcd's clients. The socket must still be blocking.</summary>
    public TlsSocket(Socket socket, SecureEndPoint server)
    {
        _tls = new SslStream(_polled = new PolledStream(socket));
        _tls.AuthenticateAsClient(new SslClientAuthenticationOptions
        {
            TargetHost = "localhost",
            ApplicationProtocols = [SslApplicationProtocol.Http2],
            AllowTlsResume = false,
            ClientCertificateContext = server.Certificate,
            RemoteCertificateValidationCallback = static (_, certificate, _, _) => certificate is not null,
        });
    }

    public void Send(ReadOnlySpan<byte> bytes) => _tls.Write(bytes);

    /// <param name="room">Must be the same until a call returns data.</param>
    public int Receive(Memory<byte> room, out SocketError error)
    {
        _polled.Retry();
        var reading = _reading ?? _tls.ReadAsync(room).AsTask();
        (_reading, error) = reading.IsCompleted ? (null, SocketError.Success) : (reading, SocketError.WouldBlock);
        return reading.IsCompleted ? reading.GetAwaiter().GetResult() : 0;
    }

    public void Dispose()
    {
        _tls.Dispose();
        _polled.Dispose();
    }

    private sealed class PolledStream(Socket socket) : NetworkStream(socket)
    {
        private TaskCompletionSource? _waiting;

        public void Retry() => _waiting?.TrySetResult();

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            while (!buffer.IsEmpty)
            {
                var count = Socket.Receive(buffer.Span, SocketFlags.None, out var error);
                if (error != SocketError.WouldBlock)
                {
                    return count;
                }

                await (_waiting = new()).Task;
            }

            return 0;
        }

        public override void Write(ReadOnlySpan<byte> buffer)
        {
            while (!buffer.IsEmpty)
            {
                buffer = buffer[Socket.Send(buffer, SocketFlags.None, out var error)..];
                if (error != SocketError.Success && !(error == SocketError.WouldBlock && Socket.Poll(TimeSpan.FromMinutes(1), SelectMode.SelectWrite)))
                {
                    throw new SocketException((int)error);
                }
            }
        }
    }
}
