using System;
using System.Collections.Generic;
using System.Management.Automation;
using System.Management.Automation.Runspaces;
using System.Reflection;

namespace Kv.PowerShell.Local;

/// <summary>The parts of PowerShell's engine that have no public interface.</summary>
internal static class Engine
{
    private const BindingFlags Members = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly PropertyInfo? CurrentItem = typeof(Cmdlet)
        .GetProperty("CurrentPipelineObject", Members);

    /// <summary>The invocation to which the current thread belongs. PowerShell Standard lacks its
    /// type.</summary>
    public static object RunningPipeline => PipelineOf(Runspace.DefaultRunspace)!;

    /// <summary>Returns null for an idle runspace. Its RunspaceAvailability is wrong after a nested
    /// invocation.</summary>
    public static object? PipelineOf(Runspace runspace) => Call(runspace, "GetCurrentlyRunningPipeline");

    /// <summary>Returns the state of a <see cref="RunningPipeline"/>, whose enumeration has the same
    /// values.</summary>
    public static PSInvocationState StateOf(object pipeline) =>
        (PSInvocationState)Get(Get(pipeline, "PipelineStateInfo")!, "State")!;

    /// <summary>Returns the item itself, whereas parameters may have only its properties.</summary>
    public static PSObject? PipedItem(Cmdlet command) => CurrentItem?.GetValue(command) as PSObject;

    /// <summary>Returns the table of a runspace's global variables, which outlives the runspace.</summary>
    public static IDictionary<string, PSVariable> Globals(Runspace runspace)
    {
        var state = Get(Get(runspace, "ExecutionContext")!, "TopLevelSessionState")!;
        return (IDictionary<string, PSVariable>)Get(Get(state, "GlobalScope")!, "Variables")!;
    }

    public static void StopAtErrors(Cmdlet command) =>
        Set(command.CommandRuntime, "ErrorAction", ActionPreference.Stop);

    /// <summary>Makes an error end the script instead of only its statement, as with -ErrorAction
    /// Stop.</summary>
    public static void EndScriptAt(RuntimeException error) => Set(error, "SuppressPromptInInterpreter", true);

    /// <summary>Reads a property or a field. Some fields have no underscore in Windows PowerShell.</summary>
    /// <exception cref="MissingMemberException">This version of PowerShell lacks it.</exception>
    public static object? Get(object target, string name)
    {
        var type = target.GetType();
        if (type.GetProperty(name, Members) is { } property)
        {
            return property.GetValue(target);
        }

        if ((type.GetField(name, Members) ?? type.GetField(name.TrimStart('_'), Members)) is { } field)
        {
            return field.GetValue(target);
        }

        throw new MissingMemberException(type.Name, name);
    }

    public static void Set(object target, string property, object value) =>
        target.GetType().GetProperty(property, Members).SetValue(target, value);

    public static object? Call(object target, string method) =>
        target.GetType().GetMethod(method, Members, null, [], null).Invoke(target, null);
}
