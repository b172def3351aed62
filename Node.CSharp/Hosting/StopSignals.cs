using System.Runtime.InteropServices;
using Kv.Common.Platform;
using Kv.Node.Diagnostics;

namespace Kv.Node.Hosting;

/// <summary>Logs SIGTERM, SIGINT, SIGQUIT and SIGHUP, and cancels a token for a normal shutdown. A second
/// signal ends the process immediately. SIGHUP stops only a node that runs in a terminal, where it means that
/// the terminal was closed. Operators send it to services to reload them. After nohup, it never
/// arrives.</summary>
internal sealed class StopSignals : IDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly PosixSignalRegistration[] _registrations;
    private readonly bool _hasTerminal = HasTerminal();
    private readonly Lock _lock = new();

    /// <summary>The signals that arrived before the log was open.</summary>
    private readonly HashSet<PosixSignal> _unlogged = [];
    private ILogger? _logger;
    private int _signals;

    public StopSignals()
    {
        IgnoredSignals.Restore();
        _registrations =
        [
            PosixSignalRegistration.Create(PosixSignal.SIGTERM, Handle),
            PosixSignalRegistration.Create(PosixSignal.SIGINT, Handle),
            PosixSignalRegistration.Create(PosixSignal.SIGQUIT, Handle),
            PosixSignalRegistration.Create(PosixSignal.SIGHUP, Handle),
        ];
    }

    /// <summary>Cancelled by the first signal that stops the node.</summary>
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

    /// <summary>Logs the signals that have arrived, and all later ones.</summary>
    public void LogTo(ILogger logger)
    {
        lock (_lock)
        {
            _logger = logger;
            foreach (var signal in _unlogged)
            {
                Report(signal);
            }
        }
    }

    /// <summary>On Windows, SIGHUP always means that the console was closed.</summary>
    private static bool HasTerminal()
    {
        try
        {
            if (!OperatingSystem.IsWindows())
            {
                File.OpenHandle("/dev/tty", share: FileShare.ReadWrite).Dispose();
            }

            return true;
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private bool Stops(PosixSignal signal) => signal != PosixSignal.SIGHUP || _hasTerminal;

    private void Handle(PosixSignalContext context)
    {
        context.Cancel = true;
        Report(context.Signal);
        if (!Stops(context.Signal))
        {
            return;
        }

        // When Windows shuts down, a service gets both a stop request and a signal. When a terminal closes,
        // both the shell and the system send SIGHUP.
        if (context.Signal != PosixSignal.SIGHUP && Interlocked.Increment(ref _signals) > 1)
        {
            Environment.Exit(1);
        }

        Request();
    }

    private void Report(PosixSignal signal)
    {
        lock (_lock)
        {
            if (_logger is null)
            {
                _unlogged.Add(signal);
            }
            else if (Stops(signal))
            {
                _logger.StopSignalReceived(signal.ToString());
            }
            else
            {
                _logger.HangUpIgnored();
            }
        }
    }
}
