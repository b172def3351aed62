// Plans the removal of many keys. One operation deletes a range of any size, but would also delete Kv's own
// keys in it. So the plan consists of the ranges between those keys.

using Kv.Client.Core.Host;
using Kv.Client.Core.Keys;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Text;

namespace Kv.Client.Core.Changes;

internal sealed partial class ChangePlanner
{
    public async Task<KeyRemoval> PlanRemovalAsync(RemoveIntent remove)
    {
        var range = remove.Range;
        var survey = new TxnRequest
        {
            Compare = [KeyRemoval.IsPermanent(range.Key, range.RangeEnd!)],
            Success = [new() { Range = range with { CountOnly = true } }],
            Failure = [new() { Range = range with { CountOnly = true } }],
        };

        // A comparison cannot read a past revision.
        if (revision == 0 && remove is { Filter: null, IsReviewed: false } && !range.Overlaps(TaskKeys.All))
        {
            var found = await client.SendAsync(survey, call).ConfigureAwait(false);
            if (found.Succeeded)
            {
                var whole = new KeyRemoval(remove);
                whole.AddRange(range.Key, range.RangeEnd!, found.Responses[0].Range!.Count);
                (await ReadNamedAsync(remove).ConfigureAwait(false)).ForEach(whole.AddKey);
                (whole.Revision, whole.Header) = (found.Header.Revision, found.Header);
                return whole;
            }
        }

        return await ScanAsync(remove).ConfigureAwait(false);
    }

    /// <summary>Keeps only one page of keys in memory, besides those that are removed by name.</summary>
    private async Task<KeyRemoval> ScanAsync(RemoveIntent remove)
    {
        var removal = new KeyRemoval(remove);
        (await ReadNamedAsync(remove).ConfigureAwait(false)).ForEach(removal.AddKey);
        byte[]? start = remove.Range.Key;
        var (last, count) = (start, 0L);
        List<KeyValue> outline = [];
        var pager = _reader.Pager(remove.Range with { KeysOnly = !remove.ReturnsKeys });
        while (await OwnKeys.ReadPageAsync(client, pager, call).ConfigureAwait(false) is { } page)
        {
            foreach (var row in page)
            {
                var isSelected = IsSelected(remove, row);
                var isPlain = isSelected && remove.Filter is null && row.Lease == 0
                    && !TaskKeys.All.Contains(row.Key);
                var passesTasks = KeyBytes.Compare(last, TaskKeys.All.Key) < 0
                    && KeyBytes.Compare(row.Key, TaskKeys.All.Key) >= 0;
                if (!isPlain || passesTasks)
                {
                    EndRange([.. last, 0]);
                }

                if (isPlain)
                {
                    (start, count) = (start ?? row.Key, count + 1);
                    removal.Note(row);
                }
                else if (isSelected)
                {
                    removal.AddKey(row);
                }
                else if (OwnKeys.Contains(row))
                {
                    removal.OwnKeysLeftOut++;
                }

                if (remove.IsReviewed)
                {
                    Outline(row);
                }

                last = row.Key;
            }
        }

        var rest = remove.Range with { Key = last };
        EndRange(rest.Overlaps(TaskKeys.All) ? [.. last, 0] : rest.RangeEnd!);
        (removal.Revision, removal.Header) = (pager.Revision, pager.Header!);
        if (remove.IsReviewed)
        {
            var compared = new ComparedKeys([remove.Range], [], outline, pager.Revision, IsCompared);
            removal.Unchanged = compared.ExactConditions([], []);
        }

        return removal;

        bool IsCompared(KeyValue row) => row.Lease == 0 && IsSelected(remove, row);

        // The conditions depend only on the first and the last key of each run of compared keys.
        void Outline(KeyValue row)
        {
            var end = outline.Count;
            if (end >= 2 && IsCompared(row) && IsCompared(outline[end - 1]) && IsCompared(outline[end - 2]))
            {
                outline.RemoveAt(end - 1);
            }

            outline.Add(row);
        }

        void EndRange(byte[] end)
        {
            removal.AddRange(start!, end, count);
            (start, count) = (null, 0);
        }
    }

    /// <summary>Lists each key, for a removal that a new claim in one of its ranges has prevented.</summary>
    private async Task<KeyChange> RemoveByNameAsync(RemoveIntent remove)
    {
        var named = await ReadNamedAsync(remove).ConfigureAwait(false);
        var range = remove.Range with { KeysOnly = !remove.ReturnsKeys };
        var pager = _reader.Pager(range);
        List<KeyValue> rows = [];
        while (await OwnKeys.ReadPageAsync(client, pager, call).ConfigureAwait(false) is { } page)
        {
            rows.AddRange(page);
        }

        var removed = named.Concat(rows.Where(row => IsSelected(remove, row)));
        var change = new KeyChange([.. removed.Select(row => new Difference(row, null))])
        {
            AllowsLarge = true,
        };
        return remove.IsReviewed
            ? change with { Compared = new([range], [], rows, pager.Revision, IsCompared) }
            : change with { IsUnconditional = true };

        bool IsCompared(KeyValue row) => row.Lease == 0 && IsSelected(remove, row);
    }

    private static bool IsSelected(RemoveIntent remove, KeyValue row) =>
        remove.Filter?.Invoke(row.Key) != false && !OwnKeys.Contains(row);

    private Task<List<KeyValue>> ReadNamedAsync(RemoveIntent remove) =>
        _reader.ReadKeysAsync(remove.NamedKey is { } key ? [key] : []);
}
