using System.Buffers;
using System.Net;
using System.Net.Sockets;
using Kv.Node.Diagnostics;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Options;

namespace Kv.Node.Net;

/// <summary>Accepts Kestrel's connections on Linux. While file descriptors are scarce, new clients wait in the port's
/// backlog.</summary>
internal sealed class EpollTransport(
    IOptions<SocketTransportOptions> options, IMemoryPoolFactory<byte> memory, DescriptorReserve reserve, ILogger<EpollTransport> logger)
    : IConnectionListenerFactory
{
    /// <summary>Delay between attempts while the system lacks a resource.</summary>
    private static readonly TimeSpan ShortagePause = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(1);

    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        // Start the threads now, so that a failure is reported at the start and not at the first connection.
        _ = Epoll.OfProcess;
        Socket socket;
        try
        {
            socket = options.Value.CreateBoundListenSocket(endpoint);
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            throw new AddressInUseException(e.Message, e);
        }

        socket.Listen(options.Value.Backlog);
        return new(new Listener(socket, options.Value, memory.Create(), reserve, logger));
    }

    private sealed class Listener(
        Socket socket, SocketTransportOptions options, MemoryPool<byte> memory, DescriptorReserve reserve, ILogger logger)
        : IConnectionListener
    {
        private DateTime _nextWarning;

        public EndPoint EndPoint { get; } = socket.LocalEndPoint!;

        /// <returns>Null once the node has stopped listening.</returns>
        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
        {
            while (true)
            {
                try
                {
                    if (!reserve.HasSpace(socket.SafeHandle))
                    {
                        await PauseAsync(reserve.Shortage, cancellationToken);
                    }
                    else if (Open(await socket.AcceptAsync(cancellationToken)) is { } connection)
                    {
                        return connection;
                    }
                }
                catch (Exception e) when (e is ObjectDisposedException or SocketException { SocketErrorCode: SocketError.OperationAborted })
                {
                    return null;
                }
                catch (SocketException e) when (e.SocketErrorCode is SocketError.ConnectionAborted or SocketError.ConnectionReset)
                {
                    // The client has already disconnected.
                }
                catch (SocketException e)
                {
                    // The system has too many open files or not enough memory; .NET has no error code for the latter. Retrying
                    // immediately would only waste processor time.
                    await PauseAsync(
                        e.SocketErrorCode == SocketError.SocketError ? "the system does not have enough memory" : e.Message, cancellationToken);
                }
            }
        }

        public ValueTask UnbindAsync(CancellationToken cancellationToken = default) => DisposeAsync();

        public ValueTask DisposeAsync()
        {
            socket.Dispose();
            return default;
        }

        /// <returns>Null if the client has already disconnected, or the system cannot watch its socket.</returns>
        private EpollConnection? Open(Socket accepted)
        {
            try
            {
                if (EndPoint is IPEndPoint)
                {
                    accepted.NoDelay = options.NoDelay;
                }

                return new EpollConnection(accepted, options, memory);
            }
            catch (Exception e) when (e is SocketException or IOException)
            {
                accepted.Dispose();
                return null;
            }
        }

        private Task PauseAsync(string reason, CancellationToken token)
        {
            var now = DateTime.UtcNow;
            if (now >= _nextWarning)
            {
                _nextWarning = now + WarningInterval;
                logger.ConnectionsWaiting(EndPoint.ToString()!, reason);
            }

            return Task.Delay(ShortagePause, token);
        }
    }
}
