using System;
using System.Linq;
using System.Management.Automation;
using System.Management.Automation.Runspaces;
using System.Threading;
using System.Threading.Tasks;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Commands;

/// <summary>Stops a script block as Ctrl-C does, but not its caller. PowerShell has a stack of the running
/// pipelines, and a flag that makes statements fail outside of finally blocks. This class sets the flag, and
/// stops only the pipelines above the caller's. A nested PowerShell instance could be stopped directly, but
/// would lose the caller's redirections and error handling.</summary>
internal sealed class BlockStopper : IDisposable
{
    /// <summary>How long killing the programs may delay the shell's exit.</summary>
    private static readonly TimeSpan AbortLimit = TimeSpan.FromSeconds(10);

    /// <summary>How long an aborted block stays suspended. The process normally exits much sooner.</summary>
    private static readonly TimeSpan ExitTime = TimeSpan.FromSeconds(5);

    private readonly Invocation _invocation = Invocation.Current;
    private readonly Engine.PipelineStack _stack = new();
    private readonly CleanupBlocks _cleanup = new();
    private readonly object _gate = new();
    private readonly int _callerDepth;
    private readonly Debugger _debugger = Runspace.DefaultRunspace.Debugger;
    private readonly int _callerFrames;
    private readonly CommandInvocationIntrinsics _commands;
    private readonly ShellExit? _exit;
    private int? _outputDepth;
    private bool _isRequested;
    private volatile bool _isAborted;

    /// <summary>Create it on the pipeline thread, before the block starts.</summary>
    public BlockStopper(CommandInvocationIntrinsics commands)
    {
        _commands = commands;
        _callerFrames = _debugger.GetCallStack().Count();
        _callerDepth = _stack.Count;
        if (_invocation.ExitHandler is null)
        {
            _invocation.ExitHandler = _exit = new ShellExit(Abort);
        }
    }

    public bool HasStopped { get; private set; }

    /// <summary>Returns the ids of the programs in the block's pipelines, on any thread.</summary>
    public int[] FindPrograms()
    {
        lock (_stack.Gate)
        {
            var programs = PipelinesBelow(int.MaxValue).SelectMany(Engine.PipelineStack.ProgramsOf);
            return [.. programs.Select(IdOf).OfType<int>()];
        }
    }

    /// <summary>Returns the exit code of the block's only program, on any thread; null while it
    /// runs.</summary>
    public int? FindExitCode()
    {
        lock (_stack.Gate)
        {
            var program = PipelinesBelow(_outputDepth ?? int.MaxValue)
                .SelectMany(Engine.PipelineStack.ProgramsOf).FirstOrDefault();
            try
            {
                return program is { HasExited: true } ? program.ExitCode : null;
            }
            catch (InvalidOperationException)
            {
                // The program has not started yet, or PowerShell has disposed it.
                return null;
            }
        }
    }

    public void Dispose()
    {
        _commands.PreCommandLookupAction -= OnCommand;
        if (_exit is not null)
        {
            _exit.Dispose();
            _invocation.ExitHandler = null;
        }
    }

    /// <summary>Stops the block, from any thread, and returns false if that has to wait. A finally block
    /// completes first, because its end resets the flag. While the caller's commands process output, the
    /// block is suspended, so only its programs end at once.</summary>
    public bool TryStop()
    {
        lock (_gate)
        {
            if (!_isRequested)
            {
                _isRequested = true;
                _commands.PreCommandLookupAction += OnCommand;
            }

            if (_stack.IsStopping
                || _debugger.GetCallStack().Reverse().Skip(_callerFrames).Any(_cleanup.IsRunningIn))
            {
                return HasStopped;
            }

            object[] pipelines;
            lock (_stack.Gate)
            {
                pipelines = PipelinesBelow(_outputDepth ?? int.MaxValue);
                if (_outputDepth is null)
                {
                    HasStopped = true;
                    _stack.IsStopping = true;
                }
            }

            KillPrograms(pipelines);
            if (_outputDepth is null)
            {
                Array.ForEach(pipelines, Engine.PipelineStack.Stop);
            }

            return HasStopped;
        }
    }

    /// <summary>Passes output to the caller's commands, which the flag would also stop.</summary>
    public void Write(Action write)
    {
        lock (_gate)
        {
            if (_stack.IsStopping)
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
                    TryStop();
                }
            }
        }
    }

    /// <summary>Lets the caller continue after the block has ended, unless the user has pressed Ctrl-C or the
    /// shell is exiting.</summary>
    public void Resume()
    {
        lock (_stack.Gate)
        {
            if (_isAborted || _invocation.State != PSInvocationState.Running)
            {
                throw new PipelineStoppedException();
            }

            _stack.IsStopping = false;
            // Pipelines stay on the stack while the flag is set.
            while (_stack.Count > _callerDepth)
            {
                _stack.Pop();
            }
        }
    }

    private static int? IdOf(System.Diagnostics.Process program)
    {
        try
        {
            return program.Id;
        }
        catch (InvalidOperationException)
        {
            // The program has not started yet, or PowerShell has disposed it.
            return null;
        }
    }

    /// <summary>PowerShell would leave the children of a program running, because Ctrl-C reaches them
    /// directly.</summary>
    private static void KillPrograms(object[] pipelines)
    {
        foreach (var program in pipelines.SelectMany(Engine.PipelineStack.ProgramsOf))
        {
            ProcessTree.Kill(program);
        }
    }

    /// <summary>Kills the block's programs because the shell is exiting, even those of a finally block. The
    /// block is suspended until the exit, so that it cannot start another program. If the host cancels the
    /// exit, the block and its caller stop as after Ctrl-C.</summary>
    private void Abort()
    {
        var killed = new TaskCompletionSource<bool>();
        _ = Task.Factory.StartNew(
            () =>
            {
                lock (_stack.Gate)
                {
                    _isAborted = true;
                    _stack.IsStopping = true;
                    var pipelines = PipelinesBelow(int.MaxValue);
                    KillPrograms(pipelines);
                    Array.ForEach(pipelines, Engine.PipelineStack.Stop);
                    killed.SetResult(true);
                    Thread.Sleep(ExitTime);
                }
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);
        killed.Task.Wait(AbortLimit);
    }

    /// <summary>Returns the block's pipelines up to a depth of the stack, innermost first.</summary>
    private object[] PipelinesBelow(int depth) =>
        [.. _stack.OutermostFirst.Take(depth).Skip(_callerDepth).Reverse()];

    /// <summary>Keeps the first command after a finally block from starting.</summary>
    private void OnCommand(object sender, CommandLookupEventArgs lookup)
    {
        if (_outputDepth is null)
        {
            TryStop();
        }
    }
}
