namespace Kv.Node.Platform.Threads;

/// <summary>Runs short tasks with different periods on one timer. Separate timers would keep waking an idle node.</summary>
/// <param name="onFault">Called if a task throws.</param>
internal sealed class PeriodicTasks(TimeProvider clock, TimeSpan interval, Action<Exception> onFault) : IAsyncDisposable
{
    private readonly List<(long Beats, Action Task)> _tasks = [];
    private ITimer? _timer;
    private long _beat;

    /// <summary>Adds a task. Call this before <see cref="Start"/>.</summary>
    /// <param name="period">Rounded up to a multiple of the interval.</param>
    /// <param name="task">Must be quick, because it delays all other tasks.</param>
    public void Every(TimeSpan period, Action task) =>
        _tasks.Add(((period.Ticks + interval.Ticks - 1) / interval.Ticks, task));

    public void Start() => _timer = clock.CreateTimer(static tasks => ((PeriodicTasks)tasks!).Run(), this, interval, interval);

    public ValueTask DisposeAsync() => _timer?.DisposeAsync() ?? ValueTask.CompletedTask;

    private void Run()
    {
        try
        {
            _beat++;
            foreach (var (beats, task) in _tasks)
            {
                if (_beat % beats == 0)
                {
                    task();
                }
            }
        }
        catch (Exception fault)
        {
            onFault(fault);
        }
    }
}
