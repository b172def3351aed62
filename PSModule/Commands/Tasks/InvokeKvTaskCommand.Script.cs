// Runs the script of a task, and finds out how it has ended.

using System.Management.Automation;
using Kv.Common.Platform.Programs;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

public sealed partial class InvokeKvTaskCommand
{
    private const string BlockSet = "ScriptBlock";
    private const string FileSet = "FilePath";
    private const string ExitCodeVariable = "global:LASTEXITCODE";

    /// <summary>A deep stack must not push the error itself out of the stored output.</summary>
    private const int FramesMax = 5;

    /// <summary>The script to run. It receives the run as $_ and as its first parameter.</summary>
    [Parameter(Mandatory = true, Position = 1, ParameterSetName = BlockSet)]
    [AllowNull]
    [NotEmpty]
    public ScriptBlock? ScriptBlock { get; set; }

    /// <summary>The script file or program to run. If this machine cannot start it, another machine can still
    /// run the occurrence.</summary>
    [Parameter(Mandatory = true, ParameterSetName = FileSet)]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    public string? FilePath { get; set; }

    /// <summary>The arguments for -FilePath. A script file receives them by position.</summary>
    [Parameter(ParameterSetName = FileSet)]
    public object?[]? ArgumentList { get; set; }

    private static string? DescribeExit(object? code) =>
        LanguagePrimitives.TryConvertTo<int>(code, out var number) && number != 0
            ? FormattableString.Invariant($"The exit code was {number}.")
            : null;

    /// <summary>Returns the way out of a failure that may be none.</summary>
    private static string? AdviseOn(ErrorRecord? error) => error?.FullyQualifiedErrorId switch
    {
        "ProgramExitedWithNonZeroCode" => "If that code is not a failure, set "
            + "$PSNativeCommandUseErrorActionPreference = $false before the program, and end the script file "
            + "with 'exit 0'. For a program that a module runs, set the global variable.",
        "NativeCommandError" => "Windows PowerShell treats a line on a redirected standard error "
            + "as an error. Set $ErrorActionPreference = 'Continue' around the program, or run the program "
            + "with -FilePath.",
        _ => null,
    };

    /// <summary>The id of an error is no kind, because that of a thrown text is the text.</summary>
    private static string Summarize(Exception problem, ErrorRecord? error)
    {
        if (error?.InvocationInfo is not { ScriptLineNumber: > 0 } place)
        {
            return TaskFailure.Describe(problem.GetType().Name, place: null);
        }

        var cause = problem is ActionPreferenceStopException ? error.Exception : problem;
        var file = string.IsNullOrEmpty(place.ScriptName) ? "" : $"{Path.GetFileName(place.ScriptName)}, ";
        return TaskFailure.Describe(
            cause.GetType().Name, FormattableString.Invariant($"{file}line {place.ScriptLineNumber}"));
    }

    private static void KeepError(OutputTail output, string message, ErrorRecord? error)
    {
        output.AddLine(message);
        foreach (var frame in error?.ScriptStackTrace?.Split('\n').Take(FramesMax) ?? [])
        {
            output.AddLine(frame.TrimEnd());
        }
    }

    /// <summary>A call that runs nothing reports a wrong path before the next occurrence is due.</summary>
    private void RequireFile()
    {
        try
        {
            _ = FilePath is null ? null : TaskFile.Find(SessionState, FilePath);
        }
        catch (TaskNotStartedException problem)
        {
            var message = $"The task '{Name}' cannot start on this machine: {problem.Message}";
            throw new KvValueException(KvErrorId.TaskFailed, ErrorCategory.OperationStopped, message);
        }
    }

    /// <summary>Runs the script and records its end. Describes a nonzero exit code, and lets the script's own
    /// exceptions pass.</summary>
    private string? Run(TaskTurn turn, KvCall call)
    {
        var (error, isStopped, obstacle) = ((string?)null, true, (TaskNotStartedException?)null);
        try
        {
            SessionState.PSVariable.Set(ExitCodeVariable, 0);
            using (ErrorTap.TryStart(turn.Output.Add))
            {
                RunWork(turn);
            }

            (error, isStopped) = (DescribeExit(GetVariableValue(ExitCodeVariable)), false);
            return error;
        }
        catch (TaskNotStartedException problem)
        {
            // Giving the attempt back throws the error for the caller.
            obstacle = problem;
            throw;
        }
        catch (ExitException exit)
        {
            (error, isStopped) = (DescribeExit(exit.Argument), false);
            throw;
        }
        catch (Exception problem) when (problem is not (PipelineStoppedException or FlowControlException))
        {
            var record = (problem as RuntimeException)?.ErrorRecord;
            var text = record?.ToString() ?? problem.Message;
            (error, isStopped) = (Summarize(problem, record), false);
            KeepError(turn.Output, text, record);
            if (AdviseOn(record) is not { } advice)
            {
                throw;
            }

            var message = $"The task '{Name}' has failed. {text.TrimEnd('.')}. {advice}";
            throw new KvValueException(
                KvErrorId.TaskFailed, ErrorCategory.OperationStopped, message, problem);
        }
        finally
        {
            Wait(obstacle is null
                ? turn.FinishAsync(error, isStopped, call)
                : turn.GiveBackAsync(obstacle, call));
        }
    }

    /// <exception cref="TaskNotStartedException">No part of the file has run.</exception>
    private void RunWork(TaskTurn turn)
    {
        var file = FilePath is null ? null : TaskFile.Find(SessionState, FilePath);
        if (file is ApplicationInfo)
        {
            RunProgram(turn, file);
            return;
        }

        var run = WithOrigin(new KvTaskRun(Name!, turn.Run));
        using var call = file is null
            ? StrictCall.OfBlock(SessionState, ScriptBlock!, run)
            : StrictCall.OfScript(SessionState, file, run, ArgumentList ?? []);
        RunGuarded(turn, call);
    }

    private void RunProgram(TaskTurn turn, CommandInfo program)
    {
        var variables = turn.VariablesOf(Name!);
        var previous = variables.Keys.ToDictionary(name => name, Environment.GetEnvironmentVariable);
        using var call = StrictCall.OfProgram(SessionState, program, ArgumentList ?? []);
        try
        {
            SetEnvironment(variables!);
            RunGuarded(turn, call, new ProgramEnd());
        }
        catch (ApplicationFailedException problem) when (
            problem.InnerException is System.ComponentModel.Win32Exception cause
            && call.HasRaised(problem.ErrorRecord))
        {
            // An error from another line belongs to a command that has received the program's output.
            throw new TaskNotStartedException(cause.Message, problem);
        }
        finally
        {
            SetEnvironment(previous);
        }

        static void SetEnvironment(Dictionary<string, string?> values)
        {
            foreach (var pair in values)
            {
                Environment.SetEnvironmentVariable(pair.Key, pair.Value);
            }
        }
    }

    private void RunGuarded(TaskTurn turn, StrictCall call, ProgramEnd? program = null)
    {
        var (claim, holder) = (turn.Claim, Used);
        if (turn.HasEnded)
        {
            return;
        }

        var script = new LeasedScript(
            this, () => turn.HasEnded, () => claim.IsHeldAsync(new KvCall(holder.OperationTimeout, Stop)));
        using var guard = new LockGuard(claim, holder.HasSameCluster, script.HandleLoss);
        try
        {
            script.RunUntilLost(call.Words, call.Variables, program);
        }
        finally
        {
            // A later command of the pipeline may have queued writes that carry the guard.
            Session.FlushWrites();
        }
    }
}
