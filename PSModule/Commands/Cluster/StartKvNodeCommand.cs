using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Starts all selected local nodes, then waits until they are ready.</summary>
[Cmdlet(VerbsLifecycle.Start, "KvNode", SupportsShouldProcess = true, DefaultParameterSetName = ByName)]
[OutputType(typeof(KvNode))]
public sealed class StartKvNodeCommand : NodeStartCommandBase
{
    /// <summary>Does not wait until the nodes are ready.</summary>
    [Parameter]
    public SwitchParameter NoWait { get; set; }

    /// <summary>A script must not rely on flags that a running node has not received.</summary>
    private protected override bool IsPrecondition => ArgumentList is not null || ResetArgumentList;

    private protected override void Start(List<KvNode> nodes, NodeStarter starter)
    {
        var started = starter.Start(nodes.Where(n => n.State == KvNodeState.Running || ShouldProcess(n.Name, "Start")));
        if (!NoWait)
        {
            starter.WaitUntilReady(started);
        }

        if (PassThru)
        {
            WriteObject(nodes.Select(ClusterStore.Refresh).Where(static n => n.State == KvNodeState.Running), true);
        }
    }
}
