using System.Net;
using System.Net.Sockets;
using Kv.Node.Net;
using Kv.Node.Options;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Xunit;

namespace Kv.Node.Tests.Net;

public sealed class ListenSocketsTests
{
    [Fact]
    [Trait("Needs", "linux")]
    public async Task The_system_probes_idle_clients()
    {
        await using var services = new ServiceCollection()
            .ConfigureListenSockets(new NodeOptions(), isInternal: false).BuildServiceProvider();
        var transport = services.GetRequiredService<IOptions<SocketTransportOptions>>().Value;
        using var listener = transport.CreateBoundListenSocket(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
        using var client = new TcpClient();
        await client.ConnectAsync((IPEndPoint)listener.LocalEndPoint!);

        using var accepted = await listener.AcceptAsync();

        Assert.Equal(1, accepted.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive));
        Assert.Equal(30, accepted.GetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime));
    }
}
