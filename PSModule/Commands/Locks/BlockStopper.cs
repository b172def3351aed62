using System;
using System.Collections;
using System.ComponentModel;
using System.Linq;
using System.Management.Automation;
using System.Management.Automation.Language;
using System.Management.Automation.Runspaces;
using Kv.PowerShell.Local;
using Process = System.Diagnostics.Process;

namespace Kv.PowerShell.Commands;

/// <summary>Stops a script block as Ctrl-C does, but not its caller. PowerShell has a stack of the running
/// pipelines, and a flag that makes statements fail outside of finally blocks. This class sets the flag, and
/// stops only the pipelines above the caller's. A nested PowerShell instance could be stopped directly, but
/// would lose the caller's redirections and error handling.</summary>
internal sealed class BlockStopper : IDisposable
{
    private const string Flag = "IsStopping";

    private readonly object _invocation = Engine.RunningPipeline;
    private readonly object _gate = new();
    private readonly object _stopper;
    private readonly object _stackLock;
    private readonly ICollection _stack;
    private readonly int _callerDepth;
    private readonly Debugger _debugger = Runspace.DefaultRunspace.Debugger;
    private readonly int _callerFrames;
    private readonly CommandInvocationIntrinsics _commands;
    private int? _outputDepth;
    private bool _isRequested;

    /// <summary>Create it on the pipeline thread, before the block starts.</summary>
    public BlockStopper(CommandInvocationIntrinsics commands)
    {
        _commands = commands;
        _callerFrames = _debugger.GetCallStack().Count();
        _stopper = Engine.Get(_invocation, "Stopper")!;
        _stackLock = Engine.Get(_stopper, "_syncRoot")!;
        _stack = (ICollection)Engine.Get(_stopper, "_stack")!;
        _callerDepth = _stack.Count;
    }

    public bool HasStopped { get; private set; }

    public void Dispose() => _commands.PreCommandLookupAction -= OnCommand;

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

            if (Engine.Get(_stopper, Flag) is true
                || _debugger.GetCallStack().Reverse().Skip(_callerFrames).Any(IsCleaningUp))
            {
                return HasStopped;
            }

            object[] pipelines;
            lock (_stackLock)
            {
                var outermostFirst = _stack.Cast<object>().Reverse().Take(_outputDepth ?? int.MaxValue);
                pipelines = [.. outermostFirst.Skip(_callerDepth).Reverse()];
                if (_outputDepth is null)
                {
                    HasStopped = true;
                    Engine.Set(_stopper, Flag, true);
                }
            }

            Array.ForEach(pipelines, KillPrograms);
            if (_outputDepth is null)
            {
                Array.ForEach(pipelines, static pipeline => Engine.Call(pipeline, "Stop"));
            }

            return HasStopped;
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
                    TryStop();
                }
            }
        }
    }

    /// <summary>Lets the caller continue after the block has ended, unless the user has pressed
    /// Ctrl-C.</summary>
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

    /// <summary>Keeps the first command after a finally block from starting.</summary>
    private void OnCommand(object sender, CommandLookupEventArgs lookup)
    {
        if (_outputDepth is null)
        {
            TryStop();
        }
    }

    private static bool IsCleaningUp(CallStackFrame frame)
    {
        var script = (Engine.Get(Engine.Get(frame, "FunctionContext")!, "_scriptBlock") as ScriptBlock)?.Ast;
        return script?.Find(
            part => IsCleanUp(part) && Contains(part.Extent, frame.Position), true) is not null;

        // Only PowerShell 7.3 and later have clean blocks.
        static bool IsCleanUp(Ast part) =>
            (part.Parent is TryStatementAst statement && statement.Finally == part)
            || (part is NamedBlockAst block && block.BlockKind.ToString() == "Clean");

        static bool Contains(IScriptExtent outer, IScriptExtent inner) =>
            outer.StartOffset <= inner.StartOffset && inner.EndOffset <= outer.EndOffset;
    }

    /// <summary>PowerShell would leave the children of a program running, because Ctrl-C reaches them
    /// directly.</summary>
    private static void KillPrograms(object pipeline)
    {
        // Windows PowerShell lacks this method, and ends the children itself.
        var killTree = typeof(Process).GetMethod(nameof(Process.Kill), [typeof(bool)]);
        var commands = new ArrayList(
            (ICollection?)Engine.Get(pipeline, "_commands") ?? Array.Empty<object>());
        foreach (var command in commands)
        {
            if (command?.GetType().Name != "NativeCommandProcessor"
                || Engine.Get(command, "_nativeProcess") is not Process program)
            {
                continue;
            }

            try
            {
                killTree?.Invoke(program, [true]);
            }
            catch (Exception problem) when (
                problem.InnerException is InvalidOperationException or Win32Exception or AggregateException)
            {
                // The program has ended, or belongs to another user.
            }
        }
    }
}
