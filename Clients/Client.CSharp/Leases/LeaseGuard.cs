using Kv.Client.Core.Host;
using Kv.Client.Core.Leases;
using Kv.Client.Transport;

namespace Kv.Client;

/// <summary>Protects a client's leases from the application, which can block the thread pool and with it all timers and calls. While
/// there are leases, its own thread ends those that expire, and starts a <see cref="Standby"/> when the usual work is late. That thread
/// waits neither for the network nor for the application's code.</summary>
internal sealed class LeaseGuard(Connection connection)
{
    private const int BlockedAfterMilliseconds = 400;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private readonly HashSet<LeaseKeeper> _leases = [];
    private bool _isRunning;
    private volatile bool _isPoolBlocked;

    public void Add(LeaseKeeper lease)
    {
        lock (_leases)
        {
            if (!_isRunning)
            {
                Background.RunOnThread(Run);
                _isRunning = true;
            }

            _leases.Add(lease);
        }
    }

    /// <summary>Returns the leases that the usual renewals and watches do not protect at the moment.</summary>
    public LeaseKeeper[] AtRisk()
    {
        lock (_leases)
        {
            return [.. _leases.Where(lease => !lease.HasEnded && (_isPoolBlocked || lease.IsOverdue))];
        }
    }

    private void Run()
    {
        using var standby = new Standby(connection);
        var (probe, queued) = (Task.CompletedTask, 0L);
        while (Current() is { Length: > 0 } leases)
        {
            if (probe.IsCompleted)
            {
                (probe, queued) = (Task.Run(static () => { }), Environment.TickCount64);
            }

            _isPoolBlocked = Environment.TickCount64 - queued > BlockedAfterMilliseconds;
            standby.Supervise(isNeeded: AtRisk().Length > 0);
            Thread.Sleep(
                Durations.Min(leases.Min(lease => lease.Remaining) + TimeSpan.FromMilliseconds(1), Interval));
        }
    }

    private LeaseKeeper[] Current()
    {
        lock (_leases)
        {
            // Asking a lease also ends it if it has expired.
            _leases.RemoveWhere(lease => lease.HasEnded);
            _isRunning = _leases.Count > 0;
            return [.. _leases];
        }
    }
}
