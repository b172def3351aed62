namespace Kv.Simulation.Time;

/// <summary>The clock and the event queue of a run. Events are sorted by time, and by scheduling order if their times
/// are equal.</summary>
internal sealed class EventQueue
{
    private readonly PriorityQueue<Action, (long At, long Order)> _queue = new();
    private readonly int _thread = Environment.CurrentManagedThreadId;
    private long _scheduled;

    /// <summary>The current time, in units of 100 ns since the start of the run.</summary>
    public long Now { get; private set; }

    /// <summary>Number of events so far.</summary>
    public long Count { get; private set; }

    /// <summary>The time that clocks have shown in addition to <see cref="Now"/>.</summary>
    public long Skipped { get; private set; }

    /// <summary>The true time of day.</summary>
    public DateTimeOffset UtcNow => MemberClock.Start.AddTicks(VirtualTime.Second + Now + Skipped);

    /// <summary>Lets time pass on all clocks without any event, as if all machines were suspended.</summary>
    public void Skip(long time) => Skipped += time;

    public void After(long delay, Action action)
    {
        if (Environment.CurrentManagedThreadId != _thread)
        {
            throw new InvalidOperationException("code of the node ran outside the simulation's thread");
        }

        _queue.Enqueue(action, (Now + Math.Max(0, delay), ++_scheduled));
    }

    /// <summary>Runs all events up to a time.</summary>
    public void RunUntil(long time)
    {
        while (_queue.TryPeek(out var action, out var next) && next.At <= time)
        {
            _queue.Dequeue();
            Now = next.At;
            Count++;
            action();
        }

        Now = Math.Max(Now, time);
    }
}
