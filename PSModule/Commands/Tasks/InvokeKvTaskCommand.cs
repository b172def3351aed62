using System.Management.Automation;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Runs the due occurrence of a scheduled task, unless another machine does.</summary>
[Cmdlet(VerbsLifecycle.Invoke, "KvTask", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Low)]
[OutputType(typeof(KvTaskResult))]
public sealed class InvokeKvTaskCommand : TaskCommandBase
{
    private const string ExitCodeVariable = "global:LASTEXITCODE";

    /// <summary>The name of the task: letters, digits, dots, hyphens and underscores. Case matters.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true)]
    [AllowNull]
    [AllowEmptyString]
    [ArgumentCompleter(typeof(KvTaskCompleter))]
    public string? Name { get; set; }

    /// <summary>The script to run. It receives the run as $_ and as its first parameter.</summary>
    [Parameter(Mandatory = true, Position = 1)]
    [ValidateNotNull]
    public ScriptBlock? ScriptBlock { get; set; }

    /// <summary>When the task is due, as a cron expression such as '30 1 * * *'.</summary>
    [Parameter(Mandatory = true)]
    [AllowNull]
    [AllowEmptyString]
    public string? Schedule { get; set; }

    /// <summary>The IANA or Windows name of the schedule's time zone. The default is UTC.</summary>
    [Parameter]
    [ArgumentCompleter(typeof(KvTimeZoneCompleter))]
    public string? TimeZone { get; set; } = TaskSchedule.DefaultZone;

    /// <summary>How often an occurrence may start. With the default of 1, a run that fails or is interrupted
    /// is not repeated.</summary>
    [Parameter]
    [ValidateRange(1, TaskCall.AttemptsMax)]
    public int MaxAttempts { get; set; } = 1;

    /// <summary>How soon a run counts as interrupted if its machine dies or cannot reach the cluster, as a
    /// time span, text like 5m, or seconds. The default is one minute.</summary>
    [Parameter]
    [SecondsTransformation]
    [ValidateTimeToLive]
    public TimeSpan TimeToLive { get; set; } = TimeSpan.FromSeconds(60);

    /// <summary>A scheduler sees a failure only if it ends the script.</summary>
    private protected override bool IsPrecondition => true;

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        try
        {
            Call();
        }
        catch (KvException failure) when (ToleratesErrors)
        {
            Report(failure, Name);
        }
        catch (KvException failure)
        {
            End(failure, Name);
        }
    }

    private static string? DescribeExit(object? code) =>
        LanguagePrimitives.TryConvertTo<int>(code, out var number) && number != 0
            ? FormattableString.Invariant($"The exit code was {number}.")
            : null;

    private void Call()
    {
        var asked = Parse(() => new TaskCall(
            TaskKeys.Check(Name ?? ""), new(Schedule ?? "", TimeZone ?? ""), MaxAttempts,
            LockNote.OfProcess(null)));
        if (!ShouldProcess($"task '{Name}'", "Run the script block if the task is due"))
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

        WriteObject(new KvTaskResult(asked.Name, start.Decision));
    }

    /// <summary>Runs the script and records its end. Describes a nonzero exit code, and lets the script's own
    /// exceptions pass.</summary>
    private string? Run(TaskTurn turn, KvCall call)
    {
        var (error, isStopped) = ((string?)null, true);
        try
        {
            SessionState.PSVariable.Set(ExitCodeVariable, 0);
            RunGuarded(turn);
            (error, isStopped) = (DescribeExit(GetVariableValue(ExitCodeVariable)), false);
            return error;
        }
        catch (ExitException exit)
        {
            (error, isStopped) = (DescribeExit(exit.Argument), false);
            throw;
        }
        catch (Exception problem) when (problem is not (PipelineStoppedException or FlowControlException))
        {
            (error, isStopped) =
                ((problem as RuntimeException)?.ErrorRecord?.ToString() ?? problem.Message, false);
            throw;
        }
        finally
        {
            Wait(turn.FinishAsync(error, isStopped, call));
        }
    }

    private void RunGuarded(TaskTurn turn)
    {
        var (claim, holder) = (turn.Claim, Used);
        if (claim.HasEnded)
        {
            return;
        }

        var script = new LeasedScript(
            this, () => claim.HasEnded, () => claim.IsHeldAsync(new KvCall(holder.OperationTimeout, Stop)))
        {
            EndsAtErrors = true,
        };
        using var guard = new LockGuard(claim, holder.HasSameCluster, script.HandleLoss);
        try
        {
            var run = WithOrigin(new KvTaskRun(Name!, turn.Run));
            script.Run(ScriptBlock!, run, stopsOnLoss: true, $"The lock of the task '{Name}'");
        }
        finally
        {
            // A later command of the pipeline may have queued writes that carry the guard.
            Session.FlushWrites();
        }
    }
}
