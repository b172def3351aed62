// The unary calls to compare, with their gRPC names and JSON paths. The message types come from another project's package, to
// detect wrong field numbers in kvnode.
using Etcdserverpb;
using Google.Protobuf;

namespace Differential.Model;

/// <summary>A unary call of etcd's API.</summary>
/// <param name="Service">The service in the package etcdserverpb.</param>
/// <param name="Name">The name of the method.</param>
/// <param name="Path">The path in the JSON gateway.</param>
/// <param name="Responses">The parser for its responses.</param>
internal sealed record Rpc(string Service, string Name, string Path, MessageParser Responses)
{
    public static readonly Rpc Range = new("KV", "Range", "/v3/kv/range", RangeResponse.Parser);
    public static readonly Rpc Put = new("KV", "Put", "/v3/kv/put", PutResponse.Parser);
    public static readonly Rpc DeleteRange =
        new("KV", "DeleteRange", "/v3/kv/deleterange", DeleteRangeResponse.Parser);

    public static readonly Rpc Txn = new("KV", "Txn", "/v3/kv/txn", TxnResponse.Parser);
    public static readonly Rpc Compact = new("KV", "Compact", "/v3/kv/compaction", CompactionResponse.Parser);
    public static readonly Rpc LeaseGrant = new("Lease", "LeaseGrant", "/v3/lease/grant", LeaseGrantResponse.Parser);
    public static readonly Rpc LeaseRevoke =
        new("Lease", "LeaseRevoke", "/v3/lease/revoke", LeaseRevokeResponse.Parser);

    public static readonly Rpc LeaseTimeToLive =
        new("Lease", "LeaseTimeToLive", "/v3/lease/timetolive", LeaseTimeToLiveResponse.Parser);

    public static readonly Rpc LeaseLeases =
        new("Lease", "LeaseLeases", "/v3/lease/leases", LeaseLeasesResponse.Parser);

    public static readonly Rpc MemberList =
        new("Cluster", "MemberList", "/v3/cluster/member/list", MemberListResponse.Parser);

    public static readonly Rpc Status =
        new("Maintenance", "Status", "/v3/maintenance/status", StatusResponse.Parser);
    public static readonly Rpc Alarm = new("Maintenance", "Alarm", "/v3/maintenance/alarm", AlarmResponse.Parser);
    public static readonly Rpc HashKv =
        new("Maintenance", "HashKV", "/v3/maintenance/hashkv", HashKVResponse.Parser);
    public static readonly Rpc Defragment =
        new("Maintenance", "Defragment", "/v3/maintenance/defragment", DefragmentResponse.Parser);

    public override string ToString() => Name;
}
