using Google.Protobuf;
using Google.Protobuf.Collections;
using Kv.Common.Protos;
using Kv.Core.Mvcc;
using Kv.Node.Api.Responses;
using Kv.Node.Engine.Replication;
using Kv.Node.Protocol;
using Mvcc = Kv.Core.Mvcc;

namespace Kv.Node.Api.Kv;

/// <summary>Converts the messages of the KV service between protobuf and the core. Keys and values are never copied. Invalid requests
/// are refused like in etcd, with an <see cref="EtcdException"/>.</summary>
internal static class KvMessages
{
    private const uint ValueTag =
        (Common.Protos.PutRequest.ValueFieldNumber << 3) | (uint)WireFormat.WireType.LengthDelimited;

    public static Mvcc.RangeRequest ToCore(Common.Protos.RangeRequest request)
    {
        RequireKey(request.Key);
        if (request.SortOrder is < Common.Protos.RangeRequest.Types.SortOrder.None
                or > Common.Protos.RangeRequest.Types.SortOrder.Descend
            || request.SortTarget is < Common.Protos.RangeRequest.Types.SortTarget.Key
                or > Common.Protos.RangeRequest.Types.SortTarget.Value)
        {
            throw EtcdErrors.InvalidSortOption;
        }

        return new(request.Key.Memory, request.RangeEnd.Memory)
        {
            Limit = request.Limit,
            Revision = request.Revision,
            SortOrder = (SortOrder)request.SortOrder,
            SortTarget = (SortTarget)request.SortTarget,
            KeysOnly = request.KeysOnly,
            CountOnly = request.CountOnly,
            MinModRevision = request.MinModRevision,
            MaxModRevision = request.MaxModRevision,
            MinCreateRevision = request.MinCreateRevision,
            MaxCreateRevision = request.MaxCreateRevision,
        };
    }

    /// <summary>True if the read is brief in a store with few keys. <see cref="Core.Apply.Effort"/> decides
    /// that for a given state.</summary>
    public static bool MayBeBrief(Common.Protos.RangeRequest request) =>
        request.RangeEnd.IsEmpty || request.Limit == 1;

    /// <summary>Checks that a range can be streamed: only in the order of its keys, and without filters by revision.</summary>
    public static void RequireStreamable(Mvcc.RangeRequest range)
    {
        if (range.SortOrder != SortOrder.None && (range.SortTarget, range.SortOrder) != (SortTarget.Key, SortOrder.Ascend))
        {
            throw EtcdErrors.RangeStreamSorted;
        }

        if ((range.MinModRevision | range.MaxModRevision | range.MinCreateRevision | range.MaxCreateRevision) != 0)
        {
            throw EtcdErrors.RangeStreamFiltered;
        }
    }

    /// <summary>Parses a put without copying its value, which the log and the store then share. For large values, another copy
    /// would double the cost, mostly for allocating memory.</summary>
    /// <param name="request">An empty request. Its value will refer to the message's bytes, which must not change until the put
    /// has been answered.</param>
    /// <exception cref="InvalidProtocolBufferException">The message is not a put.</exception>
    public static void Parse(Common.Protos.PutRequest request, ArraySegment<byte> message)
    {
        using var input = new CodedInputStream(message.Array, message.Offset, message.Count);
        var begin = input.Position;
        var head = 0;
        uint tag;
        while ((tag = input.ReadTag()) != ValueTag && tag != 0)
        {
            input.SkipLastField();
            head = (int)(input.Position - begin);
        }

        var length = tag == 0 ? 0 : input.ReadLength();
        var start = (int)(input.Position - begin);
        if (length <= 0 || length > message.Count - start)
        {
            request.MergeFrom(message.AsSpan());
            return;
        }

        // A message can be parsed by merging its parts; later fields win.
        request.MergeFrom(message.AsSpan(0, head));
        request.Value = UnsafeByteOperations.UnsafeWrap(message.Slice(start, length));
        request.MergeFrom(message.AsSpan(start + length));
    }

    public static Mvcc.PutRequest ToCore(Common.Protos.PutRequest request)
    {
        RequireKey(request.Key);
        if (request.IgnoreValue && !request.Value.IsEmpty)
        {
            throw EtcdErrors.ValueProvided;
        }

        if (request.IgnoreLease && request.Lease != 0)
        {
            throw EtcdErrors.LeaseProvided;
        }

        return new(request.Key.Memory, request.Value.Memory, request.Lease)
        {
            PreviousWanted = request.PrevKv,
            IgnoreValue = request.IgnoreValue,
            IgnoreLease = request.IgnoreLease,
        };
    }

    /// <summary>Returns the number of bytes that a put may add to the store. Like etcd's quota, it includes a fixed
    /// overhead.</summary>
    public static long CostOf(Common.Protos.PutRequest request) =>
        StoreQuota.PutOverhead + request.Key.Length + request.Value.Length;

    public static DeleteRequest ToCore(DeleteRangeRequest request)
    {
        RequireKey(request.Key);
        return new(request.Key.Memory, request.RangeEnd.Memory) { PreviousWanted = request.PrevKv };
    }

    public static RangeResponse ToProto(RangeReply reply, ResponseHeader? header, ResponseValues values)
    {
        var response = new RangeResponse { Header = header, Count = reply.Count, More = reply.More };
        AddRows(response.Kvs, reply.Rows, reply.KeysOnly, values);
        return response;
    }

    public static PutResponse ToProto(PutReply reply, ResponseHeader header, ResponseValues values) =>
        new() { Header = header, PrevKv = reply.Previous is null ? null : ToProto(reply.Previous, values.Of(reply.Previous)) };

    public static DeleteRangeResponse ToProto(DeleteReply reply, ResponseHeader header, ResponseValues values)
    {
        var response = new DeleteRangeResponse { Header = header, Deleted = reply.Deleted };
        AddRows(response.PrevKvs, reply.Previous, keysOnly: false, values);
        return response;
    }

    public static KeyValue ToProto(Row row, ReadOnlyMemory<byte> value) => new()
    {
        Key = Bytes.Wrap(row.Key),
        Value = value.IsEmpty ? ByteString.Empty : Bytes.Wrap(value),
        CreateRevision = row.CreateRevision,
        ModRevision = row.ModRevision,
        Version = row.Version,
        Lease = row.Lease,
    };

    private static void RequireKey(ByteString key)
    {
        if (key.IsEmpty)
        {
            throw EtcdErrors.EmptyKey;
        }
    }

    private static void AddRows(RepeatedField<KeyValue> pairs, Row[] rows, bool keysOnly, ResponseValues values)
    {
        pairs.Capacity = rows.Length;
        foreach (var row in rows)
        {
            pairs.Add(ToProto(row, keysOnly ? default : values.Of(row)));
        }
    }
}
