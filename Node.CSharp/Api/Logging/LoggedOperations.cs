using System.Text.Json;
using Google.Protobuf;
using Kv.Common.Protos;

namespace Kv.Node.Api.Logging;

/// <summary>Limits the operations that a line of the logs lists. It keeps the range around the omitted ones,
/// so that a search for one of their keys still finds the line.</summary>
internal struct LoggedOperations(int maximum)
{
    private int _count;
    private ByteString? _first;
    private ByteString _last = ByteString.Empty;
    private bool _isEndless;

    /// <summary>Returns true if the line has room for the operation.</summary>
    public bool TryAdd(RequestOp operation)
    {
        if (++_count <= maximum)
        {
            return true;
        }

        var (key, end) = operation switch
        {
            { RequestPut: { } put } => (put.Key, ByteString.Empty),
            { RequestDeleteRange: { } delete } => (delete.Key, delete.RangeEnd),
            { RequestRange: { } range } => (range.Key, range.RangeEnd),
            _ => (ByteString.Empty, ByteString.Empty),
        };
        if (_first is null || key.Span.SequenceCompareTo(_first.Span) < 0)
        {
            _first = key;
        }

        var last = end.IsEmpty ? key : end;
        if (last.Span.SequenceCompareTo(_last.Span) > 0)
        {
            _last = last;
        }

        _isEndless |= end.Span is [0];
        return false;
    }

    public readonly void WriteOmitted(Utf8JsonWriter json)
    {
        if (_first is null)
        {
            return;
        }

        json.WriteNumber("operations_left_out", _count - maximum);
        json.WriteStartObject("left_out");
        CallSubject.WriteKey(json, "key", _first.Span);
        CallSubject.WriteKey(json, "range_end", _isEndless ? [0] : [.. _last.Span, 0]);
        json.WriteEndObject();
    }
}
