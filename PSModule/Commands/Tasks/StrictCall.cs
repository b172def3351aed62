using System.Management.Automation;

namespace Kv.PowerShell.Commands;

/// <summary>Calls the script of a task so that its first error ends it, wherever that error occurs.</summary>
/// <remarks>The caller, each module and each closure has its own chain of scopes. Only the global scope
/// belongs to all of them.</remarks>
internal sealed class StrictCall : IDisposable
{
    /// <summary>Only the exit code counts. With Stop, Windows PowerShell would end the program at its first
    /// line on a redirected standard error.</summary>
    private const string ProgramPreferences =
        $"${ErrorPreference} = 'Continue'; ${ProgramPreference} = $false; ";

    private const string ErrorPreference = "ErrorActionPreference";

    /// <summary>PowerShell 7.4 and later turn a nonzero exit code into an error.</summary>
    private const string ProgramPreference = "PSNativeCommandUseErrorActionPreference";

    private const string Preferences = $"${ErrorPreference} = 'Stop'; ${ProgramPreference} = $true; ";

    /// <summary>Outside of a try block, PowerShell continues after errors such as an unknown
    /// command.</summary>
    private const string BlockCall =
        Preferences + "$_ = $args[1]; try { & $args[0] $args[1] } catch { throw }";

    private const string FileCall = Preferences
        + "$_ = $args[1]; $KvTaskArguments = $args[2]; try { & $args[0] @KvTaskArguments } catch { throw }";

    private readonly SessionState _session;
    private readonly List<string> _created = [];

    private StrictCall(SessionState session, params object[] words) => (_session, Words) = (session, words);

    /// <summary>A script block, followed by its arguments.</summary>
    public object[] Words { get; }

    public TemporaryVariables Variables { get; } = new();

    public static StrictCall OfBlock(SessionState session, ScriptBlock block, object run)
    {
        var wrapper = ScriptBlock.Create(BlockCall);
        var call = new StrictCall(session, block.Module?.NewBoundScriptBlock(wrapper) ?? wrapper, block, run);
        call.AddPreferences(call.FindGlobal);
        if (block.Module is null && session.Module is not null)
        {
            // A module has passed on its caller's block. The wrapper cannot run in that caller's scopes.
            call.AddPreferences(call.FindOutsideModules);
            call.Variables.Add(call.FindOutsideModules("_"), run);
        }

        return call;
    }

    public static StrictCall OfScript(
        SessionState session, CommandInfo script, object run, object?[] arguments)
    {
        var call = new StrictCall(session, ScriptBlock.Create(FileCall), script, run, arguments);
        call.AddPreferences(call.FindGlobal);
        return call;
    }

    public static StrictCall OfProgram(SessionState session, CommandInfo program, object?[] arguments)
    {
        // On Unix, PowerShell expands the wildcards of every argument that has no quotes.
        var quoted = string.Concat(arguments.Select((_, index) => $" \"$($args[1][{index}])\""));
        var call = ProgramPreferences + $"try {{ & $args[0]{quoted} }} catch {{ throw }}";
        return new(session, ScriptBlock.Create(call), program, arguments);
    }

    /// <summary>Returns whether an error comes from the call itself.</summary>
    public bool HasRaised(ErrorRecord error) => error.InvocationInfo?.Line == Words[0].ToString();

    public void Dispose() => _created.ForEach(_session.PSVariable.Remove);

    private void AddPreferences(Func<string, PSVariable> find)
    {
        Variables.Add(find(ErrorPreference), ActionPreference.Stop);
        Variables.Add(find(ProgramPreference), true);
    }

    private PSVariable FindGlobal(string name)
    {
        var path = $"global:{name}";
        if (_session.PSVariable.Get(path) is null)
        {
            _session.PSVariable.Set(path, null);
            _created.Add(path);
        }

        return _session.PSVariable.Get(path);
    }

    private PSVariable FindOutsideModules(string name)
    {
        // The search starts at the innermost script, so that script must not belong to a module.
        var found = _session.InvokeCommand.InvokeScript(
            "& { $args[0].Variable } $args[0]", new OuterVariable(name));
        return found.FirstOrDefault()?.BaseObject as PSVariable ?? FindGlobal(name);
    }

    /// <summary>Constrained Language Mode lets a script read a property, but not call a method.</summary>
    private sealed class OuterVariable(string name)
    {
        public PSVariable? Variable => new PSModuleInfo(false).GetVariableFromCallersModule(name);
    }
}
