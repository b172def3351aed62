using Kv.Common.Protos;
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Api.Kv;
using Kv.Node.Api.Responses;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Watch;

/// <summary>The changes of one watch response. Equal sources result in the same events.</summary>
internal interface IEventSource
{
    ResponseSize Measure(StoreState state);

    Event[] ToProto(StoreState state, ResponseValues values);
}

/// <summary>Changes from the queue of a watcher.</summary>
internal readonly record struct EventBatch(RowBuffer Rows, int Start, int Count, bool HasPrevious) : IEventSource
{
    private Row this[int index] => Rows[Start + index];

    /// <returns>Null if it is not wanted, if there was none, or if it has been compacted.</returns>
    public static Row? PreviousOf(Row row, StoreState state, bool isWanted) =>
        isWanted && (row.IsTombstone || row.Version > 1) ? state.Get(row.Key, row.ModRevision - 1) : null;

    public ResponseSize Measure(StoreState state)
    {
        var size = default(ResponseSize);
        for (var i = 0; i < Count; i++)
        {
            size.Add(this[i]);
            size.Add(PreviousOf(this[i], state, HasPrevious));
        }

        return size;
    }

    /// <summary>As in etcd, a deletion contains only the key and the revision.</summary>
    public Event[] ToProto(StoreState state, ResponseValues values)
    {
        var events = new Event[Count];
        for (var i = 0; i < Count; i++)
        {
            var row = this[i];
            events[i] = row.IsTombstone
                ? new() { Type = Event.Types.EventType.Delete, Kv = new() { Key = Bytes.Wrap(row.Key), ModRevision = row.ModRevision } }
                : new() { Kv = KvMessages.ToProto(row, values.Of(row)) };
            events[i].PrevKv = PreviousOf(row, state, HasPrevious) is { } previous ? KvMessages.ToProto(previous, values.Of(previous)) : null;
        }

        return events;
    }

    public bool Equals(EventBatch other)
    {
        var isEqual = (Count, HasPrevious) == (other.Count, other.HasPrevious);
        for (var i = 0; isEqual && i < Count; i++)
        {
            isEqual = (this[i].ModRevision, this[i].SubRevision) == (other[i].ModRevision, other[i].SubRevision);
        }

        return isEqual;
    }

    public override int GetHashCode() => HashCode.Combine(this[0].ModRevision, this[0].SubRevision, Count);
}
