namespace Torture.Hosts;

/// <summary>Polls a condition up to a time limit, which excludes time during which this process itself was suspended.</summary>
internal static class Polling
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan StepMax = TimeSpan.FromSeconds(5);

    /// <summary>Polls until the condition holds.</summary>
    /// <returns>False if the time limit was reached.</returns>
    public static async Task<bool> UntilAsync(TimeSpan limit, Func<Task<bool>> conditionAsync)
    {
        var spent = TimeSpan.Zero;
        for (var before = DateTime.UtcNow; !await conditionAsync(); before = DateTime.UtcNow)
        {
            if (spent > limit)
            {
                return false;
            }

            await Task.Delay(Pause);
            var step = DateTime.UtcNow - before;
            spent += step < StepMax ? step : StepMax;
        }

        return true;
    }
}
