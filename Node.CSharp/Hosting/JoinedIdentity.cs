using System.Net;
using Kv.Node.Diagnostics;
using Kv.Node.Engine;
using Kv.Node.Engine.Joining;
using Kv.Node.Engine.Requests;
using Kv.Node.Engine.Startup;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage;

namespace Kv.Node.Hosting;

/// <summary>Compares a member that has --join with the cluster's record of it.</summary>
internal static class JoinedIdentity
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(5);

    /// <summary>Keeps the <see cref="StoredHost"/> at the address that the cluster uses. Call this before the engine starts.</summary>
    public static void Store(NodeEngine engine, IDisk disk)
    {
        var (node, options) = (engine.Context, engine.Context.Options);
        if (options.DerivedHost is not { } host)
        {
            return;
        }

        var saved = StoredHost.Read(disk, options.DataDir);
        // Until the log is applied, the state may have an older address.
        if (saved is null)
        {
            Save();
        }

        node.Timers.DiskWork.Every(CheckInterval, () =>
        {
            if (engine.Joins.IsServing)
            {
                Save();
            }
        });

        void Save()
        {
            var own = engine.Store.State.Members.FirstOrDefault(member => member.Id == node.MemberId);
            var known = own?.PeerUrls is [var text] && new Uri(text) is var url && url != options.InitialAdvertisePeerUrls[0] && !url.IsSocket() ? url : host;
            var next = new StoredHost(options.Name, known, Dns.GetHostName());
            if (next == saved)
            {
                return;
            }

            try
            {
                next.Write(disk, options.DataDir);
                saved = next;
                if (known != host)
                {
                    node.Logger.HostDiffers(HostList.Show(known), HostList.Show(host));
                }
            }
            catch (DiskFailureException problem) when (problem.IsShortage)
            {
                // The engine reports a full disk, and the next check tries again.
            }
        }
    }

    /// <summary>Returns a warning if --join lists members of another cluster; otherwise null.</summary>
    public static async Task<string?> FindOtherClusterAsync(
        NodeOptions options, ulong clusterId, IPeerRequests peers, CancellationToken token)
    {
        Uri[] others = [.. options.Join.Except(options.InitialAdvertisePeerUrls)];
        var hosts = await HostReplies.CollectAsync(others, peers, token);
        return hosts.Statuses.Any(host => host?.Member is { } member && member.ClusterId != clusterId)
            ? $"{options.DataDir} belongs to cluster {clusterId:x}, but --join lists another one "
                + $"({hosts.Describe()}): correct the list, or use an empty --data-dir to join that cluster"
            : null;
    }

    /// <summary>Runs in the background, because a member must also start while the hosts are
    /// silent.</summary>
    public static void WarnOfOtherCluster(NodeContext node, IPeerRequests peers) =>
        node.RunInBackground(async () =>
        {
            if (await FindOtherClusterAsync(node.Options, node.ClusterId, peers, node.Stopping)
                is { } warning)
            {
                node.Logger.ConfigurationWarning(warning);
            }
        });

    /// <summary>For a removed member: returns null if it has no successor at its address, so a person has removed it. Otherwise the
    /// cluster counts on this machine, and the result is the error to exit with.</summary>
    public static async Task<string?> FindReplacementAsync(NodeEngine engine, IClusterSearch search, CancellationToken token)
    {
        var (node, options) = (engine.Context, engine.Context.Options);
        var others = engine.Store.State.Members.Where(member => member.Id != node.MemberId).SelectMany(member => PeerAddress.Of(member).Urls);
        var found = await search.FindClustersAsync(others, node.RequestTimeout, static (_, _) => { }, token);
        var members = found.Where(cluster => cluster.ClusterId == node.ClusterId).SelectMany(cluster => cluster.Members).ToList();
        return members.Count == 0
            ? $"member {node.MemberId:x} has been removed, and no member responds to confirm that it was not replaced. If the cluster still "
                + $"needs this machine, move {DataDirectory.Describe(options)} away and start this node"
            : members.Find(member => member.Id != node.MemberId && ClusterIdentity.HasPeerUrls(member, options.InitialAdvertisePeerUrls)) is { } successor
                ? $"member {node.MemberId:x} was replaced by member {successor.Id:x} at the same address, probably by a start from another directory "
                    + $"or before the volume was mounted. The cluster needs this machine: move {DataDirectory.Describe(options)} away and start "
                    + "this node, which then joins again. If the cluster has no quorum, start with the other data directory first"
                : null;
    }
}
