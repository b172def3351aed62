using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Requests the shutdown of all selected local nodes, then waits for them.</summary>
[Cmdlet(VerbsLifecycle.Stop, "KvNode", SupportsShouldProcess = true, DefaultParameterSetName = ByName)]
[OutputType(typeof(KvNode))]
public sealed class StopKvNodeCommand : NodeSelectionCommandBase
{
    /// <summary>The seconds a node may take to stop before it is killed.</summary>
    [Parameter]
    [DurationTransformation]
    [Within(1, Duration.WaitSecondsMax)]
    public int TimeoutSec { get; set; } = 10;

    /// <summary>Kills the nodes immediately, to simulate a crash.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter Force { get; set; }

    /// <summary>Returns the nodes.</summary>
    [Parameter]
    public SwitchParameter PassThru { get; set; }

    private protected override void EndCommand()
    {
        var nodes = Selected.ToList();
        var stopper = new NodeStopper(this, Force, TimeoutSec);
        stopper.Stop(nodes.Where(ShouldStop).ToList());
        if (PassThru)
        {
            WriteObject(nodes.Select(ClusterStore.Refresh), true);
        }
    }

    private bool ShouldStop(KvNode node) => node.State switch
    {
        KvNodeState.Crashed => ShouldProcess(node.Name, "Clear the crashed state"),
        KvNodeState.Running => ShouldProcess(node.Name, Force ? "Kill" : "Stop"),
        _ => false,
    };
}
