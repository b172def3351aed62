using System.Management.Automation;
using Kv.PowerShell.Client.Json;

namespace Kv.PowerShell.Commands;

/// <summary>Removes users.</summary>
[Cmdlet(VerbsCommon.Remove, "KvUser", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(void))]
public sealed class RemoveKvUserCommand : KvConnectedCommandBase
{
    /// <summary>The names of the users. No wildcards.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [AllowNull, AllowEmptyString, AllowEmptyCollection]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvUserCompleter))]
    [NameTransformation]
    public string[] Name { get; set; } = [];

    private protected override bool FollowsInput => true;

    private protected override void ProcessItem() => ForEach(Name, name =>
        ConfirmAndSend($"user '{name}'", "Remove", new UserDeleteRequest(name)));
}
