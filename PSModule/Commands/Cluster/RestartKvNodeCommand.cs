using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Restarts local nodes one after the other. Each is ready again before the next one stops, so that the cluster keeps
/// its majority.</summary>
[Cmdlet(VerbsLifecycle.Restart, "KvNode", SupportsShouldProcess = true, DefaultParameterSetName = ByName)]
[OutputType(typeof(KvNode))]
public sealed class RestartKvNodeCommand : NodeStartCommandBase
{
    private const int StopSeconds = 10;

    /// <summary>Kills the node to simulate a crash, instead of requesting a shutdown.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter Force { get; set; }

    private protected override void Start(List<KvNode> nodes, NodeStarter starter)
    {
        var stopper = new NodeStopper(this, Force, StopSeconds);
        for (var i = 0; i < nodes.Count; i++)
        {
            if (ShouldProcess(nodes[i].Name, Force ? "Kill and start again" : "Restart")
                && !TryRestart(nodes[i], stopper, starter))
            {
                WarnOfRest(nodes.Skip(i + 1));
                return;
            }
        }
    }

    private bool TryRestart(KvNode node, NodeStopper stopper, NodeStarter starter)
    {
        if (!stopper.Stop([node]))
        {
            return false;
        }

        if (!starter.WaitUntilReady(starter.Start([ClusterStore.Refresh(node)])))
        {
            return false;
        }

        var after = ClusterStore.Refresh(node);
        if (PassThru && after.State == KvNodeState.Running)
        {
            WriteObject(after);
        }

        return after.State is KvNodeState.Running or KvNodeState.Removed;
    }

    private void WarnOfRest(IEnumerable<KvNode> nodes)
    {
        if (nodes.Any())
        {
            WriteWarning($"These nodes were not restarted: {string.Join(", ", nodes)}.");
        }
    }
}
