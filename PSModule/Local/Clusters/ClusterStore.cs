// The default location of local clusters, and the search for clusters: in the specified folders, or in those of this session and
// the default location.

using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Management.Automation;
using Kv.Common.Options;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Local;

internal static class ClusterStore
{
    /// <summary>Returns KV_CLUSTER_HOME, or a folder in the user's local application data.</summary>
    /// <exception cref="KvNodeException">Neither is available.</exception>
    public static string Home() => ClusterProfile.Home ?? throw new KvNodeException(
        KvErrorId.ClusterFileFailed,
        ErrorCategory.ObjectNotFound,
        "Local clusters have no default folder because this user has no home directory.")
    {
        EndsCommand = true,
        RecommendedAction = $"Specify -Path, or set {ClusterProfile.HomeVariable}.",
    };

    /// <summary>Returns the first unused name: local, local2, local3...</summary>
    public static string NewName()
    {
        var home = Home();
        var name = "local";
        for (var i = 2; Directory.Exists(Path.Combine(home, name)); i++)
        {
            name = FormattableString.Invariant($"local{i}");
        }

        return name;
    }

    /// <summary>Returns the clusters in these folders or, if there are none, all known clusters.</summary>
    /// <param name="session">Contains the folders used in this session.</param>
    /// <param name="folders">The specified folders.</param>
    /// <param name="report">Called for a cluster with a damaged file that was not specified; the search continues.</param>
    /// <exception cref="KvNodeException">A specified folder has no cluster, or its file is damaged.</exception>
    public static IEnumerable<LocalCluster> Clusters(
        KvSession session, IReadOnlyCollection<string>? folders, Action<KvException>? report = null)
    {
        if (folders is { Count: > 0 })
        {
            return folders.Select(static folder => LocalCluster.Exists(folder)
                ? LocalCluster.Open(folder)
                : throw new KvNotFoundException(KvErrorId.NodeNotFound, $"There is no cluster in '{folder}'."));
        }

        var home = Home();
        IEnumerable<string> kept = Directory.Exists(home) ? Directory.GetDirectories(home) : [];
        return session.ClusterFolders.ToArray().Concat(kept.OrderBy(static f => f, StringComparer.Ordinal))
            .Distinct(StringComparer.Ordinal).Where(LocalCluster.Exists).Select(TryOpen).OfType<LocalCluster>();

        LocalCluster? TryOpen(string folder)
        {
            try
            {
                return LocalCluster.Open(folder);
            }
            catch (KvException failure)
            {
                report?.Invoke(failure);
                return null;
            }
        }
    }

    /// <summary>Returns the node in its current state.</summary>
    /// <exception cref="KvException">The node or its cluster has been deleted.</exception>
    public static KvNode Refresh(KvNode node) => LocalCluster.Open(node.ClusterPath).Nodes().FirstOrDefault(n => n.Equals(node))
        ?? throw new KvNotFoundException(KvErrorId.NodeNotFound, $"There is no local node '{node.Name}'.");
}
