using Kv.Node.Net;
using Kv.Node.Options;
using Xunit;

namespace Kv.Node.Tests.Net;

public sealed class SystemAuthorityTests
{
    [Fact]
    public void Only_a_node_that_connects_to_nothing_else_does_without_them()
    {
        var key = new TlsOptions { ClusterKeyFile = "kv.key" };
        var closed = new NodeOptions { ClientTls = key, PeerTls = key, Backup = new() { To = "/mnt/kv" } };
        NodeOptions[] open =
        [
            closed with { ClientTls = new() },
            closed with { PeerTls = new() },
            closed with { IdentityFile = "identities.yaml" },
            closed with { EnableDistributedTracing = true },
            closed with { Discovery = new() { Url = "https://registry.example" } },
            closed with { Backup = new() { To = "s3://bucket/kv" } },
        ];

        Assert.True(NodeTls.TrustsOnlyClusterKey(closed, hasData: false));
        Assert.All(open, options => Assert.False(NodeTls.TrustsOnlyClusterKey(options, hasData: true)));
    }
}
