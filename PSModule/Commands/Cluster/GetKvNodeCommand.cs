using System;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Lists local nodes.</summary>
[Cmdlet(VerbsCommon.Get, "KvNode")]
[OutputType(typeof(KvNode))]
public sealed class GetKvNodeCommand : KvCommandBase
{
    /// <summary>The names of the nodes, with wildcards.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [SupportsWildcards]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvNodeCompleter))]
    [NameTransformation]
    public string[]? Name { get; set; }

    /// <summary>The cluster folders to search, instead of all known ones.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true)]
    [Alias("ClusterPath")]
    [NotEmpty]
    public string[]? Path { get; set; }

    /// <summary>PowerShell also converts a piped row that only supplies -Path to a name, such as
    /// "@{Folder=x}". No node can have that name.</summary>
    private bool HasRowAsName =>
        Path is not null && Name is { Length: 1 } names
        && names[0].StartsWith("@{", StringComparison.Ordinal);

    private protected override void ProcessItem() => Try((object?)Path ?? Name, () =>
    {
        var names = Name is null || HasRowAsName ? ["*"] : Name;
        foreach (var node in NodeSelectionCommandBase.Find(this, Path?.Select(FullPath).ToArray(), names))
        {
            WriteObject(node);
        }
    });
}
