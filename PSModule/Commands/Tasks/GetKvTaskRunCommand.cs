using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Lists the recent runs of scheduled tasks.</summary>
[Cmdlet(VerbsCommon.Get, "KvTaskRun")]
[OutputType(typeof(KvTaskRun), typeof(string))]
public sealed class GetKvTaskRunCommand : TaskCommandBase
{
    /// <summary>The names of the tasks. By default, all.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [NotEmpty]
    [SupportsWildcards]
    [ArgumentCompleter(typeof(KvTaskCompleter))]
    [NameTransformation]
    public string[] Name { get; set; } = ["*"];

    /// <summary>Returns the last 4 KiB of the latest failure's error output instead of the runs.</summary>
    [Parameter]
    public SwitchParameter Output { get; set; }

    private protected override bool IsLookup => true;

    private protected override bool FollowsInput => true;

    private protected override void ProcessItem() => ForEach(Name, name =>
        Find(name, TaskReport.DefaultGrace, hasRuns: !Output).ForEach(Output ? WriteOutput : WriteRuns));

    private void WriteOutput(TaskReport task)
    {
        var text = Send((_, call) => StoreOf(task.Name).ReadOutputAsync(call));
        if (text.Length > 0)
        {
            WriteObject(Printable.Text(text.Replace("\r\n", "\n").TrimEnd('\n')));
        }
        else
        {
            Say($"{task.Name}: {TaskOutput.Missing}");
        }
    }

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
