using Checking.Model;

namespace Checking.Checkers;

/// <summary>Checks that all acknowledged writes exist at the end: an acknowledged put is the row of its key, unless a
/// later revision wrote or deleted the key. This works without a search, even if the search is undecided.</summary>
public static class Durability
{
    public static IEnumerable<Violation> Check(History history)
    {
        var writes = history.Operations
            .Where(operation => operation.Outcome == Outcome.Ok && Footprint.Changed(operation.Reply!)).ToArray();
        var open = history.Carried.Concat(history.Operations.Where(operation => operation.IsOpen)).ToArray();
        var removals = new Dictionary<string, long>(StringComparer.Ordinal);
        foreach (var final in history.Finals)
        {
            var rows = final.Rows.ToDictionary(row => row.Key, StringComparer.Ordinal);
            foreach (var operation in writes)
            {
                var revision = operation.Reply!.Revision;
                if (revision > final.Revision)
                {
                    yield return new Violation(Rules.Durable, $"{final.Member} ended at revision {final.Revision}, without {operation}");
                    continue;
                }

                foreach (var put in Footprint.PutsDone(operation))
                {
                    var row = rows.GetValueOrDefault(put.Key);
                    var lost = row is null
                        ? put.Lease == 0 && LastRemoval(put.Key) <= revision
                        : row.ModRevision < revision || (row.ModRevision == revision && row.Value != put.Value);
                    if (lost)
                    {
                        yield return new Violation(
                            Rules.Durable, $"{final.Member} has {row?.ToString() ?? $"no {put.Key}"} at revision {final.Revision}, which contradicts {operation}");
                    }
                }
            }
        }

        // The last revision at which the key may have been deleted.
        long LastRemoval(string key)
        {
            if (!removals.TryGetValue(key, out var last))
            {
                last = open.Any(operation => MayRemove(operation, key))
                    ? long.MaxValue
                    : writes.Where(operation => MayRemove(operation, key)).Select(operation => operation.Reply!.Revision).DefaultIfEmpty().Max();
                removals[key] = last;
            }

            return last;
        }
    }

    /// <summary>True if the operation may delete the key, or attach it to a lease that may expire.</summary>
    private static bool MayRemove(Operation operation, string key) => Footprint.MayDelete(operation.Request, key)
        || Footprint.Puts(operation.Request).Any(put => put.Key == key && put.Lease != 0);
}
