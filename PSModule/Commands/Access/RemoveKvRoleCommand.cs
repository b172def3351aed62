using System.Management.Automation;
using Kv.PowerShell.Client.Json;

namespace Kv.PowerShell.Commands;

/// <summary>Removes roles, and revokes them from their users.</summary>
[Cmdlet(VerbsCommon.Remove, "KvRole", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(void))]
public sealed class RemoveKvRoleCommand : KvConnectedCommandBase
{
    /// <summary>The names of the roles. No wildcards.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [AllowNull, AllowEmptyString, AllowEmptyCollection]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvRoleCompleter))]
    [NameTransformation]
    public string[] Name { get; set; } = [];

    private protected override bool FollowsInput => true;

    private protected override void ProcessItem() => ForEach(Name, name =>
        ConfirmAndSend($"role '{name}'", "Remove", new RoleDeleteRequest(name)));
}
