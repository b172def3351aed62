using System.Collections.Generic;
using System.Management.Automation;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets that run the kvnode program and wait for its end.</summary>
public abstract class NodeProgramCommandBase : KvCommandBase
{
    /// <summary>The kvnode program. By default, it is searched for in the variable KVNODE, the folder next to the module's, the
    /// PATH, and the module's package.</summary>
    [Parameter]
    [NotEmpty]
    public string? NodePath { get; set; }

    /// <summary>The full path of the program.</summary>
    /// <exception cref="Errors.KvNodeException">The program was not found.</exception>
    private protected string Program => NodeProgram.Find(this, NodePath);

    /// <summary>Runs the program, shows the elapsed time and the program's warnings, and returns its output.</summary>
    /// <exception cref="Errors.KvNodeException">The program failed. The exception has this error id and the program's
    /// message.</exception>
    private protected string RunProgram(string activity, string errorId, IEnumerable<string> arguments) =>
        RunProgram(Program, activity, errorId, arguments).Text;
}
