using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Gets users.</summary>
[Cmdlet(VerbsCommon.Get, "KvUser", DefaultParameterSetName = ByName)]
[OutputType(typeof(KvUser))]
public sealed class GetKvUserCommand : KvReadCommandBase
{
    /// <summary>The names of the users, with wildcards unless they come from piped objects. By default, all users.</summary>
    [Parameter(ParameterSetName = ByConnection, Position = 0)]
    [Parameter(ParameterSetName = ByName, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [SupportsWildcards]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvUserCompleter))]
    [NameTransformation]
    public string[] Name { get; set; } = ["*"];

    private protected override bool IsLookup => true;

    private protected override void Read() =>
        ForEach(Name, name => ForEach(IsPiped(nameof(Name)) && !IsPipedPattern(name, () => All().Contains(name)) ? [name] : NamePatterns.Expand(name, All), Read));

    private string[] All() =>
        Send(static (client, call) => client.SendAsync(new UserListRequest(), call)).Users;

    private void Read(string name)
    {
        var answer = Send((client, call) => client.SendAsync(new UserGetRequest(name), call));
        WriteObject(new KvUser(name, answer.Roles));
    }
}
