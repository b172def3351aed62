using System.Net.Sockets;
using System.Reflection;

namespace Kv.PowerShell.Client;

/// <summary>Passes the socket that has shown an endpoint to be reachable on to the HTTP handler, which would
/// otherwise open a second one.</summary>
internal sealed class SpareSockets(Uri endpoint)
{
    private readonly List<TcpClient> _spare = [];

    public Uri Endpoint => endpoint;

    /// <summary>Makes a SocketsHttpHandler get its sockets here. .NET Standard 2.0 lacks the types of that
    /// callback.</summary>
    public void Supply(HttpMessageHandler handler)
    {
        var callback = handler.GetType().GetProperty("ConnectCallback");
        var types = callback.PropertyType.GetGenericArguments();
        var method = typeof(SpareSockets)
            .GetMethod(nameof(Connect), BindingFlags.Instance | BindingFlags.NonPublic)
            .MakeGenericMethod(types[0], types[2]);
        callback.SetValue(handler, method.CreateDelegate(callback.PropertyType, this));
    }

    /// <summary>Opens a socket that the handler can take until the result is disposed.</summary>
    /// <exception cref="SocketException">No connection was accepted within the limit.</exception>
    public async Task<IDisposable> OfferAsync(IRuntime runtime, TimeSpan limit, CancellationToken stop)
    {
        var socket = await TransportError.ConnectAsync(endpoint, runtime, limit, stop).ConfigureAwait(false);
        lock (_spare)
        {
            _spare.Add(socket);
        }

        return new Offer(_spare, socket);
    }

    private TValueTask Connect<TContext, TValueTask>(TContext _, CancellationToken stop) =>
        (TValueTask)Activator.CreateInstance(typeof(TValueTask), Take() ?? OpenAsync(stop));

    private Task<Stream>? Take()
    {
        lock (_spare)
        {
            if (_spare.Count == 0)
            {
                return null;
            }

            var socket = _spare[0];
            _spare.RemoveAt(0);
            return Task.FromResult<Stream>(StreamOf(socket));
        }
    }

    private async Task<Stream> OpenAsync(CancellationToken stop) => StreamOf(
        await TransportError.ConnectAsync(endpoint, new SystemRuntime(), Durations.Forever, stop)
            .ConfigureAwait(false));

    private static NetworkStream StreamOf(TcpClient socket)
    {
        socket.NoDelay = true;
        return socket.GetStream();
    }

    /// <summary>Closes its socket unless the handler has taken it. A later request must not get that socket,
    /// because the server may have closed it by then.</summary>
    private sealed class Offer(List<TcpClient> spare, TcpClient socket) : IDisposable
    {
        public void Dispose()
        {
            lock (spare)
            {
                if (spare.Remove(socket))
                {
                    socket.Dispose();
                }
            }
        }
    }
}
