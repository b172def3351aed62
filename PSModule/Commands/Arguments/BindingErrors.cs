using System.Management.Automation;
using System.Runtime.ExceptionServices;
using System.Threading;

namespace Kv.PowerShell.Commands;

/// <summary>Makes an invalid argument of a cmdlet that writes end the script, such as an unset variable or a
/// mistyped parameter. PowerShell refuses these before the cmdlet runs, and ends only the statement. It wraps
/// whatever an attribute throws, so its own exception can be reached only while it is being thrown.</summary>
internal static class BindingErrors
{
    private static int _isObserving;

    /// <summary>Must be called before the arguments of the first cmdlet are bound.</summary>
    public static void Observe()
    {
        if (Interlocked.Exchange(ref _isObserving, 1) == 0)
        {
            AppDomain.CurrentDomain.FirstChanceException += OnException;
        }
    }

    /// <summary>Runs for every exception of the process, so it must be fast and must not fail.</summary>
    private static void OnException(object? sender, FirstChanceExceptionEventArgs thrown)
    {
        if (thrown.Exception is ParameterBindingException error
            && error.CommandInvocation?.MyCommand is CmdletInfo cmdlet
            && cmdlet.ImplementingType.IsSubclassOf(typeof(KvCommandBase))
            && KvCommandBase.Writes(cmdlet.ImplementingType))
        {
            // The script then ends as it does after a throw statement.
            error.WasThrownFromThrowStatement = true;
        }
    }
}
