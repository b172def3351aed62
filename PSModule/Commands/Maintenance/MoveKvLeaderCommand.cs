using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Transfers leadership to a member. Only the leader accepts this request, so the cmdlet finds it first.</summary>
[Cmdlet(VerbsCommon.Move, "KvLeader", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium,
    DefaultParameterSetName = "Name")]
[OutputType(typeof(KvMember))]
public sealed class MoveKvLeaderCommand : MemberSelectionCommandBase
{
    private protected override void Change(KvMember member)
    {
        var leader = Send(MemberSurvey.AskAsync).FirstOrDefault(static m => m.IsNamedAsLeader)
            ?? throw new KvConnectionException(
                KvErrorId.NoLeader, ErrorCategory.ResourceUnavailable, "The cluster has no leader that could transfer its leadership.");
        if (leader.Id != member.Id && ShouldProcess($"{member} ({member.HexId})", $"Transfer leadership from {leader}"))
        {
            var request = new MoveLeaderRequest(member.Id);
            Send((client, call) => MemberSurvey.AtAsync(leader, e => client.SendToAsync(e, request, call)));
        }

        if (PassThru)
        {
            WriteObject(member);
        }
    }
}
