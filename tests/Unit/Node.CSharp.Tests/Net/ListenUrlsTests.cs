using System.Net;
using Kv.Node.Net;
using Kv.Node.Options;
using Xunit;

namespace Kv.Node.Tests.Net;

/// <summary>Tests which addresses belong to a listen URL.</summary>
public sealed class ListenUrlsTests
{
    [Theory]
    [InlineData("http://127.0.0.1:2379", "127.0.0.1:2379")]
    [InlineData("http://0.0.0.0:1", "0.0.0.0:1")]
    [InlineData("http://[::1]:2379", "[::1]:2379")]
    public void An_address_is_taken_as_it_is(string url, string address) =>
        Assert.Equal([IPEndPoint.Parse(address)], ListenUrls.Resolve(new Uri(url)));

    [Fact]
    public void Localhost_is_every_loopback_there_is()
    {
        var addresses = ListenUrls.Resolve(new Uri("http://localhost:2379"));

        Assert.Equal(new IPEndPoint(IPAddress.Loopback, 2379), addresses[0]);
        Assert.All(addresses, address => Assert.True(IPAddress.IsLoopback(((IPEndPoint)address).Address)));
    }

    [Fact]
    public void A_name_is_refused()
    {
        var error = Assert.Throws<ArgumentException>(() => ListenUrls.Resolve(new Uri("http://db.example:2379")));
        Assert.Contains("expected IP in URL for binding (http://db.example:2379)", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("unix:///run/kv.sock", "/run/kv.sock")]
    [InlineData("unixs://localhost:12345", "localhost:12345")]
    [InlineData("UNIX:/run/a b.sock", "/run/a b.sock")]
    [InlineData("unix://localhost:99999.1.sock", "localhost:99999.1.sock")]
    [Trait("Wine", "unsupported")]
    public void A_socket_is_the_path_behind_the_slashes(string url, string path) =>
        Assert.Equal(path, Assert.Single(ListenUrls.Resolve(Assert.Single(UrlList.Parse(url)))).ToString());
}
