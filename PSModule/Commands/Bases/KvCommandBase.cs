using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.IO;
using System.Management.Automation;
using System.Management.Automation.Host;
using System.Threading;
using System.Threading.Tasks;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of all cmdlets: cancels requests and waits on Ctrl-C, and converts exceptions to error records.</summary>
public abstract class KvCommandBase : PSCmdlet, IDisposable
{
    /// <summary>How often to show the elapsed time of a program.</summary>
    private static readonly TimeSpan ProgramInterval = TimeSpan.FromMilliseconds(500);

    private readonly CancellationTokenSource _stop = new();
    private readonly List<ErrorRecord> _gaps = [];

    /// <summary>The caller's preference, if <see cref="BeginProcessing"/> has replaced it.</summary>
    private ActionPreference? _errorAction;

    private protected KvCommandBase()
    {
    }

    /// <summary>Canceled when the user stops the command and when the command ends.</summary>
    internal CancellationToken Stop => _stop.Token;

    private protected static KvSession Session => KvSession.Current
        ?? throw new InvalidOperationException("The cmdlet is not running in a runspace.");

    /// <summary>The current pipeline item.</summary>
    private protected object? PipedItem => Engine.PipedItem(this)?.BaseObject;

    /// <summary>True if the cmdlet reads things that may not exist. Scripts take its missing output for a
    /// missing thing.</summary>
    private protected virtual bool IsLookup => false;

    /// <summary>True if the caller has chosen to continue after an error, with -ErrorAction for this command
    /// or for the function around it.</summary>
    private protected bool ToleratesErrors =>
        (MyInvocation.BoundParameters.TryGetValue("ErrorAction", out var action)
            || (GetVariableValue("PSCmdlet") is PSCmdlet function
                && function.MyInvocation.BoundParameters.TryGetValue("ErrorAction", out action)))
        && action is not ActionPreference.Stop;

    /// <summary>False if PowerShell discards the verbose and debug messages of this command.</summary>
    internal bool ShowsDetails => Shows("Verbose", "VerbosePreference") || Shows("Debug", "DebugPreference");

    /// <summary>True if the caller's preference makes even an absent key end the command.</summary>
    private protected bool StopsAtExpectedErrors =>
        (_errorAction ?? Engine.ErrorActionOf(this)) is ActionPreference.Stop or ActionPreference.Inquire;

    /// <inheritdoc/>
    public void Dispose()
    {
        Dispose(true);
        GC.SuppressFinalize(this);
    }

    /// <summary>Cancels all remaining work of this command. Also runs when the pipeline was stopped, unlike
    /// EndProcessing.</summary>
    /// <param name="disposing">True if called by Dispose.</param>
    protected virtual void Dispose(bool disposing)
    {
        if (disposing)
        {
            _stop.Cancel();
        }
    }

    /// <inheritdoc/>
    protected sealed override void BeginProcessing()
    {
        if (FindInvalidArgument() is { } invalid)
        {
            EndScript(invalid.ToErrorRecord(null), ScriptEnd.WithTry);
        }

        // PowerShell itself reports a piped item that it cannot bind, and would skip that item.
        if (MyInvocation.ExpectingInput && !ToleratesErrors)
        {
            _errorAction = Engine.ErrorActionOf(this);
            Engine.StopAtErrors(this);
        }

        RunStage(static command => command.BeginCommand());
    }

    /// <inheritdoc/>
    protected sealed override void ProcessRecord()
    {
        if (MyInvocation.ExpectingInput && FindInvalidArgument() is { } invalid)
        {
            ReportItem(invalid.ToErrorRecord(PipedItem), isAnswer: false);
            return;
        }

        RunStage(static command => command.ProcessItem());
    }

    /// <inheritdoc/>
    protected sealed override void EndProcessing()
    {
        RunStage(static command => command.EndCommand());
        _gaps.ForEach(gap => ReportItem(gap, isAnswer: false));
    }

    /// <summary>Runs before the first piped item.</summary>
    private protected virtual void BeginCommand()
    {
    }

    /// <summary>Runs for each piped item, or once without a pipeline.</summary>
    private protected virtual void ProcessItem()
    {
    }

    /// <summary>Runs after the last piped item.</summary>
    private protected virtual void EndCommand()
    {
    }

    /// <summary>Only cancels, since it does not run on the pipeline thread.</summary>
    protected override void StopProcessing() => _stop.Cancel();

    /// <summary>Writes a warning and escapes control characters, which keys and values can contain.</summary>
    private protected new void WriteWarning(string text) => base.WriteWarning(Printable.Text(text));

    /// <summary>Asks for confirmation and escapes control characters, which keys and values can contain.</summary>
    private protected new bool ShouldProcess(string target, string action) => base.ShouldProcess(Printable.Text(target), Printable.Text(action));

    /// <summary>Resolves a path to a file system path, even if the session's location is on another kind of drive.</summary>
    private protected string FullPath(string path) =>
        EndOnFailure(path, () => FilePath.Resolve(SessionState.Path, path));

    /// <summary>Resolves the directory of a backup. URLs such as s3://bucket/prefix stay as they are.</summary>
    private protected string BackupAddress(string text) => text.Contains("://") ? text : FullPath(text);

    /// <summary>Gets a file as Get-Item does, with all properties that the shell displays.</summary>
    private protected PSObject FileItem(string path) => InvokeProvider.Item.Get([@"Microsoft.PowerShell.Core\FileSystem::" + path], false, true)[0];

    /// <summary>Writes a file that appears only when complete.</summary>
    /// <exception cref="KvValueException">The file exists and must not be replaced, or writing failed.</exception>
    private protected T WriteFile<T>(
        string path, bool mayReplace, Func<string, T> write, bool isPrivate = false) =>
        !File.Exists(path) || IsRegular(FileItem(AtomicFile.Target(path) ?? path))
            ? AtomicFile.Write(path, mayReplace, write, isPrivate)
            : throw new KvValueException(
                KvErrorId.FileFailed,
                ErrorCategory.WriteError,
                $"'{path}' is a pipe or a device, or a broken link, and cannot be replaced by a file.");

    /// <inheritdoc cref="WriteFile{T}"/>
    private protected void WriteFile(string path, bool mayReplace, Action<string> write) =>
        WriteFile(path, mayReplace, part =>
        {
            write(part);
            return part;
        });

    /// <summary>True unless PowerShell reports that the file is not a regular file.</summary>
    private static bool IsRegular(PSObject file)
    {
        const int KindMask = 0xF000;
        const int Regular = 0x8000;
        var kind = file.Properties["UnixStat"]?.Value is { } status ? (int)PSObject.AsPSObject(status).Properties["Mode"].Value & KindMask : Regular;
        return kind == Regular;
    }

    /// <summary>Waits for a task on the pipeline thread; Ctrl-C ends the wait.</summary>
    internal T Wait<T>(Task<T> task)
    {
        Wait((Task)task);
        return task.GetAwaiter().GetResult();
    }

    /// <summary>Waits for a task on the pipeline thread; Ctrl-C ends the wait.</summary>
    private protected void Wait(Task task)
    {
        try
        {
            task.GetAwaiter().GetResult();
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            throw new PipelineStoppedException();
        }
    }

    /// <summary>Waits for this time, or until Ctrl-C.</summary>
    internal void Pause(TimeSpan time)
    {
        if (Stop.WaitHandle.WaitOne(time))
        {
            throw new PipelineStoppedException();
        }
    }

    /// <summary>Runs a program, shows the elapsed time and the program's warnings, and returns its output.</summary>
    /// <exception cref="KvNodeException">The program failed. The exception has this error id and the program's
    /// message.</exception>
    private protected ToolOutput RunProgram(string program, string activity, string errorId, IEnumerable<string> arguments)
    {
        using var progress = new ProgressBar(this, activity, 0);
        var elapsed = Stopwatch.StartNew();
        var running = NodeTool.RunAsync(program, arguments, errorId, Stop);
        while (Task.WaitAny([running], ProgramInterval) < 0)
        {
            progress.Show(FormattableString.Invariant($"{elapsed.Elapsed.TotalSeconds:0} s"));
        }

        var output = Wait(running);
        Array.ForEach(output.Warnings, WriteWarning);
        return output;
    }

    /// <summary>Runs an action for one item, and reports a failure as the error of this item.</summary>
    private protected void Try(object? item, Action act)
    {
        try
        {
            act();
        }
        catch (KvException failure)
        {
            Report(failure, item);
        }
    }

    /// <summary>Gets a value that the command needs for all its items. A failure ends the command.</summary>
    private protected T EndOnFailure<T>(object? target, Func<T> get)
    {
        try
        {
            return get();
        }
        catch (KvException failure)
        {
            End(failure, target);
            throw;
        }
    }

    /// <summary>Runs an action for each item; a failure does not affect the remaining items.</summary>
    private protected void ForEach<T>(IEnumerable<T> items, Action<T> act)
    {
        foreach (var item in items)
        {
            Try(item, () => act(item));
        }
    }

    /// <summary>Like Try, but reports failures to read or write files with this error id.</summary>
    private protected void TryFiles(object? item, string errorId, Action act) => Try(item, () =>
    {
        try
        {
            act();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new KvNodeException(errorId, ErrorCategory.WriteError, exception.Message, exception);
        }
    });

    /// <summary>Reports the error of one item. A failure ends the script, unless the caller has passed
    /// -ErrorAction. Even then, it ends the command if no other item can succeed.</summary>
    internal void Report(KvException failure, object? target)
    {
        if (failure.EndsCommand || EndsScript(failure))
        {
            End(failure, target);
        }

        ReportItem(failure.ToErrorRecord(target), IsAnswer(failure));
    }

    /// <summary>Reports that a part of the output is missing, such as that of one member. The failure ends
    /// the script only after the other parts, which are what an operator needs in an outage.</summary>
    internal void ReportGap(KvException failure, object? target) => _gaps.Add(failure.ToErrorRecord(target));

    /// <summary>Reads one part of the output, and reports a failure with <see cref="ReportGap"/>.</summary>
    private protected void TryPart(object? target, Action read)
    {
        try
        {
            read();
        }
        catch (KvException failure)
        {
            ReportGap(failure, target);
        }
    }

    /// <summary>True for an error that is no failure, so that the script continues: a false condition, or the
    /// absence of a thing that the command looks for or would remove.</summary>
    private protected virtual bool IsAnswer(KvException error) => error.IsExpected
        || (error is KvNotFoundException && MyInvocation.MyCommand is CmdletInfo
        {
            Verb: VerbsCommon.Get or VerbsCommon.Remove or VerbsLifecycle.Stop,
        });

    /// <summary>Writes a line to the console, but not to the pipeline.</summary>
    private protected void Say(string line) =>
        WriteInformation(new HostInformationMessage { Message = line }, ["PSHOST"]);

    /// <summary>True if the failure ends the script whatever -ErrorAction says. Scripts pass -ErrorAction to
    /// a lookup because they expect a missing key, not an outage or an invalid pattern.</summary>
    private protected virtual bool EndsScript(KvException failure) =>
        IsLookup && (failure.IsUnanswered || failure.ErrorId == KvErrorId.ArgumentInvalid);

    [DoesNotReturn]
    private protected void End(KvException failure, object? target)
    {
        if (EndsScript(failure))
        {
            EndScript(failure.ToErrorRecord(target), ScriptEnd.WithTry);
        }

        End(failure.ToErrorRecord(target));
        throw failure;
    }

    /// <summary>Ends the script, or with -ErrorAction only the command.</summary>
    private protected void End(ErrorRecord error)
    {
        if (!ToleratesErrors)
        {
            EndScript(error, ScriptEnd.WithErrorAction);
        }

        ThrowTerminatingError(error);
    }

    private KvValueException? FindInvalidArgument() =>
        ArgumentRules.FindProblem(GetType(), MyInvocation.BoundParameters);

    /// <summary>An exception that left the cmdlet would end only the statement.</summary>
    private void RunStage(Action<KvCommandBase> stage)
    {
        try
        {
            stage(this);
        }
        catch (KvException failure)
        {
            End(failure, null);
        }
        catch (Exception problem) when (problem is PSInvalidOperationException or HostException)
        {
            // The host cannot ask for a confirmation.
            End(new ErrorRecord(((IContainsErrorRecord)problem).ErrorRecord, problem));
        }
    }

    private void ReportItem(ErrorRecord error, bool isAnswer)
    {
        if (!isAnswer && !ToleratesErrors)
        {
            EndScript(error, ScriptEnd.WithErrorAction);
        }

        if (_errorAction is not { } preference)
        {
            WriteError(error);
            return;
        }

        Engine.SetErrorAction(this, preference);
        WriteError(error);
        Engine.StopAtErrors(this);
    }

    private bool Shows(string parameter, string preference) =>
        MyInvocation.BoundParameters.ContainsKey(parameter)
        || GetVariableValue(preference) is not ActionPreference.SilentlyContinue;

    /// <summary>A terminating error ends only its statement. This reports the error as with -ErrorAction
    /// Stop, which also ends the script unless it catches the error.</summary>
    private void EndScript(ErrorRecord error, string wayOut)
    {
        if (!StopsAtExpectedErrors)
        {
            ScriptEnd.Explain(error, wayOut);
        }

        Engine.StopAtErrors(this);
        WriteError(error);
    }
}
