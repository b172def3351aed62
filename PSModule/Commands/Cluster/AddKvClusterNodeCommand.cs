using System;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Adds a node to a running local cluster. Announces it as a member, so that Start-KvNode can start it.</summary>
[Cmdlet(VerbsCommon.Add, "KvClusterNode", SupportsShouldProcess = true, DefaultParameterSetName = ByName)]
[OutputType(typeof(KvNode))]
public sealed class AddKvClusterNodeCommand : LocalClusterCommandBase
{
    /// <summary>The node receives the log but cannot vote until it is promoted.</summary>
    [Parameter]
    public SwitchParameter Learner { get; set; }

    /// <summary>The connection for adding the member. By default, the default connection if it belongs to this cluster, otherwise
    /// a temporary one.</summary>
    [Parameter]
    [NotUnset]
    [ConnectionName]
    public KvConnection? Connection { get; set; }

    /// <summary>The seconds to wait until the cluster accepts a new member. It accepts none until all its members have been
    /// connected for a few seconds.</summary>
    [Parameter]
    [DurationTransformation]
    [Within(1, Duration.WaitSecondsMax)]
    public int TimeoutSec { get; set; } = 30;

    private protected override void Act(LocalCluster cluster) =>
        TryFiles(cluster.Folder, KvErrorId.ClusterFileFailed, () => AddNode(cluster));

    private void AddNode(LocalCluster cluster)
    {
        if (!ShouldProcess(cluster.Name, Learner ? "Add a learner" : "Add a node"))
        {
            return;
        }

        using var members = new LocalMembers(this, cluster, Connection);
        var names = cluster.Nodes().ToDictionary(static n => n.PeerUrl, static n => n.Name);
        var peers = members.List().SelectMany(m => (m.PeerUrls ?? []).Select(url => $"{NameOf(m, url, names)}={url}"));

        // Write the file first: a node without membership is harmless, but a member without a node is not.
        var node = cluster.AddJoining(peers);
        try
        {
            var request = new MemberAddRequest([node.PeerUrl], Learner);
            members.Change("Adding a node", TimeoutSec, (client, call) => client.SendAsync(request, call));
        }
        catch
        {
            cluster.Forget(node);
            throw;
        }

        Session.RememberFolder(cluster.Folder);
        WriteObject(node);
    }

    /// <summary>A member that has never started has not reported its name yet, but the cluster file contains it.</summary>
    private static string NameOf(ListedMember member, string url, Dictionary<string, string> names) =>
        member.Name is { Length: > 0 } name ? name
        : names.TryGetValue(url, out var filed) ? filed
        : FormattableString.Invariant($"member-{member.Id:x}");
}
