namespace Kv.Client.Core.Host;

/// <summary>The core's only access to time, randomness and threads.</summary>
internal interface IRuntime
{
    /// <summary>A clock that never goes back.</summary>
    TimeSpan Now { get; }

    /// <summary>The wall clock, which also advances while the machine sleeps.</summary>
    DateTime UtcNow { get; }

    /// <param name="time">Between zero and <see cref="Durations.TimerMax"/>, or infinite.</param>
    Task Delay(TimeSpan time, CancellationToken stop);

    /// <summary>Returns a random number that is at least the first argument, and below the second.</summary>
    int NextRandom(int min, int max);

    /// <summary>Starts work that outlives its caller, and so must not belong to the caller's trace.</summary>
    Task Run(Func<Task> work);
}

/// <summary>The runtime of a real process.</summary>
internal class SystemRuntime : IRuntime
{
    private readonly System.Diagnostics.Stopwatch _clock = System.Diagnostics.Stopwatch.StartNew();

    public virtual TimeSpan Now => _clock.Elapsed;

    public DateTime UtcNow => DateTime.UtcNow;

    public static Task RunDetached(Func<Task> work)
    {
        if (ExecutionContext.IsFlowSuppressed())
        {
            return Task.Run(work);
        }

        using var flow = ExecutionContext.SuppressFlow();
        return Task.Run(work);
    }

    public virtual Task Delay(TimeSpan time, CancellationToken stop) => Task.Delay(time, stop);

    /// <summary>.NET Framework would give processes that start together the same default seed.</summary>
    public int NextRandom(int min, int max) => new Random(Guid.NewGuid().GetHashCode()).Next(min, max);

    public Task Run(Func<Task> work) => RunDetached(work);
}
