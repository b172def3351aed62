using Kv.Core.Mvcc;

namespace Kv.Node.Api.Responses;

/// <summary>The memory that a response needs until it is sent.</summary>
internal struct ResponseSize
{
    /// <summary>Approximate size of the objects for a row and its message.</summary>
    public const int RowBytes = 256;

    /// <summary>The buffers of a call are about as large.</summary>
    private const int TrivialBytes = 64 << 10;

    /// <summary>Includes values that are in memory, because the response keeps them there after the store has let them go.</summary>
    public long Bytes { get; private set; }

    /// <summary>The values to load, without those of <see cref="Sorts"/>.</summary>
    public long DiskBytes { get; private set; }

    /// <summary>The sorts to complete before the rows are known; null if there are none.</summary>
    public List<ValueSort>? Sorts { get; private set; }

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

    public void Add(Row? row)
    {
        if (row is not null)
        {
            Bytes += RowBytes + row.ValueLength;
            DiskBytes += row.Place is null ? 0 : row.ValueLength;
        }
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
            case RangeReply { Sort: { IsDone: false } sort } range:
                (Sorts ??= []).Add(sort);
                Bytes += ResponseLoader.ScanBytes + (RowBytes * sort.Candidates.LongLength);
                Bytes += range.KeysOnly ? 0 : sort.Candidates.Select(static row => (long)row.ValueLength).OrderDescending().Take(sort.Count).Sum();
                break;
            case RangeReply { KeysOnly: true } range:
                Bytes += RowBytes * range.Rows.LongLength;
                break;
            case RangeReply range:
                Add(range.Rows);
                break;
            case DeleteReply delete:
                Add(delete.Previous);
                break;
            case TxnReply txn:
                foreach (var inner in txn.Replies)
                {
                    Add(inner);
                }

                break;
        }
    }
}
