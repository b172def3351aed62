using System.Globalization;
using Kv.Node.Diagnostics;
using Kv.Node.Options;
using Kv.Node.Storage;

namespace Kv.Node.Peers.Discovery;

/// <summary>Discovers the initial cluster of a new member and stores it in the options as if it came from flags.</summary>
internal static class InitialClusterFinder
{
    /// <summary>Returns the options with the initial cluster, or unchanged if discovery is not configured.</summary>
    /// <exception cref="DiscoveryException">Discovery failed.</exception>
    /// <exception cref="OptionsException">A certificate file is invalid, or a URL of this member differs from those
    /// it advertises.</exception>
    public static async Task<NodeOptions> CompleteAsync(NodeOptions options, ILogger logger, CancellationToken token)
    {
        var discovery = options.Discovery;
        if (!discovery.IsConfigured)
        {
            return options;
        }

        if (discovery.Srv.Length > 0)
        {
            var members = await new SrvDiscovery(options).FindAsync(token);
            logger.DiscoveryDone(discovery.Srv, UrlList.ShowCluster(members));
            return options with { InitialCluster = members, InitialClusterGiven = true };
        }

        using IRegistry registry = discovery.Url.Length > 0 ? new V2Registry(discovery) : new V3Registry(discovery);
        var clusterToken = discovery.Url.Length > 0 ? discovery.Url : discovery.Token;
        var self = new InitialMember(options.Name, options.InitialAdvertisePeerUrls);
        var id = ClusterIdentity.MemberIdOf(self.PeerUrls, clusterToken);
        var search = new RegistryDiscovery(registry, discovery.TimeLimit, TimeProvider.System, logger);
        var cluster = await search.FindAsync(id.ToString("x", CultureInfo.InvariantCulture), self, token);
        logger.DiscoveryDone(registry.Name, UrlList.ShowCluster(cluster));
        var own = cluster.FirstOrDefault(member => member.PeerUrls.ToHashSet().SetEquals(self.PeerUrls))
            ?? self;
        if (own.Name != self.Name && options.IsNameGiven)
        {
            throw new DiscoveryException(
                $"an earlier start has registered this member as \"{own.Name}\" in {registry.Name}: use that "
                + $"--name. To keep \"{self.Name}\": {RegistryDiscovery.NewToken}");
        }

        return options with
        {
            Name = own.Name,
            InitialCluster = cluster,
            InitialClusterGiven = true,
            InitialClusterToken = clusterToken,
        };
    }
}

/// <summary>Thrown when the initial cluster cannot be determined and a retry would not help.</summary>
internal sealed class DiscoveryException(string message) : Exception("discovery: " + message.ReplaceLineEndings(" "));
