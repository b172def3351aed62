using Kv.Core.Mvcc;

namespace Kv.Node.Api.Responses;

/// <summary>The memory that a response needs until it is sent.</summary>
internal struct ResponseSize
{
    /// <summary>Approximate size of the objects for a row and its message.</summary>
    public const int RowBytes = 256;

    /// <summary>The buffers of a call are about as large.</summary>
    private const int TrivialBytes = 64 << 10;

    private long _rows;

    /// <summary>Includes values that are in memory, because the response keeps them there after the store has let them go.</summary>
    public long Bytes { get; private set; }

    /// <summary>The values to load. Those of <see cref="Unfinished"/> ranges may be missing.</summary>
    public long DiskBytes { get; private set; }

    /// <summary>The memory to allocate for the response. Values that are in memory need none.</summary>
    public readonly long NewBytes => DiskBytes + (RowBytes * _rows);

    /// <summary>The ranges to read or sort before their rows are known; null if there are none.</summary>
    public List<RangeReply>? Unfinished { get; private set; }

    /// <summary>True if the response needs neither the budget nor the disk.</summary>
    public readonly bool IsTrivial => Bytes <= TrivialBytes && DiskBytes == 0;

    public static ResponseSize Of(Reply reply)
    {
        var size = default(ResponseSize);
        size.Add(reply);
        return size;
    }

    public static ResponseSize Of(Row row)
    {
        var size = default(ResponseSize);
        size.Add(row);
        return size;
    }

    /// <summary>The size of items whose values are in memory.</summary>
    public static ResponseSize Of(int items, long valueBytes)
    {
        var size = default(ResponseSize);
        size.Add(items, valueBytes, diskBytes: 0);
        return size;
    }

    public void Add(Row? row, bool keyOnly = false)
    {
        if (row is not null)
        {
            var valueBytes = keyOnly ? 0 : row.ValueLength;
            Add(rows: 1, valueBytes, row.Place is null ? 0 : valueBytes);
        }
    }

    private void Add(long rows, long valueBytes, long diskBytes)
    {
        _rows += rows;
        Bytes += (RowBytes * rows) + valueBytes;
        DiskBytes += diskBytes;
    }

    private void Add(Row[] rows)
    {
        foreach (var row in rows)
        {
            Add(row);
        }
    }

    private void Add(Reply reply)
    {
        switch (reply)
        {
            case PutReply put:
                Add(put.Previous);
                break;
            case RangeReply { IsRead: false } range when range.Cost is var cost && Bytes + ((long)RowBytes * cost.RowCount) > TrivialBytes:
                (Unfinished ??= []).Add(range);
                Add(cost.RowCount, cost.ValueBytes + (cost.SortsValues ? ResponseLoader.ScanBytes : 0), cost.DiskBytes);
                break;
            case RangeReply { Sort: { IsDone: false } sort } range:
                (Unfinished ??= []).Add(range);
                Add(sort.Candidates.Length, ResponseLoader.ScanBytes, diskBytes: 0);
                Bytes += range.KeysOnly ? 0 : sort.Candidates.Select(static row => (long)row.ValueLength).OrderDescending().Take(sort.Count).Sum();
                break;
            case RangeReply { KeysOnly: true } range:
                Add(range.Rows.Length, valueBytes: 0, diskBytes: 0);
                break;
            case RangeReply range:
                Add(range.Rows);
                break;
            case DeleteReply delete:
                Add(delete.Previous);
                break;
            case TxnReply txn:
                // Each range takes a scan, so stop when no budget can hold the response.
                for (var i = 0; i < txn.Replies.Length && NewBytes <= ResponseBudget.MessageBytesMax; i++)
                {
                    Add(txn.Replies[i]);
                }

                break;
        }
    }
}
