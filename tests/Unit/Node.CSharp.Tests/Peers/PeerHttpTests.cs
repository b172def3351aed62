// Tests the local address of connections to other members.
using System.Net;
using System.Net.Sockets;
using Kv.Node.Options;
using Kv.Node.Peers;
using Xunit;

namespace Kv.Node.Tests.Peers;

public sealed class PeerHttpTests
{
    [Fact]
    [Trait("Needs", "linux")]
    public async Task Connections_come_from_the_address_that_is_asked_for()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var from = IPAddress.Parse("127.0.0.2");
        using var client = PeerHttp.CreateClient(new PeerOptions { MemberId = 0, ClusterId = 0, LocalAddress = from });
        var asked = client.GetAsync(new Uri($"http://{listener.LocalEndpoint}/"));

        using var accepted = await listener.AcceptSocketAsync();
        Assert.Equal(from, ((IPEndPoint)accepted.RemoteEndPoint!).Address);
        await accepted.SendAsync("HTTP/1.1 204 No Content\r\n\r\n"u8.ToArray());
        (await asked).Dispose();
    }

    [Theory]
    [InlineData("true", "http://localhost:1,http://127.0.0.1:1,http://10.0.0.7:1", "10.0.0.7")]
    [InlineData("true", "http://node:1", null)]
    [InlineData("false", "http://10.0.0.7:1", null)]
    public void It_is_the_one_that_the_others_are_told_of_if_the_feature_is_on(string isOn, string urls, string? expected)
    {
        var options = OptionsLoader.Load(
            [$"--feature-gates=SetMemberLocalAddr={isOn}", $"--initial-advertise-peer-urls={urls}"], new Dictionary<string, string>()).Options;
        Assert.Equal(expected, options.PeerLocalAddress?.ToString());
    }
}
