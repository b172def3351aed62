using System.Collections;
using System.Diagnostics;
using System.Management.Automation;

namespace Kv.PowerShell.Commands;

/// <summary>Ends the wait for a program that has exited. If PowerShell collects the program's output, it
/// waits until that pipe is closed, which a service that the program has left running never does. PowerShell
/// has no means to cancel this wait, so its thread is interrupted.</summary>
/// <remarks>Create it on the pipeline thread.</remarks>
internal sealed class ProgramEnd
{
    /// <summary>How long the program's last output may take to leave the pipe.</summary>
    private static readonly TimeSpan DrainTime = TimeSpan.FromSeconds(1);

    private readonly Thread _pipeline = Thread.CurrentThread;
    private readonly object _gate = new();
    private readonly Stopwatch _sinceExit = new();
    private bool _isWaiting = true;
    private bool _isInterrupted;
    private int? _exitCode;

    /// <summary>Called regularly on another thread.</summary>
    /// <param name="exitCode">Null while the program runs.</param>
    public void Observe(int? exitCode)
    {
        lock (_gate)
        {
            if (exitCode is not null)
            {
                _exitCode = exitCode;
                _sinceExit.Start();
            }

            var isBlocked = _pipeline.ThreadState.HasFlag(System.Threading.ThreadState.WaitSleepJoin);
            if (_isWaiting && !_isInterrupted && isBlocked && _sinceExit.Elapsed > DrainTime)
            {
                _isInterrupted = true;
                _pipeline.Interrupt();
            }
        }
    }

    /// <summary>Passes output to the caller's commands, whose own waits must not be interrupted.</summary>
    public void Write(Action write)
    {
        Pause();
        if (_isInterrupted)
        {
            // The line comes from the service, and has arrived at the moment of the interruption.
            throw new ThreadInterruptedException();
        }

        write();
        lock (_gate)
        {
            _isWaiting = true;
        }
    }

    /// <summary>Runs the program's pipeline. After an interruption, the session looks as if PowerShell had
    /// seen the program's end.</summary>
    public void Run(Action pipeline, SessionState session)
    {
        try
        {
            pipeline();
        }
        catch (Exception problem) when (IsInterruption(problem))
        {
            session.PSVariable.Set("global:LASTEXITCODE", _exitCode);
            if (session.PSVariable.GetValue("global:Error") is IList { Count: > 0 } errors
                && errors[0] is ErrorRecord newest && IsInterruption(newest.Exception))
            {
                errors.RemoveAt(0);
            }
        }
        finally
        {
            Pause();
        }
    }

    private bool IsInterruption(Exception problem) =>
        _isInterrupted && problem.GetBaseException() is ThreadInterruptedException;

    /// <summary>Allows no further interruption, and takes one that has not reached a wait yet.</summary>
    private void Pause()
    {
        try
        {
            lock (_gate)
            {
                _isWaiting = false;
            }

            Thread.Sleep(0);
        }
        catch (ThreadInterruptedException) when (_isInterrupted)
        {
            // There is only one interruption.
        }
    }
}
