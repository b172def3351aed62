// The real PowerShell engine in this process with the imported module. It only has the core cmdlets, so scripts use .Count and
// indexes instead of Measure-Object and Select-Object.

using System.Management.Automation;
using System.Management.Automation.Runspaces;

namespace PSModule.Tests.Hosting;

internal sealed class Shell : IDisposable
{
    private readonly Runspace _runspace;

    /// <summary>Opens a first runspace alone. If the first runspaces of a process open at the same time, PowerShell sometimes leaves
    /// one without drives, and prints that the current directory does not exist.</summary>
    static Shell()
    {
        using var first = RunspaceFactory.CreateRunspace(InitialSessionState.CreateDefault2());
        first.Open();
    }

    public Shell(Action<InitialSessionState>? adjust = null)
    {
        var state = InitialSessionState.CreateDefault2();
        state.ImportPSModule([TestPaths.Manifest]);
        adjust?.Invoke(state);
        if (OperatingSystem.IsWindows())
        {
            state.ExecutionPolicy = Microsoft.PowerShell.ExecutionPolicy.Bypass;
        }

        _runspace = RunspaceFactory.CreateRunspace(Host, state);
        _runspace.Open();
        Run(Harness.Pwsh.TimeoutScript).WithoutErrors();
    }

    public TestHost Host { get; } = new();

    public Runspace Runspace => _runspace;

    /// <summary>Runs a script with the arguments as $a, $b and so on. Errors include a terminating error.</summary>
    public ShellResult Run(string script, params object?[] arguments)
    {
        using var shell = Create(script, arguments);
        IReadOnlyList<PSObject> output;
        var errors = new List<ErrorRecord>();
        try
        {
            output = [.. shell.Invoke()];
        }
        catch (RuntimeException exception)
        {
            output = [];
            errors.Add(exception.ErrorRecord);
        }

        errors.InsertRange(0, shell.Streams.Error);
        return new ShellResult(
            output,
            errors,
            [.. shell.Streams.Warning.Select(static w => w.Message)],
            [.. shell.Streams.Verbose.Select(static v => v.Message)]);
    }

    /// <summary>Creates a script that can be started in the background.</summary>
    public PowerShell Create(string script, params object?[] arguments)
    {
        for (var i = 0; i < arguments.Length; i++)
        {
            _runspace.SessionStateProxy.SetVariable(((char)('a' + i)).ToString(), arguments[i]);
        }

        var shell = PowerShell.Create(_runspace);
        shell.AddScript(script);
        return shell;
    }

    public void Dispose() => _runspace.Dispose();
}
