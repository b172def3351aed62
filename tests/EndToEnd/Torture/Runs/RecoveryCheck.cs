using Checking;
using Grpc.Core;
using Harness;
using Torture.Hosts;
using Torture.Workload;

namespace Torture.Runs;

/// <summary>Checks the end of a round, after all faults have ended: every member accepts writes, has all written data, and
/// notifies its watchers. Then records the members' states for comparison.</summary>
internal sealed class RecoveryCheck(WorkloadContext context, Caller caller, List<Violation> violations)
{
    /// <summary>The rule that the cluster recovers within <see cref="Limit"/>.</summary>
    public const string Recovers = "recovers";

    private static readonly TimeSpan Limit = Eventually.TimeLimit;

    /// <summary>Waits for the recovery, and records the states.</summary>
    /// <param name="followers">Watchers of all keys.</param>
    public async Task RunAsync(IReadOnlyList<Watcher> followers)
    {
        foreach (var member in context.Endpoints)
        {
            var last = "";
            await UntilAsync(
                async () =>
                {
                    var put = await caller.AskAsync(member, new Put($"end/{member.Name}", "writes"));
                    last = put.Error;
                    return put.Outcome == Outcome.Ok;
                },
                () => $"{member.Name} accepts no writes: {last}");
        }

        var revision = context.Seen;
        foreach (var member in context.Endpoints.Concat(context.Learners))
        {
            await UntilAsync(async () => await member.Client.RevisionAsync() >= revision, () => $"{member.Name} does not reach revision {revision}");
        }

        foreach (var follower in followers)
        {
            await UntilAsync(() => Task.FromResult(follower.Seen >= revision), () => $"a watcher received events only up to revision {follower.Seen}, not {revision}");
        }

        if (violations.Count == 0)
        {
            foreach (var member in context.Endpoints.Concat(context.Learners))
            {
                await ObserveAsync(member, revision);
            }
        }
    }

    private async Task ObserveAsync(Endpoint member, long revision)
    {
        // Learners do not serve hashes to clients.
        if (!context.Learners.Contains(member))
        {
            var (hash, _, compacted) = await member.Client.HashAsync(revision);
            context.History.Observe(new StateObservation(member.Name, StateNumber.Revision, revision, compacted, $"{hash:x8}"));
        }

        var all = MessageMapping.Of(await member.Client.Kv.RangeAsync(MessageMapping.Of(new ReadRange(KeyRange.All, Serializable: true)), deadline: Caller.Deadline));
        context.History.Final(new FinalState(member.Name, all.Revision, all.Rows));
    }

    private async Task UntilAsync(Func<Task<bool>> conditionAsync, Func<string> what)
    {
        if (!await Polling.UntilAsync(Limit, TryAsync))
        {
            violations.Add(new Violation(Recovers, what()));
        }

        async Task<bool> TryAsync()
        {
            try
            {
                return await conditionAsync();
            }
            catch (RpcException)
            {
                return false;
            }
        }
    }
}
