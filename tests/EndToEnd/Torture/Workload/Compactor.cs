using Checking;

namespace Torture.Workload;

/// <summary>Compacts the history up to shortly before the newest revision.</summary>
/// <param name="context">The round.</param>
/// <param name="caller">The client.</param>
/// <param name="random">The source of randomness.</param>
/// <param name="onCompacted">Called after each compaction, before the next.</param>
internal sealed class Compactor(WorkloadContext context, Caller caller, Random random, Func<Operation, Task>? onCompacted)
{
    public async Task RunAsync(CancellationToken end)
    {
        while (!end.IsCancellationRequested)
        {
            await Task.Delay(random.Next(1_000, 6_000), end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (context.Seen - random.Next(200, 3_000) is > 1 and var revision)
            {
                var compaction = await caller.AskAsync(context.Privileged[random.Next(context.Privileged.Length)], new Compact(revision));
                if (compaction.Outcome == Outcome.Ok && onCompacted is not null)
                {
                    await onCompacted(compaction);
                }
            }
        }
    }
}
