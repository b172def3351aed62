using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Promotes a learner, or changes the peer URLs of a member.</summary>
[Cmdlet(VerbsCommon.Set, "KvMember", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium,
    DefaultParameterSetName = "Name")]
[OutputType(typeof(KvMember))]
public sealed class SetKvMemberCommand : MemberSelectionCommandBase
{
    /// <summary>Promotes a learner to a voting member.</summary>
    [Parameter]
    public SwitchParameter Promote { get; set; }

    /// <summary>The new URLs at which the other members reach it.</summary>
    [Parameter]
    [NotEmpty]
    public string[]? PeerUrl { get; set; }

    private protected override void BeginCommand()
    {
        base.BeginCommand();
        if (!Promote && PeerUrl is null)
        {
            End(
                new KvRequestException(ErrorCategory.InvalidArgument, "Specify what to change: -Promote or -PeerUrl.")
                {
                    EndsCommand = true,
                },
                null);
        }
    }

    private protected override void Change(KvMember member)
    {
        if (PeerUrl is not null && ShouldProcess(member.ToString(), $"Set peer URLs to {string.Join(", ", PeerUrl)}"))
        {
            Change(member, new MemberUpdateRequest(member.Id, PeerUrl));
        }

        if (Promote && ShouldProcess(member.ToString(), "Promote"))
        {
            Change(member, new MemberPromoteRequest(member.Id));
        }
    }

    private void Change(KvMember member, ApiRequest<MemberListResponse> request)
    {
        var members = Send((client, call) => client.SendAsync(request, call)).Members;
        if (PassThru && members.FirstOrDefault(m => m.Id == member.Id) is { } changed)
        {
            WriteObject(new KvMember(changed));
        }
    }
}
