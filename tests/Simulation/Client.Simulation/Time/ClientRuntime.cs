namespace Kv.ClientSimulation;

/// <summary>The process of one client, which can be paused, and whose clock drifts.</summary>
/// <param name="clockPercent">The speed of the clock, compared with that of the cluster.</param>
internal sealed class ClientRuntime(EventLoop loop, Chance chance, int clockPercent) : IRuntime
{
    private TimeSpan _pausedUntil;

    public TimeSpan Now => new(loop.Now.Ticks * clockPercent / 100);

    public DateTime UtcNow => DateTime.UnixEpoch + Now;

    TimeSpan IRuntime.Now
    {
        get
        {
            loop.Enter();
            return Now;
        }
    }

    public void Pause(TimeSpan time) => _pausedUntil = Durations.Max(_pausedUntil, loop.Now + time);

    /// <summary>Runs an action in this process, after a time on its clock.</summary>
    public void Post(Action action, TimeSpan delay = default)
    {
        // Rounding up keeps a timer from firing early.
        var ticks = ((delay.Ticks * 100) + clockPercent - 1) / clockPercent;
        loop.After(new(ticks), () => RunUnlessPaused(action));
    }

    public Task Delay(TimeSpan time, CancellationToken stop)
    {
        var done = new TaskCompletionSource();
        if (!loop.Enter())
        {
            return done.Task;
        }

        if (stop.IsCancellationRequested)
        {
            return Task.FromCanceled(stop);
        }

        if (time == TimeSpan.Zero)
        {
            return Task.CompletedTask;
        }

        // Like Task.Delay, a canceled timer does not resume its waiter inside the call of Cancel.
        var registration = stop.Register(() => Post(() => done.TrySetCanceled(stop)));
        if (time != Timeout.InfiniteTimeSpan)
        {
            Post(Elapse, time);
        }

        return done.Task;

        void Elapse()
        {
            if (registration.Unregister() || !stop.CanBeCanceled)
            {
                done.SetResult();
            }
        }
    }

    public int NextRandom(int min, int max)
    {
        loop.Enter();
        return chance.Between(min, max - 1);
    }

    public Task Run(Func<Task> work)
    {
        loop.Enter();
        var done = new TaskCompletionSource();
        Post(() => _ = RunAsync(work, done));
        return done.Task;
    }

    private async Task RunAsync(Func<Task> work, TaskCompletionSource done)
    {
        try
        {
            await work();
            done.SetResult();
        }
        catch (Exception problem)
        {
            if (problem is not (OperationCanceledException or IFailed))
            {
                loop.Fail("no-crash", problem.ToString());
            }

            done.SetException(problem);
        }
    }

    private void RunUnlessPaused(Action action)
    {
        if (loop.Now >= _pausedUntil)
        {
            action();
            return;
        }

        // After a pause, timers and responses compete in any order.
        loop.After(_pausedUntil - loop.Now + chance.Milliseconds(0, 3), () => RunUnlessPaused(action));
    }
}
