using Checking;
using Etcdserverpb;
using Google.Protobuf;
using Compare = Checking.Compare;

namespace Torture.Workload;

/// <summary>Converts between the checkers' requests and responses and etcd's messages. Short values may represent long ones:
/// "v7~9000" is sent with 9,000 additional characters, which responses must contain.</summary>
internal static class MessageMapping
{
    private const char Long = '~';

    public static PutRequest Of(Put put) =>
        new() { Key = Bytes(put.Key), Value = Value(put.Value), Lease = put.Lease, PrevKv = put.PrevKv };

    public static DeleteRangeRequest Of(DeleteRange delete) =>
        new() { Key = Bytes(delete.Keys.Key), RangeEnd = Bytes(delete.Keys.End), PrevKv = delete.PrevKv };

    public static RangeRequest Of(ReadRange read) => new()
    {
        Key = Bytes(read.Keys.Key),
        RangeEnd = Bytes(read.Keys.End),
        Revision = read.Revision,
        Serializable = read.Serializable,
        Limit = read.Limit,
    };

    public static TxnRequest Of(Txn txn) => new()
    {
        Compare = { txn.Compares.Select(Of) },
        Success = { txn.Then.Select(OfPart) },
        Failure = { txn.Else.Select(OfPart) },
    };

    public static PutReply Of(PutResponse reply) => new(Revision(reply.Header), reply.PrevKv is { } row ? Of(row) : null);

    public static DeleteReply Of(DeleteRangeResponse reply) =>
        new(Revision(reply.Header), reply.Deleted, [.. reply.PrevKvs.Select(Of)]);

    public static ReadReply Of(RangeResponse reply) =>
        new(Revision(reply.Header), [.. reply.Kvs.Select(Of)], reply.Count, reply.More);

    public static TxnReply Of(TxnResponse reply) => new(Revision(reply.Header), reply.Succeeded, [.. reply.Responses.Select(Of)]);

    public static WatchEvent Of(Mvccpb.Event change) => new(
        change.Type == Mvccpb.Event.Types.EventType.Delete, Of(change.Kv), change.PrevKv is { } row ? Of(row) : null);

    public static Row Of(Mvccpb.KeyValue row) =>
        new(row.Key.ToStringUtf8(), Text(row.Value), row.CreateRevision, row.ModRevision, row.Version, row.Lease);

    public static ByteString Bytes(string text) => ByteString.CopyFromUtf8(text);

    private static long Revision(ResponseHeader? header) => header?.Revision ?? 0;

    private static Reply Of(ResponseOp part) => part.ResponseCase switch
    {
        ResponseOp.ResponseOneofCase.ResponsePut => Of(part.ResponsePut),
        ResponseOp.ResponseOneofCase.ResponseDeleteRange => Of(part.ResponseDeleteRange),
        _ => Of(part.ResponseRange),
    };

    private static RequestOp OfPart(Request part) => part switch
    {
        Put put => new RequestOp { RequestPut = Of(put) },
        DeleteRange delete => new RequestOp { RequestDeleteRange = Of(delete) },
        _ => new RequestOp { RequestRange = Of((ReadRange)part) },
    };

    private static Etcdserverpb.Compare Of(Compare compare)
    {
        var message = new Etcdserverpb.Compare
        {
            Key = Bytes(compare.Keys.Key),
            RangeEnd = Bytes(compare.Keys.End),
            Result = compare.Sign switch
            {
                CompareSign.Equal => Etcdserverpb.Compare.Types.CompareResult.Equal,
                CompareSign.NotEqual => Etcdserverpb.Compare.Types.CompareResult.NotEqual,
                CompareSign.Less => Etcdserverpb.Compare.Types.CompareResult.Less,
                _ => Etcdserverpb.Compare.Types.CompareResult.Greater,
            },
        };
        switch (compare.Target)
        {
            case CompareTarget.Value:
                (message.Target, message.Value) = (Etcdserverpb.Compare.Types.CompareTarget.Value, Value(compare.Value));
                break;
            case CompareTarget.Version:
                (message.Target, message.Version) = (Etcdserverpb.Compare.Types.CompareTarget.Version, compare.Number);
                break;
            case CompareTarget.Create:
                (message.Target, message.CreateRevision) = (Etcdserverpb.Compare.Types.CompareTarget.Create, compare.Number);
                break;
            case CompareTarget.Mod:
                (message.Target, message.ModRevision) = (Etcdserverpb.Compare.Types.CompareTarget.Mod, compare.Number);
                break;
            default:
                (message.Target, message.Lease) = (Etcdserverpb.Compare.Types.CompareTarget.Lease, compare.Number);
                break;
        }

        return message;
    }

    private static ByteString Value(string value) => Bytes(value + Tail(value));

    private static string Text(ByteString value)
    {
        var text = value.ToStringUtf8();
        var name = text.TrimEnd('x');
        return text == name + Tail(name) ? name : text;
    }

    private static string Tail(string value) =>
        value.IndexOf(Long, StringComparison.Ordinal) is > 0 and var at ? new string('x', int.Parse(value.AsSpan(at + 1))) : "";
}
