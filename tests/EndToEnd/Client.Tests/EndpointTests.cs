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

    /// <summary>A client connects only at its first call.</summary>
    [Theory]
    [InlineData("n1.invalid:2379", false)]
    [InlineData("192.0.2.1", false)]
    [InlineData("localhost.invalid", false)]
    [InlineData("127.0.0.1,n1.invalid", false)]
    [InlineData("http://n1.invalid,n2.invalid", false)]
    [InlineData("HTTP://n1.invalid,127.0.0.1", true)]
    [InlineData("https://n1.invalid", true)]
    [InlineData("localhost,127.0.0.2,[::1]:2379", true)]
    public void A_password_goes_to_another_machine_only_with_TLS_or_an_explicit_scheme(
        string endpoints, bool isAllowed)
    {
        new KvClient($"Endpoints={endpoints}").Dispose();

        var problem = Record.Exception(
            () => new KvClient($"Endpoints={endpoints};User=app;Password=secret").Dispose());

        Assert.Equal(isAllowed, problem is null);
        Assert.True(isAllowed || (problem is ArgumentException && problem.Message.Contains("unencrypted")));
    }

    [Fact]
    public void A_password_does_not_follow_a_plain_URL_that_only_a_member_has_named()
    {
        var settings = KvClientOptions.Parse("Endpoints=https://n1.invalid;User=a;Password=b").ToSettings();

        Assert.Throws<FormatException>((settings with { Endpoints = ["http://n2.invalid"] }).ParseEndpoints);
    }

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
