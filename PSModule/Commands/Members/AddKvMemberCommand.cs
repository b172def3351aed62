using System.Management.Automation;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Adds a member to the cluster; start the member afterwards.</summary>
[Cmdlet(VerbsCommon.Add, "KvMember", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium)]
[OutputType(typeof(KvMember))]
public sealed class AddKvMemberCommand : KvConnectedCommandBase
{
    /// <summary>The URLs at which the other members reach it, such as http://10.0.0.4:2380.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true)]
    [AllowNull, AllowEmptyString, AllowEmptyCollection]
    [NotEmpty]
    public string[] PeerUrl { get; set; } = [];

    /// <summary>The member receives the log but cannot vote until it is promoted.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true)]
    public SwitchParameter Learner { get; set; }

    private protected override void ProcessItem()
    {
        var target = string.Join(", ", PeerUrl);
        if (!ShouldProcess(target, Learner ? "Add a learner" : "Add a member"))
        {
            return;
        }

        Try(target, () =>
        {
            var request = new MemberAddRequest(PeerUrl, Learner);
            WriteObject(new KvMember(Send((client, call) => client.SendAsync(request, call)).Member)
            {
                Status = KvMemberStatus.NotStarted,
            });
        });
    }
}
