namespace Kv.ClientSimulation;

/// <summary>The virtual time of a run, and its only thread. The first violation ends the run.</summary>
internal sealed class EventLoop(bool isTraced)
{
    /// <summary>Far more than any correct run needs.</summary>
    private const int StepsMax = 1_000_000;

    private readonly PriorityQueue<Action, (long Ticks, long Order)> _events = new();
    private readonly int _thread = Environment.CurrentManagedThreadId;
    private readonly List<string> _trace = [];
    private long _order;
    private int _steps;
    private string? _violation;

    public TimeSpan Now { get; private set; }

    /// <summary>The violated rule, a colon and the details; null if there is none.</summary>
    public string? Violation => Volatile.Read(ref _violation);

    /// <summary>Null in a run without a trace, so that <c>Trace?.Invoke</c> formats no text.</summary>
    public Action<string>? Trace => isTraced ? Note : null;

    public IReadOnlyList<string> Lines => _trace;

    public void After(TimeSpan delay, Action action) =>
        _events.Enqueue(action, ((Now + delay).Ticks, _order++));

    public void RunUntil(Func<bool> isDone)
    {
        while (Violation is null && !isDone() && _events.TryDequeue(out var action, out var due))
        {
            Now = new(due.Ticks);
            Enter();
            action();
        }
    }

    public void Fail(string rule, string details) =>
        Interlocked.CompareExchange(ref _violation, $"{rule}: {details}", null);

    /// <summary>Starts each event, and each call of the core to its runtime or a link. Returns false if the
    /// run is over.</summary>
    public bool Enter()
    {
        if (Environment.CurrentManagedThreadId != _thread)
        {
            Fail("one-thread", $"a call came from another thread\n{Environment.StackTrace}");
            throw new InvalidOperationException("A run has only one thread.");
        }

        if (++_steps == StepsMax)
        {
            Fail("progress", "a client is in a busy loop");
        }

        return Violation is null;
    }

    private void Note(string line) => _trace.Add($"{Now.TotalSeconds,8:F3} {line}");
}
