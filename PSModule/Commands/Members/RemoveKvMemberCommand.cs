using System;
using System.IO;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Permanently removes members from the cluster. Their ids are never used again.</summary>
[Cmdlet(VerbsCommon.Remove, "KvMember", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High,
    DefaultParameterSetName = "Name")]
[OutputType(typeof(KvMember))]
public sealed class RemoveKvMemberCommand : MemberSelectionCommandBase
{
    private protected override void Change(KvMember member)
    {
        if (ShouldProcess($"{member} ({member.HexId})", "Remove from the cluster"))
        {
            Send((client, call) => client.SendAsync(new MemberRemoveRequest(member.Id), call));
            MarkLocalNode(member);
            if (PassThru)
            {
                WriteObject(member);
            }
        }
    }

    private void MarkLocalNode(KvMember member)
    {
        try
        {
            var nodes = ClusterStore.Clusters(Session, null).Where(c => c.IsReachedBy(Used)).SelectMany(static c => c.Nodes());
            foreach (var node in nodes.Where(n => member.PeerUrl.Contains(n.PeerUrl)))
            {
                LocalCluster.MarkRemoved(node);
                Session.ForgetEndpoint(node.ClientUrl);
            }
        }
        catch (Exception exception) when (exception is KvException or IOException or UnauthorizedAccessException)
        {
            // The removal succeeded, and a local node learns of it when it next runs.
            WriteVerbose($"The local nodes were not updated: {exception.Message}");
        }
    }
}
