using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets that start local nodes.</summary>
public abstract class NodeStartCommandBase : NodeSelectionCommandBase
{
    /// <summary>The kvnode program. By default, it is searched for in the variable KVNODE, the folder next to the module's, the
    /// PATH, and the module's package.</summary>
    [Parameter]
    [NotEmpty]
    public string? NodePath { get; set; }

    /// <summary>Additional flags for the program. The node keeps them for its later starts, and a flag
    /// replaces a kept one of the same name.</summary>
    [Parameter]
    [NotUnset]
    public string[]? ArgumentList { get; set; }

    /// <summary>Discards the flags that the node has kept from earlier starts.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter ResetArgumentList { get; set; }

    /// <summary>The seconds to wait until the nodes are ready.</summary>
    [Parameter]
    [DurationTransformation]
    [Within(1, Duration.WaitSecondsMax)]
    public int TimeoutSec { get; set; } = 30;

    /// <summary>Returns the nodes.</summary>
    [Parameter]
    public SwitchParameter PassThru { get; set; }

    private protected override void EndCommand()
    {
        var nodes = Selected.ToList();
        if (nodes.Count > 0)
        {
            Try(NodePath, () => Start(nodes, Starter()));
        }
    }

    private protected abstract void Start(List<KvNode> nodes, NodeStarter starter);

    /// <exception cref="Errors.KvNodeException">The program was not found.</exception>
    private NodeStarter Starter()
    {
        var program = NodeProgram.Find(this, NodePath);
        WriteVerbose($"Using the program {program}.");
        return new NodeStarter(this, program, ArgumentList ?? [], TimeoutSec)
        {
            SkipsRemoved = Selected.Count() > 1,
            ResetsArguments = ResetArgumentList,
        };
    }
}
