namespace Kv.Client.Transport;

internal static class Background
{
    /// <summary>The pause of a lease, lock or watch after a failure.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private static readonly AsyncLocal<bool> Marker = new();

    /// <summary>Whether the caller was started by <see cref="Run"/>.</summary>
    public static bool IsCurrent => Marker.Value;

    /// <summary>Starts work that outlives its caller, and so must not belong to the caller's trace or log scope.</summary>
    public static Task Run(Func<Task> work)
    {
        using var flow = ExecutionContext.SuppressFlow();
        return Task.Run(() =>
        {
            Marker.Value = true;
            return work();
        });
    }

    /// <summary>Starts work that may block, without the thread pool.</summary>
    public static Task RunOnThread(Action work)
    {
        using var flow = ExecutionContext.SuppressFlow();
        return Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default).Observed();
    }

    /// <summary>Limits a time to the range of timers.</summary>
    public static TimeSpan Clamp(TimeSpan time) => TimeSpan.FromTicks(Math.Clamp(time.Ticks, 0, 24 * TimeSpan.TicksPerDay));

    public static TimeSpan Shorter(TimeSpan? one, TimeSpan other) => one < other ? one.Value : other;

    /// <summary>Keeps the failure of a task that may lose its last waiter from being reported as unobserved.</summary>
    public static T Observed<T>(this T task)
        where T : Task
    {
        _ = task.ContinueWith(static failed => failed.Exception, CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Default);
        return task;
    }
}
