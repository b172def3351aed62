using System.Globalization;
using Microsoft.Extensions.Hosting.Systemd;

namespace Kv.Node.Hosting;

/// <summary>Notifies systemd (sd_notify(3)) when the node is ready or stopping, and notifies its watchdog while the Raft loop
/// makes progress. Does nothing without systemd.</summary>
/// <param name="onReady">Notifies another kind of service manager.</param>
internal sealed class ServiceManager(Action? onReady) : IDisposable
{
    private static readonly ServiceState WatchdogPing = new("WATCHDOG=1");

    private readonly SystemdNotifier _notifier = new();
    private Timer? _watchdog;
    private Func<TimeSpan>? _sinceLastTurn;

    /// <summary>Reports that the node is ready, and starts notifying the watchdog. Later calls only replace the function.</summary>
    /// <param name="sinceLastTurn">Returns the time since the Raft loop last made progress.</param>
    public void Ready(Func<TimeSpan> sinceLastTurn)
    {
        if (Interlocked.Exchange(ref _sinceLastTurn, sinceLastTurn) is not null)
        {
            return;
        }

        onReady?.Invoke();
        _notifier.Notify(ServiceState.Ready);
        if (WatchdogTime() is not { } time)
        {
            return;
        }

        // Notify twice per interval, as sd_watchdog_enabled(3) recommends.
        _watchdog = new Timer(
            _ =>
            {
                if (_sinceLastTurn() < time / 2)
                {
                    _notifier.Notify(WatchdogPing);
                }
            },
            null, TimeSpan.Zero, time / 2);
    }

    public void Stopping()
    {
        _watchdog?.Dispose();
        _notifier.Notify(ServiceState.Stopping);
    }

    public void Dispose() => _watchdog?.Dispose();

    private static TimeSpan? WatchdogTime() =>
        long.TryParse(
            Environment.GetEnvironmentVariable("WATCHDOG_USEC"), NumberStyles.None, CultureInfo.InvariantCulture, out var microseconds)
        && microseconds > 0
            ? TimeSpan.FromMicroseconds(microseconds)
            : null;
}
