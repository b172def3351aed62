using Kv.Core.Apply;
using Kv.Core.Mvcc;

namespace Kv.Node.Storage.EtcdFile;

/// <summary>The pairs of the key bucket: every retained row of a state, in revision order and in etcd's storage
/// format. Rows are read in batches, without a lock.</summary>
internal sealed class RowPairs(StoreState state) : PairSource
{
    private const int BatchRows = 1_024;

    private readonly List<Row> _rows = new(BatchRows);
    private int _at = -1;
    private bool _isReadingAhead;

    public override int KeyLength => StoredRow.KeyLength(_rows[_at]);

    public override int ValueLength => StoredRow.ValueLength(_rows[_at]);

    public override bool MoveNext()
    {
        if (++_at < _rows.Count)
        {
            return true;
        }

        var last = _rows.Count > 0 ? _rows[^1] : null;
        _rows.Clear();
        (_at, _isReadingAhead) = (0, false);
        state.ReadRows(last, BatchRows, _rows);
        return _rows.Count > 0;
    }

    public override void WriteKey(Span<byte> into) => StoredRow.WriteKey(_rows[_at], into);

    public override void WriteValue(Span<byte> into)
    {
        // Only now, because the layout of a file is computed without the values.
        if (!_isReadingAhead)
        {
            ReadAhead.Of(_rows);
            _isReadingAhead = true;
        }

        StoredRow.WriteValue(_rows[_at], into);
    }
}
