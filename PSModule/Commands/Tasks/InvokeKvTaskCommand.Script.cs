// Runs the script of a task, and finds out how it has ended.

using System.Management.Automation;
using Kv.PowerShell.Client;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

public sealed partial class InvokeKvTaskCommand
{
    private const string ExitCodeVariable = "global:LASTEXITCODE";

    /// <summary>The script to run. It receives the run as $_ and as its first parameter.</summary>
    [Parameter(Mandatory = true, Position = 1)]
    [ValidateNotNull]
    public ScriptBlock? ScriptBlock { get; set; }

    private static string? DescribeExit(object? code) =>
        LanguagePrimitives.TryConvertTo<int>(code, out var number) && number != 0
            ? FormattableString.Invariant($"The exit code was {number}.")
            : null;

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
        if (turn.HasEnded)
        {
            return;
        }

        var script = new LeasedScript(
            this, () => turn.HasEnded, () => claim.IsHeldAsync(new KvCall(holder.OperationTimeout, Stop)))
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
