using System.Management.Automation;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Lists scheduled tasks with their state, last run and next run.</summary>
[Cmdlet(VerbsCommon.Get, "KvTask")]
[OutputType(typeof(KvTask))]
public sealed class GetKvTaskCommand : TaskCommandBase
{
    /// <summary>The names of the tasks. By default, all.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [NotEmpty]
    [SupportsWildcards]
    [ArgumentCompleter(typeof(KvTaskCompleter))]
    [NameTransformation]
    public string[] Name { get; set; } = ["*"];

    /// <summary>How long a due task may wait for a call before it is overdue, in seconds or as text like
    /// 15m. The default is one hour.</summary>
    [Parameter]
    [DurationTransformation]
    [Within(0, int.MaxValue)]
    public int GraceSec { get; set; } = (int)TaskReport.DefaultGrace.TotalSeconds;

    private protected override bool IsLookup => true;

    private protected override void ProcessItem() => ForEach(Name, name =>
        Find(name, TimeSpan.FromSeconds(GraceSec), hasRuns: false)
            .ForEach(task => WriteObject(new KvTask(task))));
}
