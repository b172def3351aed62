using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Storage.Values;
using Kv.Simulation.Time;

namespace Kv.Simulation.Checkers;

/// <summary>The history of the store: the changes of every revision, and when a member first published it. Each change
/// has a revision, which determines the order in which the operations must be explained.</summary>
internal sealed class Ledger(EventQueue events)
{
    /// <summary>The revision of an empty store.</summary>
    private const long First = 1;

    private readonly List<Row> _rows = [];
    private readonly List<(int Start, long Time)> _revisions = [];
    private readonly SortedDictionary<string, List<Row>> _byKey = new(StringComparer.Ordinal);
    private readonly List<Row> _slice = [];

    /// <summary>The newest revision of any member.</summary>
    public long Last => First + _revisions.Count;

    /// <summary>All changes, in order.</summary>
    public IReadOnlyList<Row> Rows => _rows;

    /// <summary>Called when a member publishes a state.</summary>
    /// <exception cref="Violation">The state is new, but part of its history is missing.</exception>
    public void OnPublished(StoreState state)
    {
        while (Last < state.Revision)
        {
            if (Last + 1 < state.CompactRevision)
            {
                throw new Violation("history", $"no member published revision {Last + 1} before the compaction at {state.CompactRevision}");
            }

            _slice.Clear();
            var next = state.ReadHistory(Last + 1, 64, _slice);
            foreach (var row in _slice.Select(Copy))
            {
                if (row.ModRevision > Last)
                {
                    _revisions.Add((_rows.Count, events.Now));
                }

                _rows.Add(row);
                var key = TextOf(row.Key);
                if (!_byKey.TryGetValue(key, out var versions))
                {
                    _byKey[key] = versions = [];
                }

                versions.Add(row);
            }

            if (Last != next - 1)
            {
                throw new Violation("history", $"revision {Last + 1} changed nothing");
            }
        }
    }

    /// <summary>When a revision was first published.</summary>
    public long TimeOf(long revision) => revision <= First ? 0 : _revisions[(int)(revision - First) - 1].Time;

    public IReadOnlyList<Row> At(long revision)
    {
        if (revision <= First || revision > Last)
        {
            return [];
        }

        var place = (int)(revision - First) - 1;
        var end = place + 1 < _revisions.Count ? _revisions[place + 1].Start : _rows.Count;
        return _rows.GetRange(_revisions[place].Start, end - _revisions[place].Start);
    }

    /// <summary>A key at a revision; null if it did not exist.</summary>
    public Row? Get(string key, long revision)
    {
        if (!_byKey.TryGetValue(key, out var versions))
        {
            return null;
        }

        for (var i = versions.Count - 1; i >= 0; i--)
        {
            if (versions[i].ModRevision <= revision)
            {
                return versions[i].IsTombstone ? null : versions[i];
            }
        }

        return null;
    }

    /// <summary>All keys at a revision, in order.</summary>
    public List<Row> GetAll(long revision) => [.. _byKey.Keys.Select(key => Get(key, revision)).OfType<Row>()];

    /// <summary>Copies a row, because its value may move to the member's disk.</summary>
    private static Row Copy(Row row) => new(
        row.Key, ValueReader.Read(row), row.CreateRevision, row.ModRevision, row.SubRevision, row.Version, row.Lease, row.IsTombstone);

    public static string TextOf(ReadOnlyMemory<byte> bytes) => System.Text.Encoding.UTF8.GetString(bytes.Span);
}
