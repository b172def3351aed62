using System.Management.Automation;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Commands;

/// <summary>Deletes the records of scheduled tasks.</summary>
[Cmdlet(VerbsCommon.Remove, "KvTask", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(void))]
public sealed class RemoveKvTaskCommand : TaskCommandBase
{
    /// <summary>The names of the tasks. No wildcards.</summary>
    [Parameter(
        Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [AllowNull, AllowEmptyString, AllowEmptyCollection]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvTaskCompleter))]
    [NameTransformation]
    public string[] Name { get; set; } = [];

    private protected override bool FollowsInput => true;

    private protected override void ProcessItem() => ForEach(Name, name =>
    {
        var store = StoreOf(name);
        if (ShouldProcess($"task '{name}'", "Remove, so that any later call runs the task as a new one"))
        {
            Send((_, call) => store.RemoveAsync(call));
        }
    });
}
