using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Storage.Values;

namespace Kv.Node.Storage.EtcdFile;

/// <summary>The pairs of the key bucket: every retained row of a state, in revision order and in etcd's storage
/// format. Rows are read in batches, without a lock.</summary>
internal sealed class RowPairs(StoreState state) : PairSource
{
    private const int BatchRows = 1_024;

    private readonly List<Row> _rows = new(BatchRows);

    /// <summary>The values from files for the current row and some after it.</summary>
    private readonly Queue<ReadOnlyMemory<byte>> _loaded = new();
    private byte[] _buffer = [];
    private int _at = -1;

    public Row Current => _rows[_at];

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
        _at = 0;
        state.ReadRows(last, BatchRows, _rows);
        return _rows.Count > 0;
    }

    public override void WriteKey(Span<byte> into) => StoredRow.WriteKey(_rows[_at], into);

    public override ValueTask LoadAsync(ValueReader values, CancellationToken token)
    {
        if (_loaded.Count > 0 || _rows[_at].Place is null)
        {
            return default;
        }

        if (_buffer.Length < _rows[_at].ValueLength)
        {
            _buffer = new byte[Math.Max(ValueReader.SliceBytes, _rows[_at].ValueLength)];
        }

        var (targets, free) = (new List<ValueTarget>(), _buffer.AsMemory());
        foreach (var row in _rows.Skip(_at).Where(row => row.Place is not null))
        {
            if (row.ValueLength > free.Length)
            {
                break;
            }

            targets.Add(new(row, free[..row.ValueLength]));
            _loaded.Enqueue(free[..row.ValueLength]);
            free = free[row.ValueLength..];
        }

        return values.FillAsync(targets, token);
    }

    public override void WriteValue(Span<byte> into) =>
        StoredRow.WriteValue(_rows[_at], (_rows[_at].TryGetValue(out var value) ? value : _loaded.Dequeue()).Span, into);
}
