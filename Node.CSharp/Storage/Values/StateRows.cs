using Kv.Core.Apply;
using Kv.Core.Mvcc;

namespace Kv.Node.Storage.Values;

internal static class StateRows
{
    private const int BatchRows = 128;

    /// <summary>Returns a position for <see cref="RowsAfter"/> that lies between a revision and the next one.</summary>
    public static Row EndOf(long revision) => Position(revision + 1, subRevision: -1);

    /// <summary>Returns the position of a row. Unlike the row, it does not keep the file of the value from being deleted.</summary>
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

    private static Row Position(long revision, long subRevision) =>
        new(default, default, createRevision: 0, revision, subRevision, version: 0, lease: 0, isTombstone: true);
}
