namespace Kv.Client.Core.Host;

internal static class Durations
{
    public static readonly TimeSpan Forever = TimeSpan.MaxValue;

    public static readonly TimeSpan TimerMax = TimeSpan.FromDays(24);

    public static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;

    public static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;

    /// <summary>Limits a time to the range of timers.</summary>
    public static TimeSpan Clamp(TimeSpan time) => Max(TimeSpan.Zero, Min(time, TimerMax));

    public static TimeSpan ForTimer(TimeSpan time) =>
        time > TimerMax ? Timeout.InfiniteTimeSpan : Max(TimeSpan.Zero, time);

    public static TimeSpan Times(this TimeSpan time, double factor) =>
        time == Forever ? time : TimeSpan.FromTicks((long)(time.Ticks * factor));

    public static long WholeSeconds(TimeSpan time) => (long)Math.Ceiling(time.TotalSeconds);
}

/// <summary>A time limit that has started, and may be infinite.</summary>
internal readonly struct Deadline(IRuntime runtime, TimeSpan limit)
{
    private readonly TimeSpan _begun = runtime.Now;

    public TimeSpan Limit { get; } = limit == Timeout.InfiniteTimeSpan ? Durations.Forever : limit;

    public TimeSpan Elapsed => runtime.Now - _begun;

    public TimeSpan Left => Limit == Durations.Forever ? Limit : Limit - Elapsed;

    public bool IsOver => Left <= TimeSpan.Zero;
}

/// <summary>A token that is canceled with its parents, and when the scope is disposed.</summary>
internal sealed class Scope : IDisposable
{
    private readonly CancellationTokenSource _source = new();
    private readonly CancellationTokenRegistration _first;
    private readonly CancellationTokenRegistration _second;

    public Scope(CancellationToken parent, CancellationToken other = default) =>
        (_first, _second) = (parent.Register(_source.Cancel), other.Register(_source.Cancel));

    public CancellationToken Token => _source.Token;

    public void Cancel() => _source.Cancel();

    public Scope CancelAfter(IRuntime runtime, TimeSpan time)
    {
        const TaskContinuationOptions WhenElapsed =
            TaskContinuationOptions.OnlyOnRanToCompletion | TaskContinuationOptions.ExecuteSynchronously;
        _ = runtime.SleepAsync(time, Token)
            .ContinueWith(_ => Cancel(), CancellationToken.None, WhenElapsed, TaskScheduler.Default);
        return this;
    }

    /// <summary>The source itself is not disposed, because a timer may still cancel it.</summary>
    public void Dispose()
    {
        _first.Dispose();
        _second.Dispose();
        _source.Cancel();
    }
}

/// <summary>Callers wait for a shared task only through these methods or <see cref="Task.WhenAny(Task[])"/>.
/// .NET would resume all but one of its direct awaiters on the thread pool, which a simulation cannot
/// control.</summary>
internal static class Waits
{
    public static Task SleepAsync(this IRuntime runtime, TimeSpan time, CancellationToken stop) =>
        runtime.Delay(Durations.ForTimer(time), stop);

    /// <summary>Returns whether a task has ended in time, with any result.</summary>
    public static async Task<bool> EndsWithinAsync(
        this IRuntime runtime, Task task, TimeSpan time, CancellationToken stop = default)
    {
        if (!task.IsCompleted)
        {
            using var timer = new Scope(stop);
            if (await Task.WhenAny(task, runtime.SleepAsync(time, timer.Token)).ConfigureAwait(false) != task)
            {
                stop.ThrowIfCancellationRequested();
            }
        }

        return task.IsCompleted;
    }

    /// <summary>Cancels a token without running its callbacks on the caller's thread.</summary>
    public static void CancelLater(this IRuntime runtime, CancellationTokenSource source) =>
        _ = runtime.Run(() =>
        {
            source.Cancel();
            return Task.CompletedTask;
        });

    public static bool HasSucceeded(this Task task) => task.Status == TaskStatus.RanToCompletion;

    /// <summary>Keeps the failure of a task that may lose its last waiter from being reported as
    /// unobserved.</summary>
    public static T Observed<T>(this T task)
        where T : Task
    {
        const TaskContinuationOptions WhenFailed =
            TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.ExecuteSynchronously;
        _ = task.ContinueWith(
            static failed => failed.Exception, CancellationToken.None, WhenFailed, TaskScheduler.Default);
        return task;
    }
}
