using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.IO;
using System.Management.Automation;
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

    /// <summary>The caller's preference, if <see cref="BeginProcessing"/> has replaced it.</summary>
    private ActionPreference? _errorAction;

    private protected KvCommandBase() => BindingErrors.Observe();

    /// <summary>Canceled when the user stops the command and when the command ends.</summary>
    internal CancellationToken Stop => _stop.Token;

    private protected static KvSession Session => KvSession.Current
        ?? throw new InvalidOperationException("The cmdlet is not running in a runspace.");

    /// <summary>The current pipeline item.</summary>
    private protected object? PipedItem => Engine.PipedItem(this)?.BaseObject;

    /// <summary>True if the statements after this command are unsafe unless it succeeds.</summary>
    private protected virtual bool IsPrecondition => IsWrite;

    /// <summary>True if the cmdlet writes keys or files. Each of its errors ends the script, unless the
    /// caller passes -ErrorAction. <see cref="Writes"/> reads it without any arguments or session.</summary>
    private protected virtual bool IsWrite => false;

    /// <summary>For a cmdlet that removes things: the error for a thing that is already absent, which does
    /// not end the script.</summary>
    private protected virtual string? AbsenceErrorId => null;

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

    /// <summary>True if the cmdlet of this class writes keys or files.</summary>
    internal static bool Writes(Type cmdlet)
    {
        using var command = (KvCommandBase)Activator.CreateInstance(cmdlet);
        return command.IsWrite;
    }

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

    /// <summary>Makes a piped item that PowerShell cannot bind end a write. PowerShell reports such an item
    /// itself, and would skip it.</summary>
    protected override void BeginProcessing()
    {
        if (IsWrite && MyInvocation.ExpectingInput && !ToleratesErrors)
        {
            _errorAction = Engine.ErrorActionOf(this);
            Engine.StopAtErrors(this);
        }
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

    /// <summary>Writes the error of one item. Ends the command if no other item can succeed.</summary>
    internal void Report(KvException failure, object? target)
    {
        var isExpected = failure.IsExpected || failure.ErrorId == AbsenceErrorId;
        var isFailedWrite = IsWrite && !isExpected && !ToleratesErrors;
        if (failure.EndsCommand || isFailedWrite || EndsScript(failure))
        {
            End(failure, target);
        }

        if (_errorAction is not { } preference)
        {
            WriteError(failure.ToErrorRecord(target));
            return;
        }

        Engine.SetErrorAction(this, preference);
        WriteError(failure.ToErrorRecord(target));
        Engine.StopAtErrors(this);
    }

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
            EndScript(failure.ToErrorRecord(target));
        }

        End(failure.ToErrorRecord(target));
        throw failure;
    }

    /// <summary>Ends the command, and after a failed precondition also the script.</summary>
    private protected void End(ErrorRecord error)
    {
        if (IsPrecondition && !ToleratesErrors)
        {
            EndScript(error);
        }

        ThrowTerminatingError(error);
    }

    private bool Shows(string parameter, string preference) =>
        MyInvocation.BoundParameters.ContainsKey(parameter)
        || GetVariableValue(preference) is not ActionPreference.SilentlyContinue;

    /// <summary>A terminating error ends only its statement. This reports the error as with -ErrorAction
    /// Stop, which also ends the script unless it catches the error.</summary>
    private void EndScript(ErrorRecord error)
    {
        Engine.StopAtErrors(this);
        WriteError(error);
    }
}
