using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets that act on local nodes, selected by name, by cluster folder, or from the
/// pipeline.</summary>
public abstract class NodeSelectionCommandBase : KvCommandBase
{
    internal const string ByName = "Name";
    internal const string ByNode = "InputObject";

    private readonly List<KvNode> _nodes = [];

    /// <summary>The names of the nodes, with wildcards.</summary>
    [Parameter(ParameterSetName = ByName, Mandatory = true, Position = 0, ValueFromPipeline = true)]
    [SupportsWildcards]
    [AllowNull, AllowEmptyString, AllowEmptyCollection]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvNodeCompleter))]
    [NameTransformation]
    public string[]? Name { get; set; }

    /// <summary>The cluster folders to search, instead of all known ones.</summary>
    [Parameter(ParameterSetName = ByName)]
    [NotEmpty]
    public string[]? Path { get; set; }

    /// <summary>Nodes from New-KvCluster or Get-KvNode.</summary>
    [Parameter(ParameterSetName = ByNode, Mandatory = true, ValueFromPipeline = true)]
    [AllowNull, AllowEmptyCollection]
    [NotEmpty]
    public KvNode[]? InputObject { get; set; }

    /// <summary>The selected nodes without duplicates, in their current state.</summary>
    private protected IEnumerable<KvNode> Selected => _nodes.Distinct();

    /// <summary>Only collects the nodes; those of one cluster are handled together at the end.</summary>
    private protected override void ProcessItem() => Try((object?)Name ?? InputObject, () =>
    {
        if (ParameterSetName == ByNode)
        {
            _nodes.AddRange(InputObject!.Select(ClusterStore.Refresh));
            return;
        }

        _nodes.AddRange(Find(this, Path?.Select(FullPath).ToArray(), Name!));
    });

    /// <summary>Finds the nodes that match the names or patterns, and reports names without a match.</summary>
    /// <param name="command">Reports the errors.</param>
    /// <param name="folders">The cluster folders to search, or null for all known ones.</param>
    /// <param name="names">The names or patterns.</param>
    internal static IEnumerable<KvNode> Find(KvCommandBase command, IReadOnlyCollection<string>? folders, string[] names)
    {
        var known = ClusterStore.Clusters(Session, folders, ReportDamaged)
            .SelectMany(static c => c.Nodes()).ToList();
        return names.SelectMany(name => NamePatterns.Find(known, static n => n.Name, name, () => command.Report(
            new KvNotFoundException(KvErrorId.NodeNotFound, $"There is no local node '{name}'."), name)));

        // A damaged cluster must not end the scripts that use other clusters.
        void ReportDamaged(KvException failure)
        {
            failure.IsExpected = true;
            command.Report(failure, null);
        }
    }
}
