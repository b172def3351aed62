using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Gets roles.</summary>
[Cmdlet(VerbsCommon.Get, "KvRole", DefaultParameterSetName = ByName)]
[OutputType(typeof(KvRole))]
public sealed class GetKvRoleCommand : KvReadCommandBase
{
    /// <summary>The names of the roles, with wildcards unless they come from piped objects. By default, all roles.</summary>
    [Parameter(ParameterSetName = ByConnection, Position = 0)]
    [Parameter(ParameterSetName = ByName, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [SupportsWildcards]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvRoleCompleter))]
    [NameTransformation]
    public string[] Name { get; set; } = ["*"];

    private protected override bool IsLookup => true;

    private protected override void Read() =>
        ForEach(Name, name => ForEach(IsPiped(nameof(Name)) && !IsPipedPattern(name, () => All().Contains(name)) ? [name] : NamePatterns.Expand(name, All), Read));

    private string[] All() =>
        Send(static (client, call) => client.SendAsync(new RoleListRequest(), call)).Roles;

    private void Read(string name)
    {
        var answer = Send((client, call) => client.SendAsync(new RoleGetRequest(name), call));
        WriteObject(new KvRole(name, answer.Permissions, answer.Options));
    }
}
