using Kv.Common.Protos;
using Kv.Core.Apply;
using Kv.Core.Changes;
using Kv.Core.Mvcc;
using Kv.Node.Api.Responses;
using Kv.Node.Protocol;
using Kv.Node.Storage.Values;

namespace Kv.Node.Api.Watch;

/// <summary>A watcher's changes in a revision that is too large to queue. They stay in the history until their response has its
/// memory. Methods throw <see cref="EtcdErrors.Compacted"/>.</summary>
/// <param name="First">The position of the first change within the revision.</param>
internal readonly record struct RevisionPart(Watcher Watcher, long Revision, long First, long Last) : IEventSource
{
    private bool HasPrevious => Watcher.Has(WatcherFlags.PreviousWanted);

    /// <summary>Returns the parts of the watchers that have changes in a revision.</summary>
    public static IEnumerable<RevisionPart> Find(StoreState state, long revision, WatcherIndex watchers)
    {
        var (parts, matches) = (new OrderedDictionary<Watcher, RevisionPart>(), new List<Watcher>());
        foreach (var row in state.RowsFrom(revision).TakeWhile(row => row.ModRevision == revision))
        {
            matches.Clear();
            watchers.Find(row, matches);
            foreach (var watcher in matches)
            {
                parts[watcher] = new(watcher, revision, parts.TryGetValue(watcher, out var part) ? part.First : row.SubRevision, row.SubRevision);
            }
        }

        return parts.Values;
    }

    /// <summary>Returns the first changes whose encoding stays below a size, and at least one.</summary>
    public RevisionPart Take(StoreState state, long bytes)
    {
        var isFirst = true;
        foreach (var row in RowsIn(state))
        {
            if ((bytes -= EventSize.Of(row, EventBatch.PreviousOf(row, state, HasPrevious))) <= 0 && !isFirst)
            {
                return this with { Last = row.SubRevision - 1 };
            }

            isFirst = false;
        }

        return this;
    }

    public ResponseSize Measure(StoreState state)
    {
        var size = default(ResponseSize);
        foreach (var row in RowsIn(state))
        {
            size.Add(row);
            size.Add(EventBatch.PreviousOf(row, state, HasPrevious));
        }

        return size;
    }

    public Event[] ToProto(StoreState state, ResponseValues values)
    {
        var rows = default(RowBuffer);
        foreach (var row in RowsIn(state))
        {
            rows.Add(row);
        }

        return new EventBatch(rows, 0, rows.Count, HasPrevious).ToProto(state, values);
    }

    public bool Equals(RevisionPart other) =>
        (Revision, First, Last, Watcher.Flags) == (other.Revision, other.First, other.Last, other.Watcher.Flags) && Watcher.Range.IsSame(other.Watcher.Range);

    public override int GetHashCode() => HashCode.Combine(Revision, First, Last);

    private IEnumerable<Row> RowsIn(StoreState state)
    {
        var (watcher, revision, first, last) = this;
        return revision < state.CompactRevision ? throw EtcdErrors.Compacted
            : state.RowsFrom(revision, first).TakeWhile(row => row.ModRevision == revision && row.SubRevision <= last).Where(watcher.Wants);
    }
}
