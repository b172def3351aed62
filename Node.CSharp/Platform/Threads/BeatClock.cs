using System.Diagnostics;

namespace Kv.Node.Platform.Threads;

/// <summary>The system clock, with a separate thread for each periodic timer. On a busy thread pool, heartbeats would be late.
/// Pool threads also keep looking for work for a while after each item, which caused most of an idle node's CPU usage.</summary>
internal sealed class BeatClock : TimeProvider
{
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        period > TimeSpan.Zero
            ? new Beat(() => callback(state), dueTime, period)
            : base.CreateTimer(callback, state, dueTime, period);

    private sealed class Beat : ITimer
    {
        // Held while the action runs, so that it never runs after disposal.
        private readonly object _lock = new();
        private readonly Action _action;
        private TimeSpan _period;
        private TimeSpan _due;
        private bool _isOver;

        public Beat(Action action, TimeSpan dueTime, TimeSpan period)
        {
            _action = action;
            Change(dueTime, period);
            new Thread(Run) { Name = "beat", IsBackground = true }.Start();
        }

        private static TimeSpan Now => Stopwatch.GetElapsedTime(0);

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (_lock)
            {
                (_due, _period) = (After(dueTime), period);
                Monitor.Pulse(_lock);
                return !_isOver;
            }
        }

        public void Dispose()
        {
            lock (_lock)
            {
                _isOver = true;
                Monitor.Pulse(_lock);
            }
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }

        private void Run()
        {
            ThreadUrgency.Raise();
            lock (_lock)
            {
                while (!_isOver)
                {
                    var wait = _due - Now;
                    if (wait > TimeSpan.Zero)
                    {
                        // Round up to whole milliseconds, because the wait ignores fractions.
                        Monitor.Wait(_lock, (int)Math.Min(Math.Ceiling(wait.TotalMilliseconds), int.MaxValue));
                        continue;
                    }

                    // Keep the original schedule and skip missed beats.
                    _due = -wait < _period ? _due + _period : After(_period);
                    _action();
                }
            }
        }

        private static TimeSpan After(TimeSpan time) => time == Timeout.InfiniteTimeSpan ? TimeSpan.MaxValue : Now + time;
    }
}
