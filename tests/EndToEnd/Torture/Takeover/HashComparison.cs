using Checking;
using Torture.Hosts;

namespace Torture.Takeover;

/// <summary>Compares the hashes of all members, including learners, after each compaction.</summary>
internal sealed class HashComparison(History history, Members members)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    /// <summary>The number of compactions after which all hashes were compared.</summary>
    public int Compared { get; private set; }

    /// <summary>Members that did not return a hash in time.</summary>
    public List<string> Missing { get; } = [];

    /// <summary>Waits until all members have applied a compaction, and records their hashes.</summary>
    public async Task CompareAsync(Operation compaction)
    {
        var (revision, compacted) = (compaction.Reply!.Revision, ((Compact)compaction.Request).Revision);
        foreach (var node in members.Present)
        {
            (uint Hash, long Compacted)? hash = null;
            await Polling.UntilAsync(Limit, async () =>
            {
                hash = await members.HashAsync(node, revision);
                return hash?.Compacted == compacted || !members.Present.Contains(node);
            });
            if (hash?.Compacted == compacted)
            {
                history.Observe(new StateObservation(node.Name, StateNumber.Revision, revision, compacted, $"{hash.Value.Hash:x8}"));
            }
            else if (members.Present.Contains(node))
            {
                Missing.Add($"{node.Name} has no hash of revision {revision}, compacted {compacted}");
            }
        }

        Compared++;
    }
}
