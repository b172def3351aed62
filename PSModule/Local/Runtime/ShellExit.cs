using System;
using System.Linq;

namespace Kv.PowerShell.Local;

/// <summary>Runs an action once if the process is about to exit before this object is disposed. The exit
/// itself proceeds as usual. Since .NET 10, SIGTERM no longer raises ProcessExit, and SIGHUP never did, so
/// this class also registers for those signals. On Windows, .NET reports a shutdown as SIGTERM, and a closed
/// console as SIGHUP.</summary>
internal sealed class ShellExit : IDisposable
{
    private static readonly string[] Signals = ["SIGTERM", "SIGHUP"];

    /// <summary>The public class PosixSignalRegistration, which .NET Standard 2.0 and Windows PowerShell
    /// lack.</summary>
    private static readonly Type? Registration = Type.GetType(
        "System.Runtime.InteropServices.PosixSignalRegistration, System.Runtime.InteropServices");

    private readonly Lazy<bool> _once;
    private readonly IDisposable[] _registrations = [];

    public ShellExit(Action beforeExit)
    {
        // A second signal waits for the action, because the process exits when its handler returns.
        _once = new(() =>
        {
            beforeExit();
            return true;
        });
        AppDomain.CurrentDomain.ProcessExit += OnExit;
        if (Registration?.GetMethod("Create") is { } create)
        {
            var signalType = create.GetParameters()[0].ParameterType;
            var handler = new Action<object>(context => OnExit(context, EventArgs.Empty));
            _registrations = [.. Signals.Select(signal =>
                (IDisposable)create.Invoke(null, [Enum.Parse(signalType, signal), handler]))];
        }
    }

    public void Dispose()
    {
        AppDomain.CurrentDomain.ProcessExit -= OnExit;
        Array.ForEach(_registrations, static registration => registration.Dispose());
    }

    private void OnExit(object sender, EventArgs exit) => _ = _once.Value;
}
