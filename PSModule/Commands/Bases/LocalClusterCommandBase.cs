using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets that act on local clusters, selected by name or folder, or by nodes from the
/// pipeline.</summary>
public abstract class LocalClusterCommandBase : KvCommandBase
{
    internal const string ByName = "Name";
    internal const string ByPath = "Path";
    internal const string ByNode = "InputObject";

    private readonly HashSet<string> _folders = new(StringComparer.Ordinal);

    /// <summary>The names of the clusters, with wildcards.</summary>
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = ByName, ValueFromPipeline = true)]
    [SupportsWildcards]
    [AllowNull, AllowEmptyString, AllowEmptyCollection]
    [NotEmpty]
    [NameTransformation]
    public string[] Name { get; set; } = [];

    /// <summary>The folders of the clusters.</summary>
    [Parameter(Mandatory = true, ParameterSetName = ByPath, ValueFromPipelineByPropertyName = true)]
    [Alias("ClusterPath")]
    [AllowNull, AllowEmptyString, AllowEmptyCollection]
    [NotEmpty]
    public string[] Path { get; set; } = [];

    /// <summary>Nodes of the clusters, from New-KvCluster or Get-KvNode. Each cluster is processed once.</summary>
    [Parameter(Mandatory = true, ParameterSetName = ByNode, ValueFromPipeline = true)]
    [AllowNull, AllowEmptyCollection]
    [NotEmpty]
    public KvNode[] InputObject { get; set; } = [];

    private object Target => ParameterSetName switch
    {
        ByPath => Path,
        ByNode => InputObject,
        _ => Name,
    };

    private protected override void ProcessItem() => Try(Target, () =>
    {
        foreach (var cluster in Selected().Where(c => _folders.Add(c.Folder)))
        {
            Act(cluster);
        }
    });

    private protected abstract void Act(LocalCluster cluster);

    private IEnumerable<LocalCluster> Selected() => ParameterSetName switch
    {
        ByPath => ClusterStore.Clusters(Session, [.. Path.Select(FullPath)]),

        // A piped node may belong to a cluster that was just removed because of the previous node.
        ByNode => InputObject.Select(static n => n.ClusterPath).Where(f => !_folders.Contains(f)).Distinct().Select(LocalCluster.Open),
        _ => Name.SelectMany(Named),
    };

    private List<LocalCluster> Named(string name)
    {
        var clusters = ClusterStore.Clusters(Session, null, failure => ReportGap(failure, null));
        return NamePatterns.Find(clusters, static c => c.Name, name, ReportMissing);

        void ReportMissing() => Report(
            new KvNotFoundException(KvErrorId.NodeNotFound, $"There is no local cluster '{name}'."), name);
    }
}
