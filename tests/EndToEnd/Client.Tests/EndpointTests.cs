using Kv.Client.Transport;

namespace Kv.Client.Tests;

public sealed class EndpointTests
{
    [Theory]
    [InlineData("10.0.0.1:2379", false, "http://10.0.0.1:2379/")]
    [InlineData("10.0.0.1:2379", true, "https://10.0.0.1:2379/")]
    [InlineData("http://n1:2379/", true, "http://n1:2379/")]
    [InlineData("https://n1", false, "https://n1:2379/")]
    [InlineData("n1", false, "http://n1:2379/")]
    [InlineData("[::1]:4001", false, "http://[::1]:4001/")]
    [InlineData("::1", false, "http://[::1]:2379/")]
    public void Endpoints_are_read_as_people_write_them(string text, bool hasTls, string url) =>
        Assert.Equal(url, Endpoint.Parse(text, hasTls).Url.ToString());

    [Theory]
    [Trait("Needs", "linux")]
    [InlineData("unix:kv.sock", false, "kv.sock")]
    [InlineData("unixs:/run/kv", true, "/run/kv")]
    [InlineData("unix://localhost:1", false, "localhost:1")]
    public void Sockets_have_a_path(string text, bool isTls, string path) =>
        Assert.Equal(new Endpoint(text, isTls, "localhost", 2379, path), Endpoint.Parse(text, hasTls: false));

    [Theory]
    [Trait("Needs", "linux")]
    [InlineData("unix:")]
    [InlineData("'n1':2379")]
    [InlineData("ftp://n1")]
    [InlineData("n1:port")]
    [InlineData("n1:0")]
    [InlineData("n1:99999")]
    [InlineData("n 1:2379")]
    [InlineData("http://")]
    [InlineData("[10.0.0.1:2379]")]
    public void Others_are_refused_with_the_text(string text) =>
        Assert.Contains(text, Assert.Throws<FormatException>(() => Endpoint.Parse(text, hasTls: false)).Message, StringComparison.Ordinal);
}
