using System;
using System.Collections;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using System.Management.Automation.Runspaces;
using System.Reflection;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Local;

/// <summary>All private members of PowerShell that the module uses. None of them has a public equivalent.
/// Engine.Tests.ps1 checks that each member exists in every PowerShell that is tested.</summary>
internal static class Engine
{
    private const BindingFlags Instance =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly Member CurrentItem = new("Internal.InternalCommand", "CurrentPipelineObject");
    private static readonly Member ErrorAction = new("MshCommandRuntime", "ErrorAction");
    private static readonly Member CurrentPipeline = new("Runspaces.Runspace", "GetCurrentlyRunningPipeline");

    // Only Use-KvLock and Use-KvLease need the following members, to stop their script.
    private static readonly Member Stopper = new("Runspaces.LocalPipeline", "Stopper");
    private static readonly Member StackLock = new("Runspaces.PipelineStopper", "_syncRoot");
    private static readonly Member Stack = new("Runspaces.PipelineStopper", "_stack");
    private static readonly Member Stopping = new("Runspaces.PipelineStopper", "IsStopping");
    private static readonly Member StopProcessor = new("Internal.PipelineProcessor", "Stop");
    private static readonly Member Commands = new("Internal.PipelineProcessor", "_commands");
    private static readonly Member Program = new("NativeCommandProcessor", "_nativeProcess");

    public static readonly Member[] Members =
    [
        CurrentItem, ErrorAction, CurrentPipeline,
        Stopper, StackLock, Stack, Stopping, StopProcessor, Commands, Program,
    ];

    /// <summary>Returns the item itself, whereas parameters may have only its properties.</summary>
    public static PSObject? PipedItem(Cmdlet command) => CurrentItem.Read(command) as PSObject;

    /// <summary>Treats the command's next error as with -ErrorAction Stop. A throw statement is no
    /// substitute, because $ErrorActionPreference can suppress it.</summary>
    public static void StopAtErrors(Cmdlet command) => SetErrorAction(command, ActionPreference.Stop);

    public static ActionPreference ErrorActionOf(Cmdlet command) =>
        (ActionPreference)ErrorAction.Read(command.CommandRuntime)!;

    public static void SetErrorAction(Cmdlet command, ActionPreference action) =>
        ErrorAction.Write(command.CommandRuntime, action);

    /// <summary>Returns null for an idle runspace. The public RunspaceAvailability is wrong after a nested
    /// invocation.</summary>
    public static object? PipelineOf(Runspace runspace) => CurrentPipeline.Read(runspace);

    /// <summary>The pipelines that an invocation is running, and the flag that makes its statements fail
    /// outside of finally blocks.</summary>
    internal sealed class PipelineStack
    {
        private readonly object _stopper;
        private readonly ICollection _stack;
        private readonly MethodInfo _pop;

        /// <summary>Resolves the stack of the current thread's invocation.</summary>
        /// <exception cref="KvValueException">This PowerShell lacks one of the members.</exception>
        public PipelineStack()
        {
            Array.ForEach(Members, static member => member.Require());
            _stopper = Stopper.Read(PipelineOf(Runspace.DefaultRunspace)!)!;
            _stack = (ICollection)Stack.Read(_stopper)!;
            _pop = _stack.GetType().GetMethod(nameof(Stack<>.Pop));
            Gate = StackLock.Read(_stopper)!;
        }

        /// <summary>While a thread holds this lock, no pipeline starts or ends.</summary>
        public object Gate { get; }

        public int Count => _stack.Count;

        public IEnumerable<object> OutermostFirst => _stack.Cast<object>().Reverse();

        public bool IsStopping
        {
            get => Stopping.Read(_stopper) is true;
            set => Stopping.Write(_stopper, value);
        }

        public static void Stop(object pipeline) => StopProcessor.Read(pipeline);

        /// <summary>Returns the processes that a pipeline has created for its native commands.</summary>
        public static IEnumerable<System.Diagnostics.Process> ProgramsOf(object pipeline) =>
            new ArrayList((ICollection?)Commands.Read(pipeline) ?? Array.Empty<object>())
                .Cast<object>()
                .Where(Program.BelongsTo)
                .Select(Program.Read)
                .OfType<System.Diagnostics.Process>();

        public void Pop() => _pop.Invoke(_stack, null);
    }

    /// <summary>A property, a field or a method without parameters, which is looked up once.</summary>
    internal sealed class Member
    {
        private readonly Type? _type;

        public Member(string type, string name)
        {
            Name = $"{type}.{name}";
            _type = typeof(PSObject).Assembly.GetType($"System.Management.Automation.{type}");
            // Some fields have no underscore in Windows PowerShell.
            var field = _type?.GetField(name, Instance) ?? _type?.GetField(name.TrimStart('_'), Instance);
            Info = _type?.GetProperty(name, Instance)
                ?? _type?.GetMethod(name, Instance, null, [], null)
                ?? (MemberInfo?)field;
        }

        public string Name { get; }

        /// <summary>Null if this PowerShell lacks the member.</summary>
        public MemberInfo? Info { get; }

        public bool BelongsTo(object? target) => _type?.IsInstanceOfType(target) == true;

        /// <summary>Returns the value of the property or field, or calls the method.</summary>
        public object? Read(object target) => Require() switch
        {
            PropertyInfo property => property.GetValue(target),
            FieldInfo field => field.GetValue(target),
            var method => ((MethodInfo)method).Invoke(target, null),
        };

        public void Write(object target, object value) => ((PropertyInfo)Require()).SetValue(target, value);

        public MemberInfo Require() => Info ?? throw new KvValueException(
            KvErrorId.PowerShellUnsupported,
            ErrorCategory.NotImplemented,
            $"The command needs PowerShell's internal member {Name}, which this version of PowerShell lacks. "
            + "Update the module Kv, or use another version of PowerShell.")
        {
            EndsCommand = true,
        };
    }
}
