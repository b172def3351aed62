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

    /// <summary>Keeps the permissions of the roles from applying to secrets.</summary>
    [Parameter]
    public SwitchParameter ExcludeSecrets { get; set; }

    /// <summary>Lets the roles review users, settings, the audit log and the readers of secrets.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter Audit { get; set; }

    private protected override void ProcessItem() => ForEach(Name, name =>
    {
        AccessPolicy.RequireName(name);
        string[] options = [.. ListOptions()];
        ApiRequest<Response> request = options.Length == 0
            ? new RoleAddRequest(name)
            : new RoleSetRequest(name, options, []) { IsNew = true };
        if (ShouldProcess($"role '{name}'", "Add"))
        {
            Send((client, call) => client.RunAsync(request, call));
            WriteObject(new KvRole(name, [], options));
        }
    });

    private IEnumerable<string> ListOptions()
    {
        if (ExcludeSecrets)
        {
            yield return RoleOption.ExcludeSecrets;
        }

        if (Audit)
        {
            yield return RoleOption.Audit;
        }
    }
}
