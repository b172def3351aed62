using Kv.Core.Apply;
using Kv.Core.Mvcc;

namespace Kv.Node.Storage.Values;

internal static class StateRows
{
    private const int BatchRows = 128;

    /// <summary>Rows that are searched for one slice, at most.</summary>
    private const int SliceRowsMax = 8_192;

    /// <summary>Returns a position for <see cref="RowsAfter"/> that lies between a revision and the next one.</summary>
    public static Row EndOf(long revision) => Position(revision + 1, subRevision: -1);

    /// <summary>Returns the position of a row. Unlike the row, it does not keep a value in memory.</summary>
    public static Row PositionOf(Row row) => Position(row.ModRevision, row.SubRevision);

    /// <summary>Returns the retained rows in the order of their revisions.</summary>
    /// <param name="last">The row to continue after; null to start at the first.</param>
    public static IEnumerable<Row> RowsAfter(this StoreState state, Row? last)
    {
        var rows = new List<Row>();
        do
        {
            rows.Clear();
            state.ReadRows(last, BatchRows, rows);
            foreach (var row in rows)
            {
                yield return last = row;
            }
        }
        while (rows.Count > 0);
    }

    /// <summary>Returns the retained rows from a position on.</summary>
    public static IEnumerable<Row> RowsFrom(this StoreState state, long revision, long subRevision = 0) => state.RowsAfter(Position(revision, subRevision - 1));

    /// <summary>Returns the rows whose values are in these files; a slice can be empty. Each slice comes from the latest state: the
    /// caller can take minutes, and an old state would keep deleted rows in memory.</summary>
    /// <param name="sliceBytes">Returns the size of the values in the next slice.</param>
    public static IEnumerable<List<Row>> SlicesIn(HashSet<ValueFile> files, Func<StoreState> latest, Func<long> sliceBytes)
    {
        var (position, end) = ((Row?)null, latest().Revision);
        for (var hasMore = files.Count > 0; hasMore;)
        {
            var (slice, bytesLeft, rowsLeft) = (new List<Row>(), sliceBytes(), SliceRowsMax);
            bool HasSpace() => bytesLeft > 0 && rowsLeft > 0;
            foreach (var row in latest().RowsAfter(position).TakeWhile(row => HasSpace() && row.ModRevision <= end))
            {
                (position, rowsLeft) = (row, rowsLeft - 1);
                if (row.Place?.File is ValueFile file && files.Contains(file))
                {
                    slice.Add(row);
                    bytesLeft -= row.ValueLength;
                }
            }

            hasMore = !HasSpace();
            yield return slice;
        }
    }

    private static Row Position(long revision, long subRevision) =>
        new(default, default, createRevision: 0, revision, subRevision, version: 0, lease: 0, isTombstone: true);
}
