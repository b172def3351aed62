// Metrics of the engine: leases, promotions, slow applies and comparisons with etcd.
using Prometheus;

namespace Kv.Node.Diagnostics;

internal sealed partial class NodeMetrics
{
    /// <summary>Granted leases that this member has applied.</summary>
    public ICounter LeasesGranted { get; } = factory.CreateCounter("etcd_debugging_lease_granted_total", "Leases granted.");

    /// <summary>Revoked and expired leases that this member has applied.</summary>
    public ICounter LeasesRevoked { get; } = factory.CreateCounter("etcd_debugging_lease_revoked_total", "Leases revoked.");

    public IHistogram LeaseTtl { get; } = factory.CreateHistogram(
        "etcd_debugging_lease_ttl_total", "Time to live of granted leases, in seconds.",
        new HistogramConfiguration { Buckets = Histogram.ExponentialBuckets(1, 2, 24) });

    public ICounter LeasesRenewed { get; } = factory.CreateCounter(
        "etcd_debugging_lease_renewed_total", "Lease renewals handled as the leader.");

    /// <summary>Leases that expired while this member was the leader.</summary>
    public ICounter LeasesExpired { get; } = factory.CreateCounter("etcd_debugging_server_lease_expired_total", "Expired leases.");

    public ICounter SlowApplies { get; } = factory.CreateCounter(
        "etcd_server_slow_apply_total", "Batches that took longer to apply than --warning-apply-duration.");

    public ICounter LearnerPromotions { get; } = factory.CreateCounter(
        "etcd_server_learner_promote_successes", "Learners promoted while this member was the leader.");

    public ICollector<ICounter> LearnerPromotionFailures { get; } = factory.CreateCounter(
        "etcd_server_learner_promote_failures", "Promotions refused while this member was the leader.", "Reason");

    public ICollector<ICounter> EtcdComparisons { get; } = factory.CreateCounter(
        "kv_etcd_comparisons_total", "Comparisons of this member's data with that of the etcd members, by result: equal, different or failed.", "Result");
}
