using System.Linq;
using System.Management.Automation;
using System.Management.Automation.Language;
using System.Management.Automation.Runspaces;

namespace Kv.PowerShell.Commands;

/// <summary>Finds out whether a cmdlet's output goes to another command of the user, which must not be
/// stopped together with the cmdlet's script.</summary>
internal static class Downstream
{
    /// <summary>Call this on the pipeline thread.</summary>
    public static bool Exists(PSCmdlet command)
    {
        var frames = Runspace.DefaultRunspace.Debugger.GetCallStack().ToList();

        // The outermost call is followed only by the host's Out-Default.
        var outermost = frames.LastOrDefault()?.InvocationInfo;
        var calls = frames.Select(static frame => frame.InvocationInfo).Where(call => call != outermost);
        var statements = frames.ConvertAll(static frame => frame.Position);
        return calls.Append(command.MyInvocation)
                .Any(static one => one?.PipelinePosition < one?.PipelineLength)
            || statements.Zip(statements.Skip(1), HasPipeAfter).Any(static hasPipe => hasPipe);
    }

    /// <summary>The script block of a command such as ForEach-Object has no call of its own. Its statement
    /// lies inside the statement with the pipeline.</summary>
    private static bool HasPipeAfter(IScriptExtent? inner, IScriptExtent? outer) =>
        inner is not null
        && outer is not null
        && inner.File == outer.File
        && outer.StartOffset <= inner.StartOffset
        && inner.EndOffset <= outer.EndOffset
        && outer.Text.IndexOf('|', inner.EndOffset - outer.StartOffset) >= 0;
}
