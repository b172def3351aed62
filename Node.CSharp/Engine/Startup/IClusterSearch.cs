using Kv.Core.Apply;
using Kv.Node.Options;
using Kv.Node.Storage.Log;

namespace Kv.Node.Engine.Startup;

/// <summary>Finds the cluster of a member whose engine is not running yet.</summary>
internal interface IClusterSearch
{
    /// <summary>Returns the options with the discovered initial cluster, or unchanged if discovery is not configured.</summary>
    /// <exception cref="OptionsException">Discovery failed, or this member is not part of the cluster.</exception>
    Task<NodeOptions> DiscoverAsync(NodeOptions node, ILogger logger, CancellationToken token);

    /// <summary>Requests the member list from members of a running cluster, in parallel.</summary>
    /// <param name="timeLimit">Maximum time to accept a connection. Connected members get more time to respond.</param>
    /// <param name="failed">Called with each URL that failed and the reason.</param>
    /// <returns>The responses in the order of the URLs.</returns>
    Task<IReadOnlyList<RemoteCluster>> FindClustersAsync(
        IEnumerable<Uri> urls, TimeSpan timeLimit, Action<Uri, string> failed, CancellationToken token);

    /// <summary>Returns the ids of those members that are running, and accept this one as a member with the same history.</summary>
    Task<ulong[]> FindRunningAsync(WalIdentity self, Roster roster, IEnumerable<Member> members, CancellationToken token) =>
        Task.FromResult<ulong[]>([]);
}

/// <summary>A running cluster, as reported by one of its members.</summary>
/// <param name="Url">The URL of the member that responded.</param>
internal sealed record RemoteCluster(Uri Url, ulong ClusterId, IReadOnlyList<Member> Members)
{
    /// <summary>The release of the cluster's etcd members; empty if it has none.</summary>
    public string EtcdRelease { get; init; } = "";

    /// <summary>True if the member that responded is an etcd member.</summary>
    public bool IsOfEtcd { get; init; }
}
