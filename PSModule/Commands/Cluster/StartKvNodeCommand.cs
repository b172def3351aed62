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
