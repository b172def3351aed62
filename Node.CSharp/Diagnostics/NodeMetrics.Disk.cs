// Metrics of the log and the snapshots on disk. Durations are in seconds.
using Prometheus;

namespace Kv.Node.Diagnostics;

internal sealed partial class NodeMetrics
{
    public IHistogram WalFsyncDuration { get; } = DiskDuration(
        factory, "etcd_disk_wal_fsync_duration_seconds", "Duration of data syncs of the log.");

    public IHistogram WalWriteDuration { get; } = DiskDuration(
        factory, "etcd_disk_wal_write_duration_seconds", "Duration of log writes, without the sync.");

    public IGauge WalWriteBytes { get; } = factory.CreateGauge("etcd_disk_wal_write_bytes_total", "Bytes written to the log.");

    /// <summary>Time to apply and publish each batch, which corresponds to a backend commit in etcd.</summary>
    public IHistogram BackendCommitDuration { get; } = DiskDuration(
        factory, "etcd_disk_backend_commit_duration_seconds", "Time to apply a batch to the store and publish it, which writes nothing to disk.");

    public IHistogram SnapshotSaveDuration { get; } = DiskDuration(
        factory, "etcd_debugging_snap_save_total_duration_seconds", "Time to save a snapshot.");

    public IHistogram SnapshotFsyncDuration { get; } = DiskDuration(
        factory, "etcd_snap_fsync_duration_seconds", "Duration of the data syncs for a snapshot.");

    public IHistogram ReceivedSaveDuration { get; } = factory.CreateHistogram(
        "etcd_snap_db_save_total_duration_seconds", "Time to save a snapshot received from another member.",
        new HistogramConfiguration { Buckets = SnapshotBuckets });

    public IHistogram ReceivedFsyncDuration { get; } = DiskDuration(
        factory, "etcd_snap_db_fsync_duration_seconds", "Duration of the data syncs for a received snapshot.");

    public IHistogram ValueReadDuration { get; } = factory.CreateHistogram(
        "kv_value_read_duration_seconds", "Duration of the reads of values that may have to wait for the disk.",
        new HistogramConfiguration { Buckets = NetworkBuckets });

    public ICounter ValuesCleanedBytes { get; } = factory.CreateCounter(
        "kv_values_cleaned_bytes_total", "Bytes of values copied out of damaged or mostly unused files.");

    private static Histogram DiskDuration(MetricFactory factory, string name, string help) =>
        factory.CreateHistogram(name, help, new HistogramConfiguration { Buckets = DiskBuckets });
}
