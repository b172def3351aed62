using System;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Removes local nodes from their cluster, stops them and deletes their data.</summary>
[Cmdlet(VerbsCommon.Remove, "KvNode", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High, DefaultParameterSetName = ByName)]
[OutputType(typeof(void))]
public sealed class RemoveKvNodeCommand : NodeSelectionCommandBase
{
    /// <summary>The connection for removing the member. By default, the default connection if it belongs to the node's cluster,
    /// otherwise a temporary one.</summary>
    [Parameter]
    [NotUnset]
    [ConnectionName]
    public KvConnection? Connection { get; set; }

    /// <summary>The seconds to wait until the cluster accepts the removal, and then until the node stops.</summary>
    [Parameter]
    [DurationTransformation]
    [Within(1, Duration.WaitSecondsMax)]
    public int TimeoutSec { get; set; } = 30;

    private protected override void EndCommand()
    {
        foreach (var node in Selected)
        {
            TryFiles(node, KvErrorId.ClusterFileFailed, () => Remove(node));
        }
    }

    private void Remove(KvNode node)
    {
        var cluster = LocalCluster.Open(node.ClusterPath);
        if (cluster.Nodes().Except(Selected).All(static n => n.State == KvNodeState.Removed))
        {
            throw new KvNodeException(
                KvErrorId.ParameterConflict,
                ErrorCategory.InvalidArgument,
                $"{node.Name} was not removed, because the cluster {cluster.Name} would have no node left. Use Remove-KvCluster.");
        }

        if (!ShouldProcess(node.Name, "Remove the node from its cluster and delete its data"))
        {
            return;
        }

        // The data counts towards a majority until the member is removed.
        if (node.State != KvNodeState.Removed && cluster.HasData)
        {
            using var members = new LocalMembers(this, cluster, Connection);
            if (Array.Find(members.List(), m => m.Name == node.Name || (m.PeerUrls ?? []).Contains(node.PeerUrl)) is { } member)
            {
                members.Change(
                    "Removing a node",
                    TimeoutSec,
                    (client, call) => client.SendAsync(new MemberRemoveRequest(member.Id), call));
            }
        }

        if (new NodeStopper(this, false, TimeoutSec).Stop([ClusterStore.Refresh(node)]))
        {
            LocalCluster.Open(node.ClusterPath).Delete(node);
            Session.ForgetEndpoint(node.ClientUrl);
        }
    }
}
