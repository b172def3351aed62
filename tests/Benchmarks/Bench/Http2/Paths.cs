namespace Bench.Http2;

/// <summary>The paths of the calls that the benchmark makes.</summary>
internal static class Paths
{
    public const string Put = "/etcdserverpb.KV/Put";
    public const string Range = "/etcdserverpb.KV/Range";
    public const string DeleteRange = "/etcdserverpb.KV/DeleteRange";
    public const string Txn = "/etcdserverpb.KV/Txn";
    public const string Compact = "/etcdserverpb.KV/Compact";
    public const string Watch = "/etcdserverpb.Watch/Watch";
    public const string LeaseGrant = "/etcdserverpb.Lease/LeaseGrant";
    public const string LeaseRevoke = "/etcdserverpb.Lease/LeaseRevoke";
    public const string LeaseKeepAlive = "/etcdserverpb.Lease/LeaseKeepAlive";
    public const string Lock = "/v3lockpb.Lock/Lock";
    public const string Unlock = "/v3lockpb.Lock/Unlock";
    public const string Authenticate = "/etcdserverpb.Auth/Authenticate";
    public const string Status = "/etcdserverpb.Maintenance/Status";
    public const string Snapshot = "/etcdserverpb.Maintenance/Snapshot";
    public const string Defragment = "/etcdserverpb.Maintenance/Defragment";
}
