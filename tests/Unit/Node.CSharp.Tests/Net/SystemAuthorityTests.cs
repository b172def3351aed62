using Kv.Node.Net;
using Kv.Node.Options;
using Xunit;

namespace Kv.Node.Tests.Net;

public sealed class SystemAuthorityTests
{
    private static readonly TlsOptions Key = new() { ClusterKeyFile = "kv.key" };
    private static readonly TlsOptions Certificate = new() { CertFile = "node.crt", KeyFile = "node.key" };
    private static readonly TlsOptions Files = Certificate with { TrustedCaFile = "ca.crt" };

    [Fact]
    public void Only_a_node_that_connects_to_nothing_else_does_without_them()
    {
        foreach (var (clients, peers) in new[] { (Key, Key), (Files, Files), (Certificate, Files) })
        {
            NodeOptions closed = new()
            {
                ClientTls = clients,
                PeerTls = peers,
                Backup = new() { To = "/mnt/kv" },
            };
            NodeOptions[] open =
            [
                closed with { ClientTls = new() },
                closed with { ClientTls = Certificate with { ClientCertAuth = true } },
                closed with { PeerTls = new() },
                closed with { PeerTls = Certificate },
                closed with { IdentityFile = "identities.yaml" },
                closed with { EnableDistributedTracing = true },
                closed with { Discovery = new() { Url = "https://registry.example" } },
                closed with { Backup = new() { To = "s3://bucket/kv" } },
                closed with { Backup = closed.Backup with { Earlier = ["/old", "s3://bucket/kv"] } },
            ];

            Assert.True(NodeTls.CanHideSystemAuthorities(closed, hasData: false));
            Assert.All(open, node => Assert.False(NodeTls.CanHideSystemAuthorities(node, hasData: true)));
        }
    }
}
