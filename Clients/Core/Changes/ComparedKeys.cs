using Kv.Client.Core.Calls;
using Kv.Client.Core.Keys;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Text;

namespace Kv.Client.Core.Changes;

/// <summary>The keys on which a plan depends. Its change is written only if they are unchanged.</summary>
/// <param name="Folders">The ranges that were read in pages.</param>
/// <param name="Named">The single keys and small ranges that were read.</param>
/// <param name="Rows">The keys of both at the revision, sorted, with those that the plan ignores.</param>
/// <param name="Includes">False for a key that the plan ignores, such as a claim or a heartbeat.</param>
internal sealed record ComparedKeys(
    RangeRequest[] Folders, RangeRequest[] Named, List<KeyValue> Rows, long Revision,
    Func<KeyValue, bool> Includes)
{
    private static readonly Comparer<KeyValue> ByKey =
        Comparer<KeyValue>.Create((left, right) => KeyBytes.Compare(left.Key, right.Key));

    public IEnumerable<KeyValue> Included => Rows.Where(Includes);

    public static async Task<ComparedKeys> ReadAsync(
        KeyReader reader, RangeRequest[] folders, RangeRequest[] named, Func<KeyValue, bool> includes)
    {
        List<KeyValue> rows = [];
        foreach (var folder in folders)
        {
            rows = Union(rows, await reader.ReadAsync(folder).ConfigureAwait(false));
        }

        rows = Union(rows, await reader.ReadAsync(named).ConfigureAwait(false));
        return new(folders, named, rows, reader.Revision, includes);
    }

    /// <summary>For the later parts of a split change, whose first part has changed the ranges.</summary>
    public ComparedKeys WithoutRanges() => this with { Folders = [], Named = [], Rows = [] };

    public IEnumerable<KeyValue> RowsIn(RangeRequest range)
    {
        var found = Rows.BinarySearch(new() { Key = range.Key }, ByKey);
        for (var at = found < 0 ? ~found : found; at < Rows.Count && range.Contains(Rows[at].Key); at++)
        {
            yield return Rows[at];
        }
    }

    /// <summary>Reads the keys again after their conditions have failed, which an ignored key can
    /// cause.</summary>
    /// <exception cref="Exception">An included key has changed.</exception>
    public async Task<ComparedKeys> RefreshAsync(ClusterClient client, Call call)
    {
        var now = await ClusterClient
            .RereadAsync(() => ReadAsync(new(client, call), Folders, Named, Includes)).ConfigureAwait(false);
        ChangeWriter.RequireSameRevisions(client, Difference.Pairs(Included, now.Included));
        return now;
    }

    /// <summary>Returns conditions that notice each change of an included key, and few others.</summary>
    /// <param name="written">The keys that have their own conditions.</param>
    /// <param name="counts">Receives the conditions that notice deletions in ranges.</param>
    public List<Compare> ExactConditions(HashSet<string> written, List<KeyCount> counts)
    {
        List<Compare> conditions = [];
        foreach (var range in Folders.Concat(Named))
        {
            if (range.RangeEnd is not null)
            {
                AddRange(range, conditions, counts);
            }
            else if (!written.Contains(KvText.Decode(range.Key))
                && RowsIn(range).FirstOrDefault() is var row && (row is null || Includes(row)))
            {
                conditions.Add(Compare.ModifiedAt(range.Key, row?.ModRevision ?? 0));
            }
        }

        return conditions;
    }

    /// <summary>Returns few conditions, which notice each write of any key in and between the
    /// ranges.</summary>
    public List<Compare> CoarseConditions()
    {
        List<Compare> conditions = [];
        foreach (var ranges in new[] { Folders, Named }.Where(ranges => ranges.Length > 0))
        {
            var ends = Array.ConvertAll(ranges, range => range.RangeEnd ?? [.. range.Key, 0]);
            var end = Array.Find(ends, KeyBytes.IsOpen) ?? ends.OrderBy(key => key, KeyBytes.Order).Last();
            var start = ranges.Select(range => range.Key).OrderBy(key => key, KeyBytes.Order).First();
            conditions.Add(Compare.NotNewer(start, end, Revision));
        }

        return conditions;
    }

    private static List<KeyValue> Union(List<KeyValue> left, List<KeyValue> right) =>
        left.Count == 0 ? right : [.. Difference.Pairs(left, right).Select(one => one.Before ?? one.After!)];

    /// <summary>Divides a range at its ignored keys. Between two other keys, ignored expiring keys may come
    /// and go, as long as no permanent key appears among them.</summary>
    private void AddRange(RangeRequest range, List<Compare> conditions, List<KeyCount> counts)
    {
        var (start, afterLast, count, isExpiring) = (range.Key, range.Key, 0, false);
        foreach (var row in RowsIn(range))
        {
            var isIncluded = Includes(row);
            if (!isIncluded && row.Lease != 0)
            {
                if (!isExpiring)
                {
                    EndPart(afterLast);
                    isExpiring = true;
                }

                continue;
            }

            if (isExpiring || !isIncluded)
            {
                EndPart(row.Key);
            }

            afterLast = [.. row.Key, 0];
            if (isIncluded)
            {
                count++;
            }
            else
            {
                start = afterLast;
            }
        }

        AddPart(range.RangeEnd!);

        void EndPart(byte[] end)
        {
            if (KeyBytes.Compare(start, end) < 0)
            {
                AddPart(end);
            }

            (start, count, isExpiring) = (end, 0, false);
        }

        void AddPart(byte[] end)
        {
            if (isExpiring)
            {
                var onlyExpiring = KeyRemoval.IsPermanent(start, end);
                onlyExpiring.Result = CompareResult.NotEqual;
                conditions.Add(onlyExpiring);
            }
            else
            {
                conditions.Add(Compare.NotNewer(start, end, Revision));
                counts.Add(new(start, end, count));
            }
        }
    }
}
