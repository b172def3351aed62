using Kv.Common.Protos;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Kv;
using Kv.Node.Api.Lease;
using Kv.Node.Api.Locks;
using Kv.Node.Api.Maintenance;
using Kv.Node.Api.Watch;
using Kv.Common.Protos.Elections;
using Kv.Common.Protos.Health;

namespace Kv.Node.Api.Grpc;

/// <summary>All streaming RPCs. <see cref="RpcCatalog"/> contains the unary ones.</summary>
internal sealed class StreamCatalog(
    RpcGate gate,
    LeaderMonitor leader,
    KvCalls kv,
    LeaseCalls lease,
    WatchCalls watch,
    SnapshotCalls snapshots,
    ElectionCalls elections,
    HealthCalls health,
    IHostApplicationLifetime lifetime)
{
    public IEnumerable<StreamRpc> All => typeof(StreamCatalog).GetProperties().Select(rpc => rpc.GetValue(this)).OfType<StreamRpc>();

    public StreamRpc<LeaseKeepAliveRequest, LeaseKeepAliveResponse> LeaseKeepAlive { get; } = new(
        gate,
        leader,
        new("etcdserverpb.Lease", "LeaseKeepAlive", AccessRule.Content, "/v3/lease/keepalive") { IsRead = true },
        lease.KeepAliveAsync,
        lifetime.ApplicationStopping);

    public StreamRpc<WatchRequest, WatchResponse> Watch { get; } = new(
        gate,
        leader,
        new("etcdserverpb.Watch", "Watch", AccessRule.Content, "/v3/watch") { IsRead = true },
        watch.ServeAsync,
        lifetime.ApplicationStopping);

    public ServerStreamRpc<SnapshotRequest, SnapshotResponse> Snapshot { get; } = new(
        gate,
        leader,
        new("etcdserverpb.Maintenance", "Snapshot", AccessRule.Root, "/v3/maintenance/snapshot"),
        snapshots.SendAsync,
        lifetime.ApplicationStopping,
        static _ => true);

    public ServerStreamRpc<RangeRequest, RangeStreamResponse> RangeStream { get; } = new(
        gate,
        leader,
        new("etcdserverpb.KV", "RangeStream", AccessRule.Content) { IsRead = true },
        kv.RangeStreamAsync,
        lifetime.ApplicationStopping,
        static request => request.Serializable);

    public ServerStreamRpc<LeaderRequest, LeaderResponse> Observe { get; } = new(
        gate,
        leader,
        new("v3electionpb.Election", "Observe", AccessRule.Content, "/v3/election/observe") { IsRead = true },
        elections.ObserveAsync,
        lifetime.ApplicationStopping);

    public ServerStreamRpc<HealthCheckRequest, HealthCheckResponse> HealthWatch { get; } = new(
        gate,
        leader,
        new(HealthCalls.Service, "Watch", AccessRule.Open) { IsRead = true },
        health.WatchAsync,
        lifetime.ApplicationStopping,
        static _ => true);
}
