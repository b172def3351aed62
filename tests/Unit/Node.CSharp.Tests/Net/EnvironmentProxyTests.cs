using Kv.Common.Net;
using Xunit;

namespace Kv.Node.Tests.Net;

public sealed class EnvironmentProxyTests
{
    [Theory]
    [InlineData("localhost", "", true)]
    [InlineData("127.0.0.2", "", true)]
    [InlineData("kv.corp", "*", true)]
    [InlineData("kv.corp", "other, CORP", true)]
    [InlineData("kv.corp", "*.corp:2379", true)]
    [InlineData("kv.corp", "corp:443,orp,.kv.corp", false)]
    [InlineData("10.1.2.3", "10.0.0.0/8", true)]
    [InlineData("10.1.2.3", "10.1.2.4,2.3", false)]
    [InlineData("172.32.0.1", "172.16.0.0/12,::/0,172.32.0.1/99", false)]
    [InlineData("fd00::1", "[fd00::1]:2379", true)]
    public void No_proxy_follows_the_rules_of_Go(string host, string list, bool isExempt) =>
        Assert.Equal(isExempt, EnvironmentProxy.IsExempt(host, 2379, list));

    [Theory]
    [InlineData("proxy:3128", null)]
    [InlineData(" http://anna:p%40ss@proxy:3128/ ", "p@ss")]
    [InlineData("anna:p@s/s#:1@proxy:3128", "p@s/s#:1")]
    public void The_password_is_not_part_of_the_url(string text, string? password)
    {
        Environment.SetEnvironmentVariable("TEST_PROXY", text);
        var proxy = EnvironmentProxy.Read("TEST_PROXY")!;
        Assert.Equal(("http://proxy:3128/", password), ($"{proxy.Url}", proxy.Login?.Password));
    }

    [Fact]
    [Trait("Needs", "linux")]
    public void The_requested_spelling_of_a_variable_comes_first()
    {
        Environment.SetEnvironmentVariable("both_proxy", "socks5h://lower:1");
        Environment.SetEnvironmentVariable("BOTH_PROXY", "upper:1");
        Assert.Equal("socks5://lower:1/", $"{EnvironmentProxy.Read("both_proxy")!.Url}");
        Assert.Equal("http://upper:1/", $"{EnvironmentProxy.Read("BOTH_PROXY")!.Url}");
    }

    [Theory]
    [InlineData("proxy 'http://anna:p@ss@proxy:3128/' failed", "proxy 'http://***@proxy:3128/' failed")]
    [InlineData("https://a:2379 refuses anna@example.test", "https://a:2379 refuses anna@example.test")]
    public void Messages_have_no_credentials(string message, string shown) =>
        Assert.Equal(shown, UrlText.WithoutCredentials(message));
}
