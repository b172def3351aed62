using System.Management.Automation;
using Kv.Client.Core.Messages;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets that suspend and resume tasks.</summary>
public abstract class TaskChangeCommandBase : TaskCommandBase, ICommented
{
    /// <summary>The names of the tasks. No wildcards.</summary>
    [Parameter(
        Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [AllowNull, AllowEmptyString, AllowEmptyCollection]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvTaskCompleter))]
    [NameTransformation]
    public string[] Name { get; set; } = [];

    /// <summary>Why the change is made. Get-KvTask shows the comment of a suspension.</summary>
    [Parameter]
    [CommentText]
    public string? Comment { get; set; }

    private protected override bool FollowsInput => true;

    /// <summary>Describes the change in a confirmation.</summary>
    private protected abstract string Action { get; }

    private protected override void ProcessItem() => ForEach(Name, name =>
    {
        var store = StoreOf(name);
        if (ShouldProcess($"task '{name}'", Action))
        {
            Send((_, call) => ChangeAsync(store, call));
        }
    });

    private protected abstract Task<Response?> ChangeAsync(TaskStore store, Call call);
}
