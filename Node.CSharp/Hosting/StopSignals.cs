using System.Runtime.InteropServices;
using Kv.Node.Platform;

namespace Kv.Node.Hosting;

/// <summary>Cancels a token on SIGTERM or SIGINT, for a normal shutdown. A second signal ends the process immediately.</summary>
internal sealed class StopSignals : IDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly PosixSignalRegistration[] _registrations;
    private int _signals;

    public StopSignals()
    {
        IgnoredSignals.Restore();
        _registrations =
        [
            PosixSignalRegistration.Create(PosixSignal.SIGTERM, Handle),
            PosixSignalRegistration.Create(PosixSignal.SIGINT, Handle),
        ];
    }

    /// <summary>Cancelled by the first signal.</summary>
    public CancellationToken Token => _stop.Token;

    public void Dispose()
    {
        foreach (var registration in _registrations)
        {
            registration.Dispose();
        }

        _stop.Dispose();
    }

    /// <summary>Requests a shutdown without a signal. The callbacks run on another thread.</summary>
    public void Request() => _ = _stop.CancelAsync();

    private void Handle(PosixSignalContext context)
    {
        context.Cancel = true;
        // When Windows shuts down, a service gets both a stop request and a signal.
        if (Interlocked.Increment(ref _signals) > 1)
        {
            Environment.Exit(1);
        }

        Request();
    }
}
