using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Lists the recent runs of scheduled tasks.</summary>
[Cmdlet(VerbsCommon.Get, "KvTaskRun")]
[OutputType(typeof(KvTaskRun))]
public sealed class GetKvTaskRunCommand : TaskCommandBase
{
    /// <summary>The names of the tasks. By default, all.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [ValidateNotNullOrEmpty]
    [SupportsWildcards]
    [ArgumentCompleter(typeof(KvTaskCompleter))]
    [NameTransformation]
    public string[] Name { get; set; } = ["*"];

    private protected override bool IsLookup => true;

    private protected override bool FollowsInput => true;

    /// <inheritdoc/>
    protected override void ProcessRecord() =>
        ForEach(Name, name => Find(name, TaskReport.DefaultGrace).ForEach(WriteRuns));

    private void WriteRuns(TaskReport task)
    {
        Array.ForEach(task.Runs, run => WriteObject(new KvTaskRun(task.Name, run)));
        if (task.State == TaskState.Unknown)
        {
            var message = Printable.Line($"The runs of '{task.Name}' are incomplete. {task.Detail}");
            Report(
                new KvValueException(KvErrorId.TaskRefused, ErrorCategory.InvalidData, message), task.Name);
        }
    }
}
