using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Kv.Node.Options;
using Kv.Node.Platform;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace Kv.Node.Net;

/// <summary>Creates the listening sockets, with the option of <c>--socket-reuse-port</c>.</summary>
internal static class ListenSockets
{
    /// <summary>Linux's SOL_SOCKET and SO_REUSEPORT; .NET has no constant for the latter.</summary>
    private const int LinuxSocketLevel = 1;

    private const int LinuxReusePort = 15;

    /// <summary>Applies the options to all listening sockets of an application. Call this after Kestrel was added.</summary>
    /// <param name="isInternal">True if the application serves other members or monitoring instead of clients.</param>
    public static IServiceCollection ConfigureListenSockets(this IServiceCollection services, NodeOptions options, bool isInternal)
    {
        if (OperatingSystem.IsLinux())
        {
            services
                .AddSingleton(_ => DescriptorReserve.Create(isInternal))
                .AddSingleton<IConnectionListenerFactory, EpollTransport>();
        }

        var bufferBytes = TransportMemoryPool.UsualBytes;
        if (!isInternal)
        {
            // The connection of each request that waits for memory keeps this many bytes.
            var readAhead = (int)Math.Clamp(ProcessMemory.AvailableBytes / 65_536, 8 << 10, 256 << 10);
            bufferBytes = Math.Min(bufferBytes, readAhead);
            services.Configure<SocketTransportOptions>(transport => transport.MaxReadBufferSize = readAhead);
        }

        return services
            .AddSingleton<IMemoryPoolFactory<byte>>(_ => new TransportMemoryPool(bufferBytes))
            .Configure<SocketTransportOptions>(transport => transport.CreateBoundListenSocket = address =>
            {
                SocketFile.RemoveStale(address);
                try
                {
                    return WithKeepAlive(Bind(address, options));
                }
                catch (SocketException e) when (e.SocketErrorCode != SocketError.AddressAlreadyInUse)
                {
                    throw new SocketException((int)e.SocketErrorCode, $"cannot listen on {address}: {e.Message}");
                }
            });
    }

    /// <summary>Makes the system close the connections of machines that have vanished, after about three
    /// minutes. HTTP/1.1 has no pings for that. Accepted sockets inherit these options.</summary>
    private static Socket WithKeepAlive(Socket socket)
    {
        if (socket.LocalEndPoint is IPEndPoint)
        {
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 30);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 15);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, 9);
        }

        return socket;
    }

    /// <summary>Creates a socket and binds it to an address. No code is needed for <c>--socket-reuse-address</c>: .NET already
    /// does this on Unix, and Windows does not require it. .NET's own option with this name would allow several processes to
    /// listen on the same port.</summary>
    /// <exception cref="SocketException">The address cannot be used.</exception>
    public static Socket Bind(EndPoint address, NodeOptions options)
    {
        if (address is not IPEndPoint ip || !options.SocketReusePort || !OperatingSystem.IsLinux())
        {
            return SocketTransportOptions.CreateDefaultBoundListenSocket(address);
        }

        var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (ip.Address.Equals(IPAddress.IPv6Any))
            {
                socket.DualMode = true;
            }

            var on = 1;
            socket.SetRawSocketOption(LinuxSocketLevel, LinuxReusePort, MemoryMarshal.AsBytes(new ReadOnlySpan<int>(in on)));
            socket.Bind(address);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
