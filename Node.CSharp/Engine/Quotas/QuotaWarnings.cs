using System.Collections.Concurrent;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Replication;

namespace Kv.Node.Engine.Quotas;

/// <summary>Reports a nearly full store in the status, and the refusals of <see cref="StorePart"/>, for which
/// there is no alarm.</summary>
internal sealed class QuotaWarnings(NodeContext node, ReplicatedStore store, StoreQuota quota)
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    /// <summary>The cost of the last refused write, and the time of the last log line.</summary>
    private readonly ConcurrentDictionary<StorePart, (long Cost, long LoggedAt)> _refusals = new();
    private readonly Lock _refusing = new();

    public void OnRefused(StorePart part, long cost)
    {
        bool isDue;
        lock (_refusing)
        {
            isDue = !_refusals.TryGetValue(part, out var last)
                || node.Clock.GetElapsedTime(last.LoggedAt) >= LogInterval;
            _refusals[part] = (cost, isDue ? node.Clock.GetTimestamp() : last.LoggedAt);
        }

        if (isDue)
        {
            node.Logger.StorePartFull(part.Name, quota.AdviceFor(store.State));
        }
    }

    public IEnumerable<string> Current()
    {
        var state = store.State;
        if (!node.Policy.For(state).EnforcesQuota || !quota.IsNearlyFull(state))
        {
            yield break;
        }

        yield return $"The store is more than 80 % full; {quota.AdviceFor(state)}.";
        foreach (var part in StorePart.All)
        {
            if (part.IsFull(state, quota.Effective, _refusals.GetValueOrDefault(part).Cost))
            {
                yield return
                    $"The cluster refuses new {part.Name}, to leave the rest of the store to other data.";
            }
        }
    }
}
