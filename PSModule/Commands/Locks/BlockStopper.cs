using System;
using System.Collections;
using System.ComponentModel;
using System.Diagnostics;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Commands;

/// <summary>Stops a script block as Ctrl-C does, but not its caller. PowerShell has a stack of the running
/// pipelines, and a flag that makes statements fail outside of finally blocks. This class sets the flag, and stops
/// only the pipelines above the caller's. A nested PowerShell instance could be stopped directly, but would lose
/// the caller's redirections and error handling.</summary>
internal sealed class BlockStopper
{
    private const string Flag = "IsStopping";

    private readonly object _invocation = Engine.RunningPipeline;
    private readonly object _gate = new();
    private readonly object _stopper;
    private readonly object _stackLock;
    private readonly ICollection _stack;
    private readonly int _callerDepth;
    private int? _outputDepth;
    private bool _isRequested;

    /// <summary>Create it on the pipeline thread, before the block starts.</summary>
    public BlockStopper()
    {
        _stopper = Engine.Get(_invocation, "Stopper")!;
        _stackLock = Engine.Get(_stopper, "_syncRoot")!;
        _stack = (ICollection)Engine.Get(_stopper, "_stack")!;
        _callerDepth = _stack.Count;
    }

    public bool HasStopped { get; private set; }

    /// <summary>Stops the block, from any thread. While the caller's commands process its output, the block is
    /// suspended, so only its programs end at once.</summary>
    public void Stop()
    {
        lock (_gate)
        {
            _isRequested = true;
            object[] pipelines;
            lock (_stackLock)
            {
                pipelines = [.. _stack.Cast<object>().Reverse().Take(_outputDepth ?? int.MaxValue).Skip(_callerDepth).Reverse()];
                if (_outputDepth is null)
                {
                    HasStopped = true;
                    Engine.Set(_stopper, Flag, true);
                }
            }

            Array.ForEach(pipelines, KillPrograms);
            if (HasStopped)
            {
                Array.ForEach(pipelines, static pipeline => Engine.Call(pipeline, "Stop"));
            }
        }
    }

    /// <summary>Passes output to the caller's commands, which the flag would also stop.</summary>
    public void Write(Action write)
    {
        lock (_gate)
        {
            if (Engine.Get(_stopper, Flag) is true)
            {
                throw new PipelineStoppedException();
            }

            _outputDepth = _stack.Count;
        }

        try
        {
            write();
        }
        finally
        {
            lock (_gate)
            {
                _outputDepth = null;
                if (_isRequested && !HasStopped)
                {
                    Stop();
                }
            }
        }
    }

    /// <summary>Lets the caller continue after the block has ended, unless the user has pressed Ctrl-C.</summary>
    public void Resume()
    {
        if (Engine.StateOf(_invocation) != PSInvocationState.Running)
        {
            throw new PipelineStoppedException();
        }

        lock (_stackLock)
        {
            Engine.Set(_stopper, Flag, false);
            // Pipelines stay on the stack while the flag is set.
            while (_stack.Count > _callerDepth)
            {
                Engine.Call(_stack, "Pop");
            }
        }
    }

    /// <summary>PowerShell would leave the children of a program running, because Ctrl-C reaches them
    /// directly.</summary>
    private static void KillPrograms(object pipeline)
    {
        // Windows PowerShell lacks this method, and ends the children itself.
        var killTree = typeof(Process).GetMethod(nameof(Process.Kill), [typeof(bool)]);
        var commands = new ArrayList((ICollection?)Engine.Get(pipeline, "_commands") ?? Array.Empty<object>());
        foreach (var command in commands)
        {
            if (command?.GetType().Name != "NativeCommandProcessor" || Engine.Get(command, "_nativeProcess") is not Process program)
            {
                continue;
            }

            try
            {
                killTree?.Invoke(program, [true]);
            }
            catch (Exception problem) when (problem.InnerException is InvalidOperationException or Win32Exception or AggregateException)
            {
                // The program has ended, or belongs to another user.
            }
        }
    }
}
