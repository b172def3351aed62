using System;
using System.Collections.Generic;
using System.Management.Automation;
using System.Management.Automation.Runspaces;
using System.Runtime.CompilerServices;

namespace Kv.PowerShell.Local;

/// <summary>What a runspace is running: a command line, a job or a parallel iteration. This class uses only
/// public members of PowerShell's class Pipeline, but by name, because PowerShell Standard lacks that
/// class.</summary>
internal sealed class Invocation
{
    private static readonly ConditionalWeakTable<object, Invocation> Known = new();

    private readonly object _pipeline;
    private object? _output;
    private bool _isOutputReadable;
    private volatile int _possibleObjects;

    private Invocation(object pipeline) => _pipeline = pipeline;

    /// <summary>The invocation to which the current thread belongs.</summary>
    public static Invocation Current =>
        Known.GetValue(Engine.PipelineOf(Runspace.DefaultRunspace)!, static pipeline => new(pipeline));

    /// <summary>The enumeration of Pipeline has the same values as this one.</summary>
    public PSInvocationState State => (PSInvocationState)Get(Get(_pipeline, "PipelineStateInfo"), "State");

    public bool IsNested => (bool)Get(_pipeline, "IsNested");

    /// <summary>The handler of the outermost block with -StopOnLoss, which also covers the blocks inside
    /// it.</summary>
    public ShellExit? ExitHandler { get; set; }

    /// <summary>Returns a function that reports whether the invocation may have returned an object since this
    /// call. Text, numbers and other simple values do not count. Call this on the pipeline thread.</summary>
    public Func<bool> WatchOutput()
    {
        if (_output is null)
        {
            _output = Get(_pipeline, "Output");
            // Reading from the stream of Runspace.CreatePipeline would take the output away from its caller.
            // The reader of a PowerShell instance leaves the output in place, and only that one is generic.
            _isOutputReadable = _output.GetType().IsGenericType && !IsNested;
            if (_isOutputReadable)
            {
                ReadNewOutput();
                _output.GetType().GetEvent("DataReady").AddEventHandler(_output, new EventHandler(OnOutput));
            }
        }

        var before = _possibleObjects;
        return () => !_isOutputReadable || _possibleObjects != before;
    }

    private static object Get(object target, string property) =>
        target.GetType().GetProperty(property).GetValue(target);

    private void OnOutput(object sender, EventArgs change)
    {
        // The end of the output also raises this event.
        if (!(bool)Get(_output!, "IsOpen"))
        {
            return;
        }

        // Receive-Job -Wait and ForEach-Object -Parallel remove an item before this handler can read it.
        var items = ReadNewOutput();
        if (items.Count == 0 || items.Exists(static item => item?.BaseObject is not (null or IConvertible)))
        {
            _possibleObjects++;
        }
    }

    private List<PSObject?> ReadNewOutput()
    {
        var read = _output!.GetType().GetMethod("NonBlockingRead", []);
        return [.. (IEnumerable<PSObject?>)read.Invoke(_output, null)];
    }
}
