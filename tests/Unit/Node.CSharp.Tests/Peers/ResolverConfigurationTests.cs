// Tests the configured search domains.
using Kv.Common.Peers.Discovery;
using Xunit;

namespace Kv.Node.Tests.Peers;

public sealed class ResolverConfigurationTests
{
    [Theory]
    [InlineData("_s._tcp.kv", "search a.test b.test.", "_s._tcp.kv _s._tcp.kv.a.test _s._tcp.kv.b.test")]
    [InlineData("_s._tcp.kv.", "search a.test", "_s._tcp.kv.")]
    [InlineData("_s._tcp.kv", "domain old.test\nsearch a.test\noptions timeout:1 ndots:5", "_s._tcp.kv.a.test _s._tcp.kv")]
    [InlineData("_s._tcp.kv", "nameserver 127.0.0.1", "_s._tcp.kv _s._tcp.kv.host.test")]
    public void Names_are_tried_as_resolv_conf_says(string name, string configuration, string expected) =>
        Assert.Equal(expected.Split(' '), ResolverConfiguration.NamesFor(name, configuration.Split('\n'), "me.host.test"));
}
