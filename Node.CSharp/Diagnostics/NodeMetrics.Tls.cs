// Metrics of certificates.
using Prometheus;

namespace Kv.Node.Diagnostics;

internal sealed partial class NodeMetrics
{
    public Gauge CertificateExpiry { get; } = factory.CreateGauge(
        "kv_certificate_expiry_timestamp_seconds", "When a certificate expires, in seconds since the epoch.", "port", "kind", "name");

    public Gauge CertificateLifetime { get; } = factory.CreateGauge(
        "kv_certificate_lifetime_seconds", "Total time for which a certificate is valid.", "port", "kind", "name");

    public Gauge ClusterKeySigning { get; } = factory.CreateGauge(
        "kv_cluster_key_signing", "1 for the pair of the cluster key that signs, 0 for a pair that is only trusted.", "pair");
}
