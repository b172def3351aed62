using Kv.Client.Core.Keys;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Text;

namespace Kv.Client.Core.Changes;

/// <summary>Decides the removal of many keys, one key at a time. One operation deletes a range of any size,
/// but would also delete Kv's own keys in it. So the plan consists of the ranges between those
/// keys.</summary>
/// <param name="removal">The plan so far, which this scan completes.</param>
internal sealed class RemovalScan(RemoveIntent remove, KeyRemoval removal)
{
    private readonly List<KeyValue> _outline = [];
    private byte[]? _start = remove.Range.Key;
    private byte[] _last = remove.Range.Key;
    private long _count;

    /// <summary>Lists each key, for a removal that a new claim in one of its ranges has prevented.</summary>
    /// <param name="named">The key before the range, if it exists.</param>
    public static KeyChange ByName(RemoveIntent remove, List<KeyValue> named, ComparedKeys stored)
    {
        var removed = named.Concat(stored.Rows.Where(row => IsSelected(remove, row)));
        var change = new KeyChange([.. removed.Select(row => new Difference(row, null))])
        {
            AllowsLarge = true,
        };
        return remove.IsReviewed
            ? change with { Compared = stored with { Includes = row => IsCompared(remove, row) } }
            : change with { IsUnconditional = true };
    }

    /// <summary>Takes the next key of the range.</summary>
    public void Add(KeyValue row)
    {
        var isSelected = IsSelected(remove, row);
        var isPlain = isSelected && remove.Filter is null && row.Lease == 0
            && !TaskKeys.All.Contains(row.Key);
        var passesTasks = KeyBytes.Compare(_last, TaskKeys.All.Key) < 0
            && KeyBytes.Compare(row.Key, TaskKeys.All.Key) >= 0;
        if (!isPlain || passesTasks)
        {
            EndRange([.. _last, 0]);
        }

        if (isPlain)
        {
            (_start, _count) = (_start ?? row.Key, _count + 1);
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

        _last = row.Key;
    }

    /// <param name="revision">The revision of the keys.</param>
    public KeyRemoval Finish(long revision, ResponseHeader header)
    {
        var rest = remove.Range with { Key = _last };
        EndRange(rest.Overlaps(TaskKeys.All) ? [.. _last, 0] : rest.RangeEnd!);
        (removal.Revision, removal.Header) = (revision, header);
        if (remove.IsReviewed)
        {
            var compared = new ComparedKeys([remove.Range], [], _outline, revision, IsCompared);
            removal.Unchanged = compared.ExactConditions([], []);
        }

        return removal;
    }

    private static bool IsSelected(RemoveIntent remove, KeyValue row) =>
        remove.Filter?.Invoke(row.Key) != false && !OwnKeys.Contains(row);

    private static bool IsCompared(RemoveIntent remove, KeyValue row) =>
        row.Lease == 0 && IsSelected(remove, row);

    private bool IsCompared(KeyValue row) => IsCompared(remove, row);

    /// <summary>The conditions depend only on the first and the last key of each run of compared
    /// keys.</summary>
    private void Outline(KeyValue row)
    {
        var end = _outline.Count;
        if (end >= 2 && IsCompared(row) && IsCompared(_outline[end - 1]) && IsCompared(_outline[end - 2]))
        {
            _outline.RemoveAt(end - 1);
        }

        _outline.Add(row);
    }

    private void EndRange(byte[] end)
    {
        removal.AddRange(_start!, end, _count);
        (_start, _count) = (null, 0);
    }
}
