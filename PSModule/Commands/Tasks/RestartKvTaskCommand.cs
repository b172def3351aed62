using System.Management.Automation;

namespace Kv.PowerShell.Commands;

/// <summary>Makes the next call of a scheduled task run an occurrence again.</summary>
[Cmdlet(VerbsLifecycle.Restart, "KvTask", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(void))]
public sealed class RestartKvTaskCommand : TaskCommandBase
{
    /// <summary>The name of the task. No wildcards.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true)]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvTaskCompleter))]
    public string Name { get; set; } = "";

    /// <summary>A scheduled time from Get-KvTaskRun. By default, the latest one that has run, or the latest
    /// of the schedule if the task has never run.</summary>
    [Parameter(Position = 1, ValueFromPipelineByPropertyName = true)]
    [NotUnset]
    [TimeTransformation(AllowsNull = true)]
    public DateTime? Occurrence { get; set; }

    private protected override bool FollowsInput => true;

    private protected override void ProcessItem() => Try(Name, () =>
    {
        var (store, time) = (StoreOf(Name), Occurrence?.ToUniversalTime());
        var subject = time is { } given ? $"the occurrence {TaskTimes.Show(given)}" : "the latest occurrence";
        if (ShouldProcess($"task '{Name}'", $"Run {subject} again"))
        {
            Send((_, call) => store.RequestAsync(time, call));
        }
    });
}
