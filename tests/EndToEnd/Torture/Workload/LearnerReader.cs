using Checking;

namespace Torture.Workload;

/// <summary>Reads from a learner, and immediately afterwards from a voter. The learner may apply an entry first, but the voter's
/// linearizable read must not return an older revision.</summary>
internal sealed class LearnerReader(WorkloadContext context, Caller caller, Random random)
{
    private static readonly KeyRange Key = new("k00");

    public async Task RunAsync(CancellationToken end)
    {
        while (!end.IsCancellationRequested)
        {
            var first = await caller.AskAsync(context.Learners[random.Next(context.Learners.Length)], new ReadRange(Key, Serializable: true));
            var second = await caller.AskAsync(context.Any(random), new ReadRange(Key));
            await Task.Delay(random.Next(first.Outcome == Outcome.Ok && second.Outcome == Outcome.Ok ? 2 : 100), CancellationToken.None);
        }
    }
}
