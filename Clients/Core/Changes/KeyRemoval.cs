using Kv.Client.Core.Messages;
using Kv.Client.Core.Text;

namespace Kv.Client.Core.Changes;

/// <summary>The keys and ranges that one command removes.</summary>
internal sealed class KeyRemoval(RemoveIntent intent)
{
    /// <summary>The number of keys that a preview shows.</summary>
    private const int ListedMax = 500;

    private readonly List<KeyCount> _ranges = [];
    private readonly List<KeyValue> _named = [];

    public RemoveIntent Intent => intent;

    /// <summary>The revision that the plan has read.</summary>
    public long Revision { get; set; }

    /// <summary>The header of a response that the plan has read.</summary>
    public ResponseHeader Header { get; set; } = new();

    public long Count { get; private set; }

    public int OwnKeysLeftOut { get; set; }

    /// <summary>The first keys, or all if the intent returns them. A plan of a single range for the newest
    /// revision reads no keys.</summary>
    public List<KeyValue> Listed { get; } = [];

    /// <summary>The conditions that no permanent key of a reviewed range has been added or written.</summary>
    public List<Compare> Unchanged { get; set; } = [];

    /// <summary>The conditions that no key of a reviewed range has been deleted.</summary>
    public KeyCount[] Counts => intent.IsReviewed ? [.. _ranges] : [];

    /// <summary>The condition that a range has no expiring key, and therefore no claim.</summary>
    public static Compare IsPermanent(byte[] start, byte[] end) =>
        new() { Target = CompareTarget.Lease, Key = start, RangeEnd = end, Lease = 0 };

    public void AddRange(byte[] start, byte[] end, long count)
    {
        if (count > 0)
        {
            _ranges.Add(new(start, end, count));
            Count += count;
        }
    }

    public void AddKey(KeyValue row)
    {
        _named.Add(row);
        Count++;
        Note(row);
    }

    public void Note(KeyValue row)
    {
        if (intent.ReturnsKeys || Listed.Count < ListedMax)
        {
            Listed.Add(row);
        }
    }

    /// <summary>Returns null if the removal has too many operations for one revision.</summary>
    public TxnRequest? ToTransaction()
    {
        if (_named.Count + _ranges.Count > KeyChange.KeysMax)
        {
            return null;
        }

        List<Compare> conditions = [.. _ranges.Select(range => IsPermanent(range.Key, range.RangeEnd))];
        if (intent.IsReviewed)
        {
            conditions.AddRange(Unchanged);
            var permanent = _named.Where(row => row.Lease == 0);
            conditions.AddRange(permanent.Select(row => Compare.ModifiedAt(row.Key, row.ModRevision)));
        }

        var deletes = _named.Select(row => new DeleteRangeRequest { Key = row.Key })
            .Concat(_ranges.Select(one => new DeleteRangeRequest { Key = one.Key, RangeEnd = one.RangeEnd }))
            .OrderBy(delete => delete.Key, KeyBytes.Order);
        return new()
        {
            Compare = [.. conditions],
            Success = [.. deletes.Select(delete => new RequestOp { DeleteRange = delete })],
        };
    }
}
