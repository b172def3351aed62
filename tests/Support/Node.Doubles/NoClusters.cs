using Kv.Node.Engine.Startup;
using Kv.Node.Options;
using Microsoft.Extensions.Logging;

namespace Kv.Node.Doubles;

/// <summary>A cluster search that finds nothing.</summary>
internal sealed class NoClusters : IClusterSearch
{
    public Task<NodeOptions> DiscoverAsync(NodeOptions node, ILogger logger, CancellationToken token) => Task.FromResult(node);

    public Task<IReadOnlyList<RemoteCluster>> FindClustersAsync(
        IEnumerable<Uri> urls, TimeSpan timeLimit, Action<Uri, string> failed, CancellationToken token) =>
        Task.FromResult<IReadOnlyList<RemoteCluster>>([]);
}
