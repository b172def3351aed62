using System.Diagnostics;
using Prometheus;

namespace Kv.Node.Api.Maintenance;

/// <summary>Metrics of the calls that read the whole store.</summary>
internal static class MaintenanceMetrics
{
    private static readonly Histogram HashSeconds = Seconds(
        "etcd_mvcc_hash_duration_seconds", "Latency of hashing the whole store.", 15);

    private static readonly Histogram HashRevisionSeconds = Seconds(
        "etcd_mvcc_hash_rev_duration_seconds", "Latency of hashing the rows at a revision.", 15);

    private static readonly Histogram SnapshotSeconds = Seconds(
        "etcd_disk_backend_snapshot_duration_seconds", "Time to send a snapshot to a client.", 17);

    private static readonly Histogram DefragmentSeconds = Metrics.CreateHistogram(
        "etcd_disk_backend_defrag_duration_seconds",
        "Latency of Defragment.",
        new HistogramConfiguration { Buckets = Histogram.ExponentialBuckets(0.1, 2, 13) });

    private static readonly Gauge OpenReads = Metrics.CreateGauge(
        "etcd_mvcc_db_open_read_transactions",
        "Number of states being read: the latest one, and one for each hash or snapshot in progress.");

    static MaintenanceMetrics() => OpenReads.Set(1);

    /// <summary>Counts a long read until the returned object is disposed.</summary>
    public static IDisposable Reading() => OpenReads.TrackInProgress();

    public static void CountDefragment(long started) => Observe(DefragmentSeconds, started);

    public static void CountHash(long started) => Observe(HashSeconds, started);

    public static void CountHashRevision(long started) => Observe(HashRevisionSeconds, started);

    public static void CountSnapshot(long started) => Observe(SnapshotSeconds, started);

    private static void Observe(Histogram histogram, long started) =>
        histogram.Observe(Stopwatch.GetElapsedTime(started).TotalSeconds);

    private static Histogram Seconds(string name, string help, int count) => Metrics.CreateHistogram(
        name, help, new HistogramConfiguration { Buckets = Histogram.ExponentialBuckets(0.01, 2, count) });
}
