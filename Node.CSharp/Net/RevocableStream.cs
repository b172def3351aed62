using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;

namespace Kv.Node.Net;

/// <summary>An outgoing connection that ends when its server is no longer trusted. That server would not close it.</summary>
internal sealed class RevocableStream(Socket socket) : NetworkStream(socket, ownsSocket: true)
{
    private IDisposable? _registration;

    public void Register(TlsConnections connections, X509Certificate2 server) => _registration = connections.Add(server, ShutDown);

    protected override void Dispose(bool disposing)
    {
        _registration?.Dispose();
        base.Dispose(disposing);
    }

    /// <summary>Unlike disposing, this looks like a network failure to the stream's user.</summary>
    private void ShutDown()
    {
        try
        {
            Socket.Shutdown(SocketShutdown.Both);
        }
        catch (Exception problem) when (problem is SocketException or ObjectDisposedException)
        {
            // Already closed.
        }
    }
}
