namespace Harness;

/// <summary>Waits for conditions instead of fixed times.</summary>
internal static class Eventually
{
    /// <summary>The time limit for conditions. Only failing tests wait this long, so it far exceeds what a busy machine
    /// needs.</summary>
    public static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(10);

    /// <summary>Some conditions start a program, and the awaited work needs CPU time as well.</summary>
    private static readonly TimeSpan PauseMax = TimeSpan.FromMilliseconds(100);

    /// <inheritdoc cref="Holds(Func{Task{bool}}, string)"/>
    public static Task Holds(Func<bool> condition, string what) => Holds(() => Task.FromResult(condition()), what);

    /// <summary>Repeats the check until the condition holds.</summary>
    /// <exception cref="TimeoutException">The condition did not hold within the time limit.</exception>
    public static async Task Holds(Func<Task<bool>> condition, string what)
    {
        using var deadline = new CancellationTokenSource(TimeLimit);
        for (var pause = PauseMin; !await condition(); pause = pause * 1.5 < PauseMax ? pause * 1.5 : PauseMax)
        {
            if (deadline.IsCancellationRequested)
            {
                throw new TimeoutException($"timeout while waiting for: {what}");
            }

            await Task.Delay(pause, CancellationToken.None);
        }
    }
}
