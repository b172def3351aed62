using System.Runtime.InteropServices;
using Google.Protobuf;
using Kv.Client.Core.Host;
using Kv.Client.Core.Locks;
using Kv.Client.Core.Messages;
using Proto = Kv.Common.Protos;

namespace Kv.Client.Transport;

/// <summary>Translates between the core's messages and the generated ones, without copying keys or
/// values.</summary>
internal static class Wire
{
    public static ByteString ToWire(this byte[]? bytes) => UnsafeByteOperations.UnsafeWrap(bytes);

    public static byte[] ToCore(this ByteString bytes) =>
        MemoryMarshal.TryGetArray(bytes.Memory, out var part) && part.Array?.Length == part.Count
            ? part.Array
            : bytes.ToByteArray();

    public static Proto.RangeRequest ToWire(this RangeRequest read) => new()
    {
        Key = read.Key.ToWire(),
        RangeEnd = read.RangeEnd.ToWire(),
        Limit = read.Limit,
        Revision = read.Revision,
        SortOrder = (Proto.RangeRequest.Types.SortOrder)read.SortOrder,
        SortTarget = (Proto.RangeRequest.Types.SortTarget)read.SortTarget,
        Serializable = read.Serializable,
        KeysOnly = read.KeysOnly,
        CountOnly = read.CountOnly,
        MinModRevision = read.MinModRevision,
        MaxCreateRevision = read.MaxCreateRevision,
    };

    public static Proto.PutRequest ToWire(this PutRequest put) => new()
    {
        Key = put.Key.ToWire(),
        Value = put.Value.ToWire(),
        Lease = put.Lease,
        IgnoreLease = put.IgnoreLease,
    };

    public static Proto.DeleteRangeRequest ToWire(this DeleteRangeRequest delete) =>
        new() { Key = delete.Key.ToWire(), RangeEnd = delete.RangeEnd.ToWire(), PrevKv = delete.PrevKv };

    public static Proto.TxnRequest ToWire(this TxnRequest txn) => new()
    {
        Compare = { txn.Compare.Select(ToWire) },
        Success = { txn.Success.Select(ToWire) },
        Failure = { txn.Failure.Select(ToWire) },
    };

    public static Proto.Changes.ApplyRequest ToWire(this ApplyRequest change) => new()
    {
        Txn = change.Txn.ToWire(),
        Counts = { change.Counts.Select(ToWire) },
        Id = change.Id.ToWire(),
        AfterRevision = change.AfterRevision,
        CheckOnly = change.CheckOnly,
        AllowLarge = change.AllowLarge,
    };

    public static Proto.Changes.ListRequest ToWire(this ChangeListRequest list) => new()
    {
        Key = list.Key.ToWire(),
        RangeEnd = list.RangeEnd.ToWire(),
        MaxRevision = list.MaxRevision,
        MinRevision = list.MinRevision,
        Limit = list.Limit,
        KeysOnly = list.KeysOnly,
        WholeChange = list.WholeChange,
        PageToken = list.PageToken.ToWire(),
    };

    public static Proto.WatchCreateRequest ToWire(this WatchCreateRequest watch) => new()
    {
        Key = watch.Key.ToWire(),
        RangeEnd = watch.RangeEnd.ToWire(),
        StartRevision = watch.StartRevision,
        ProgressNotify = watch.ProgressNotify,
        PrevKv = watch.PrevKv,
    };

    public static Proto.ResponseHeader ToWire(this ResponseHeader header) => new()
    {
        ClusterId = header.ClusterId,
        MemberId = header.MemberId,
        Revision = header.Revision,
        RaftTerm = header.RaftTerm,
    };

    public static Proto.KeyValue ToWire(this KeyValue row) => new()
    {
        Key = row.Key.ToWire(),
        Value = row.Value.ToWire(),
        CreateRevision = row.CreateRevision,
        ModRevision = row.ModRevision,
        Version = row.Version,
        Lease = row.Lease,
    };

    public static Proto.Event ToWire(this WatchEvent change) => new()
    {
        Type = (Proto.Event.Types.EventType)change.Type,
        Kv = change.Kv.ToWire(),
        PrevKv = change.PrevKv?.ToWire(),
    };

    public static ResponseHeader ToCore(this Proto.ResponseHeader? header) => header is null
        ? ResponseHeader.Empty
        : new()
        {
            ClusterId = header.ClusterId,
            MemberId = header.MemberId,
            Revision = header.Revision,
            RaftTerm = header.RaftTerm,
        };

    public static RangeResponse ToCore(this Proto.RangeResponse read) => new()
    {
        Header = read.Header.ToCore(),
        Kvs = [.. read.Kvs.Select(ToCore)],
        More = read.More,
        Count = read.Count,
    };

    public static DeleteRangeResponse ToCore(this Proto.DeleteRangeResponse delete) => new()
    {
        Header = delete.Header.ToCore(),
        Deleted = delete.Deleted,
        PrevKvs = [.. delete.PrevKvs.Select(ToCore)],
    };

    public static TxnResponse ToCore(this Proto.TxnResponse txn) => new()
    {
        Header = txn.Header.ToCore(),
        Succeeded = txn.Succeeded,
        Responses = [.. txn.Responses.Select(ToCore)],
    };

    public static MemberStatus ToCore(this Proto.StatusResponse status) => new()
    {
        Header = status.Header.ToCore(),
        Leader = status.Leader,
        IsLearner = status.IsLearner,
        ReplacedClusters = [.. status.ReplacedClusters],
    };

    public static MemberListResponse ToCore(this Proto.MemberListResponse list) => new()
    {
        Header = list.Header.ToCore(),
        Members =
        [
            .. list.Members.Select(member => new ListedMember
            {
                Id = member.ID,
                Name = member.Name,
                PeerUrls = [.. member.PeerURLs],
                ClientUrls = [.. member.ClientURLs],
                IsLearner = member.IsLearner,
            }),
        ],
    };

    public static WatchResponse ToCore(this Proto.WatchResponse response) => new()
    {
        Header = response.Header.ToCore(),
        WatchId = response.WatchId,
        Created = response.Created,
        Canceled = response.Canceled,
        CompactRevision = response.CompactRevision,
        CancelReason = response.CancelReason,
        Events = [.. response.Events.Select(ToCore)],
    };

    public static ChangeListResponse ToCore(this Proto.Changes.ListResponse list) => new()
    {
        Header = list.Header.ToCore(),
        Changes = [.. list.Changes.Select(ToCore)],
        PageToken = list.PageToken.ToCore(),
    };

    private static ChangeRecord ToCore(Proto.Changes.Change change) => new()
    {
        Revision = change.Revision,
        Time = change.Time,
        User = change.User,
        Principal = change.Principal,
        Comment = change.Comment,
        Continues = change.Continues,
        Undoes = change.Undoes,
        IsFragment = change.IsFragment,
        Events = [.. change.Events.Select(ToCore)],
    };

    private static Proto.Changes.KeyCount ToWire(KeyCount keys) =>
        new() { Key = keys.Key.ToWire(), RangeEnd = keys.RangeEnd.ToWire(), Count = keys.Count };

    private static Proto.Compare ToWire(Compare compare)
    {
        Proto.Compare wire = compare.Target switch
        {
            CompareTarget.Version => new() { Version = compare.Version ?? 0 },
            CompareTarget.Create => new() { CreateRevision = compare.CreateRevision ?? 0 },
            CompareTarget.Mod => new() { ModRevision = compare.ModRevision ?? 0 },
            CompareTarget.Value => new() { Value = compare.Value.ToWire() },
            _ => new() { Lease = compare.Lease ?? 0 },
        };
        (wire.Key, wire.RangeEnd) = (compare.Key.ToWire(), compare.RangeEnd.ToWire());
        wire.Target = (Proto.Compare.Types.CompareTarget)compare.Target;
        wire.Result = (Proto.Compare.Types.CompareResult)compare.Result;
        return wire;
    }

    private static Proto.RequestOp ToWire(RequestOp operation) => operation switch
    {
        { Range: { } read } => new() { RequestRange = read.ToWire() },
        { Put: { } put } => new() { RequestPut = put.ToWire() },
        { DeleteRange: { } delete } => new() { RequestDeleteRange = delete.ToWire() },
        _ => new() { RequestTxn = operation.Txn!.ToWire() },
    };

    private static ResponseOp ToCore(Proto.ResponseOp result) => new()
    {
        Range = result.ResponseRange?.ToCore(),
        Put = result.ResponsePut is null ? null : new(),
        DeleteRange = result.ResponseDeleteRange?.ToCore(),
        Txn = result.ResponseTxn?.ToCore(),
    };

    private static WatchEvent ToCore(Proto.Event change) => new()
    {
        Type = (EventType)change.Type,
        Kv = ToCore(change.Kv),
        PrevKv = change.PrevKv is null ? null : ToCore(change.PrevKv),
    };

    private static KeyValue ToCore(Proto.KeyValue row) => new()
    {
        Key = row.Key.ToCore(),
        Value = row.Value.ToCore(),
        CreateRevision = row.CreateRevision,
        ModRevision = row.ModRevision,
        Version = row.Version,
        Lease = row.Lease,
    };
}
