using System.Management.Automation;
using Kv.PowerShell.Access;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Adds roles without permissions.</summary>
[Cmdlet(VerbsCommon.New, "KvRole", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium)]
[OutputType(typeof(KvRole))]
public sealed class NewKvRoleCommand : KvConnectedCommandBase
{
    /// <summary>The names of the roles.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [AllowNull, AllowEmptyString, AllowEmptyCollection]
    [NotEmpty]
    [NameTransformation]
    public string[] Name { get; set; } = [];

    private protected override void ProcessItem() => ForEach(Name, name =>
    {
        AccessPolicy.RequireName(name);
        if (ConfirmAndSend($"role '{name}'", "Add", new RoleAddRequest(name)))
        {
            WriteObject(new KvRole(name, []));
        }
    });
}
