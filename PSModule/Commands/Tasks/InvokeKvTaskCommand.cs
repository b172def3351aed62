using System.Management.Automation;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Runs the due occurrence of a scheduled task, unless another machine does.</summary>
[Cmdlet(
    VerbsLifecycle.Invoke, "KvTask", DefaultParameterSetName = BlockSet, SupportsShouldProcess = true,
    ConfirmImpact = ConfirmImpact.Low)]
[OutputType(typeof(KvTaskResult))]
public sealed partial class InvokeKvTaskCommand : TaskCommandBase
{
    /// <summary>The name of the task: letters, digits, dots, hyphens and underscores. Case matters.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true)]
    [AllowNull]
    [AllowEmptyString]
    [ArgumentCompleter(typeof(KvTaskCompleter))]
    public string? Name { get; set; }

    /// <summary>When the task is due, as one or more cron expressions such as '30 1 * * *'.</summary>
    [Parameter(Mandatory = true)]
    [AllowNull]
    [AllowEmptyString]
    [AllowEmptyCollection]
    public string[]? Schedule { get; set; }

    /// <summary>The schedule's time zone, as an IANA or Windows name or from Get-TimeZone. The default is
    /// UTC.</summary>
    [Parameter]
    [ArgumentCompleter(typeof(KvTimeZoneCompleter))]
    [TimeZoneTransformation]
    public string? TimeZone { get; set; } = TaskSchedule.DefaultZone;

    /// <summary>How late an occurrence may start, as a time span, text like 2h, or seconds. A later one is
    /// missed. By default, it may start until the next one is due.</summary>
    [Parameter]
    [NotUnset]
    [SecondsTransformation]
    public TimeSpan? StartWithin { get; set; }

    /// <summary>How long a run may take, as a time span, text like 2h, or seconds. A longer run is stopped,
    /// and has failed. By default, there is no limit.</summary>
    [Parameter]
    [NotUnset]
    [SecondsTransformation]
    public TimeSpan? TimeLimit { get; set; }

    /// <summary>Runs the latest occurrence now, even if it is old, late or done. Fails if the task is running
    /// or suspended.</summary>
    [Parameter]
    public SwitchParameter Now { get; set; }

    /// <summary>How often an occurrence may start. With the default of 1, a run that fails or is interrupted
    /// is not repeated.</summary>
    [Parameter]
    [Within(1, TaskCall.AttemptsMax)]
    public int MaxAttempts { get; set; } = 1;

    /// <summary>How soon a run counts as interrupted if its machine dies or cannot reach the cluster, as a
    /// time span, text like 5m, or seconds. The default is one minute.</summary>
    [Parameter]
    [SecondsTransformation]
    [TimeToLive]
    public TimeSpan TimeToLive { get; set; } = TimeSpan.FromSeconds(60);

    private protected override void ProcessItem() => Try(Name, Call);

    private void Call()
    {
        var cron = string.Join(TaskSchedule.Separator, Schedule ?? []);
        var asked = Parse(() => new TaskCall(
            TaskKeys.Check(Name ?? ""), TaskSchedule.Of(cron, TimeZone ?? ""), MaxAttempts,
            LockNote.OfProcess(null))
        {
            StartWithin = StartWithin,
            TimeLimit = TimeLimit,
            RunsNow = Now,
        });
        if (!IsConfirmed(asked))
        {
            return;
        }

        LeasedScript.RequireStoppable();
        Session.FlushWrites();
        // Messages are written after the run, because writing one may stop the command.
        var call = new KvCall(GivenTimeout ?? Used.OperationTimeout, Stop);
        var seconds = Durations.WholeSeconds(TimeToLive);
        var start = Wait(TaskStart.TryAsync(Used.Client.Core, asked, seconds, call));
        var error = start.Turn is { } turn ? Run(turn, call) : null;
        WriteNotes(call);
        if (error is not null)
        {
            var message = $"The task '{Name}' has failed. {error} If that code is not a failure, end the "
                + "script file with 'exit 0'.";
            throw new KvValueException(KvErrorId.TaskFailed, ErrorCategory.OperationStopped, message);
        }

        if (start.Turn is null)
        {
            RequireFile();
        }

        WriteObject(new KvTaskResult(asked.Name, start.Decision));
    }

    /// <summary>For -WhatIf, reads the record in order to say whether the call would run.</summary>
    private bool IsConfirmed(TaskCall asked)
    {
        var question = $"Call the task '{Name}' in {Used}, and run its script if it is due";
        if (ShouldProcess($"{question}.", $"{question}?", MyInvocation.MyCommand.Name, out var reason))
        {
            return true;
        }

        if (reason == ShouldProcessReason.WhatIf)
        {
            RequireFile();
            var decision = Send((client, call) => TaskStart.PreviewAsync(client.Core, asked, call));
            Say(Printable.Line(decision.Forecast));
        }

        return false;
    }
}
