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
            Change("update", new(member.Id, PeerUrl));
        }

        if (Promote && ShouldProcess(member.ToString(), "Promote"))
        {
            Change("promote", new(member.Id));
        }
    }

    private void Change(string verb, MemberChangeRequest request)
    {
        var members = Send((client, call) => client.ChangeMemberAsync(verb, request, call)).Members;
        if (PassThru && members.FirstOrDefault(m => m.Id == request.Id) is { } changed)
        {
            WriteObject(new KvMember(changed));
        }
    }
}
