using System;
using System.ComponentModel;
using System.Diagnostics;
using System.Linq;
using System.Management.Automation;
using System.Management.Automation.Language;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Tasks;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Commands;

/// <summary>Runs a user's script that depends on a lock or a lease, and reacts to the loss while the script
/// runs. Its output is passed on immediately, and its errors become errors of the cmdlet.</summary>
/// <param name="owner">The cmdlet.</param>
/// <param name="isLost">Returns what is known without a request.</param>
/// <param name="check">Updates that with a request.</param>
internal sealed class LeasedScript(KvCommandBase owner, Func<bool> isLost, Func<Task> check)
{
    private const string Call = "$_ = $args[1]; & $args[0] $args[1]";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly object _gate = new();

    /// <summary>Returns false if it must be called again. Null unless the script is running.</summary>
    private Func<bool>? _handleLoss;

    /// <summary>Call this before taking the lock or lease for a script that must be stoppable.</summary>
    /// <exception cref="KvValueException">This PowerShell lacks a member that stopping needs.</exception>
    public static void RequireStoppable() => _ = new Engine.PipelineStack();

    /// <param name="script">The script.</param>
    /// <param name="argument">Available as $_ and as the first parameter.</param>
    /// <param name="stopsOnLoss">Whether a loss stops the script, instead of causing a warning.</param>
    /// <param name="subject">The lock or lease in that warning.</param>
    public void Run(ScriptBlock script, object argument, bool stopsOnLoss, string subject)
    {
        if (stopsOnLoss)
        {
            RunUntilLost([ScriptBlock.Create(Call), script, argument], new());
            return;
        }

        var warning = $"{subject} was lost. The script keeps running because of -StopOnLoss:$false.";
        var preference = owner.MyInvocation.BoundParameters.TryGetValue("WarningAction", out var given)
            ? given
            : owner.GetVariableValue("WarningPreference");
        var isSilent = LanguagePrimitives.TryConvertTo<ActionPreference>(preference, out var action)
            && action is ActionPreference.SilentlyContinue or ActionPreference.Ignore;
        // Only the pipeline thread can write to the cmdlet's warning stream.
        var console = isSilent ? null : owner.Host.UI;
        Run([[ScriptBlock.Create(Call), script, argument]], () =>
        {
            console?.WriteWarningLine(Printable.Text(warning));
            return true;
        });
    }

    /// <summary>Stops the script or warns, from any thread. Does nothing after the script has
    /// ended.</summary>
    public void HandleLoss()
    {
        lock (_gate)
        {
            if (_handleLoss?.Invoke() == true)
            {
                _handleLoss = null;
            }
        }
    }

    /// <param name="call">A script block, followed by its arguments.</param>
    /// <param name="variables">Apply to the script, but not to the commands that receive its output.</param>
    /// <param name="program">For a script that only calls one program.</param>
    public void RunUntilLost(object[] call, TemporaryVariables variables, ProgramEnd? program = null)
    {
        using var stopper = new BlockStopper(owner.SessionState.InvokeCommand);
        using var tie = TieProgramsToShell();
        Action<Action> pass = write => stopper.Write(() => variables.Without(write));
        Action<Action> guarded = program is null ? pass : write => program.Write(() => pass(write));
        object[] output = [new CmdletInfo("Write-KvOutput", typeof(OutputCommand)), guarded];
        Action poll = () =>
        {
            (tie as ShellWatchdog)?.Watch(stopper.FindPrograms());
            program?.Observe(stopper.FindExitCode());
        };
        try
        {
            // With a pipe, PowerShell would also wait for the services that the script's programs start.
            object[][] commands = Downstream.Exists(owner) ? [call, output] : [call];
            variables.With(() => Run(commands, stopper.TryStop, poll, program));
        }
        catch (PipelineStoppedException) when (stopper.HasStopped && !owner.Stop.IsCancellationRequested)
        {
            // The cmdlet reports the loss.
        }
        finally
        {
            // An enclosing Use-KvLock may have stopped this one.
            if (stopper.HasStopped && !owner.Stop.IsCancellationRequested)
            {
                stopper.Resume();
            }
        }
    }

    /// <summary>Returns an object until whose disposal the script's programs end with the shell. macOS has no
    /// means for that.</summary>
    private IDisposable? TieProgramsToShell()
    {
        try
        {
            if (NodeProcess.IsWindows)
            {
                return new ShellJob();
            }

            return RuntimeInformation.IsOSPlatform(OSPlatform.Linux) ? new ShellWatchdog() : null;
        }
        catch (Win32Exception problem)
        {
            owner.WriteWarning(
                $"If this shell is killed, the programs of the script keep running: {problem.Message}");
            return null;
        }
    }

    /// <summary>Builds a pipeline from commands, each followed by its arguments. They are constants of the
    /// syntax tree, because Constrained Language Mode allows no variables in a steppable pipeline. Every
    /// script block still runs in its own language mode.</summary>
    public static SteppablePipeline Compose(object[][] commands)
    {
        var extent = ScriptBlock.Create(Call).Ast.Extent;
        var calls = commands
            .Select(words => words.Select(word => new ConstantExpressionAst(extent, word)))
            .Select(words => new CommandAst(extent, words, TokenKind.Ampersand, null));
        var body = new StatementBlockAst(extent, [new PipelineAst(extent, calls)], null);
        return new ScriptBlockAst(extent, null, body, false)
            .GetScriptBlock()
            .GetSteppablePipeline(CommandOrigin.Internal);
    }

    private void Run(
        object[][] commands, Func<bool> handleLoss, Action? poll = null, ProgramEnd? program = null)
    {
        using var pipeline = Compose(commands);
        using var ended = new ManualResetEventSlim();
        _handleLoss = handleLoss;

        // The script may block the thread pool.
        var monitor = Task.Factory.StartNew(
            () => Monitor(ended, poll),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);
        try
        {
            if (program is null)
            {
                RunSteps();
            }
            else
            {
                program.Run(RunSteps, owner.SessionState);
            }
        }
        finally
        {
            lock (_gate)
            {
                _handleLoss = null;
            }

            ended.Set();
            monitor.GetAwaiter().GetResult();
        }

        void RunSteps()
        {
            pipeline.Begin(owner);
            pipeline.Process();
            pipeline.End();
        }
    }

    private void Monitor(ManualResetEventSlim ended, Action? poll)
    {
        var (checking, sinceCheck) = (Task.CompletedTask, Stopwatch.StartNew());
        while (!ended.Wait(PollInterval) && !owner.Stop.IsCancellationRequested)
        {
            poll?.Invoke();
            if (isLost())
            {
                HandleLoss();
            }
            else if (checking.IsCompleted && sinceCheck.Elapsed >= CheckInterval)
            {
                checking = Task.Run(check);
                sinceCheck.Restart();
            }
        }
    }

    /// <summary>The last command of a script that may be stopped.</summary>
    [Cmdlet(VerbsCommunications.Write, "KvOutput")]
    private sealed class OutputCommand : Cmdlet
    {
        [Parameter(ValueFromPipeline = true)]
        public PSObject? InputObject { get; set; }

        [Parameter(Position = 0)]
        public object? Pass { get; set; }

        protected override void ProcessRecord() =>
            ((Action<Action>)PSObject.AsPSObject(Pass).BaseObject)(() => WriteObject(InputObject));
    }
}
