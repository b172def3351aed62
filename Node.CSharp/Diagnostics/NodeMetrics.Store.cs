// Metrics of the key space: applied operations and compaction.
using System.Diagnostics;
using Prometheus;

namespace Kv.Node.Diagnostics;

internal sealed partial class NodeMetrics
{
    // etcd's buckets for applying and reading, in seconds.
    private static readonly double[] OperationBuckets = Histogram.ExponentialBuckets(0.0001, 2, 20);

    private readonly Counter _ranges = factory.CreateCounter(
        "etcd_mvcc_range_total", "Ranges read by this member, including those in transactions.");
    private readonly Counter _rangesOfOld = factory.CreateCounter(
        "etcd_debugging_mvcc_range_total", "Former name of etcd_mvcc_range_total.");
    private readonly Counter _puts = factory.CreateCounter(
        "etcd_mvcc_put_total", "Puts applied by this member, including those in transactions.");
    private readonly Counter _deletes = factory.CreateCounter(
        "etcd_mvcc_delete_total", "Deletions applied by this member, including those in transactions.");
    private readonly Counter _txns = factory.CreateCounter(
        "etcd_mvcc_txn_total", "Transactions processed by this member, including nested ones.");
    private readonly Histogram.Child _rangeSuccess = RangeDuration(factory, "true");
    private readonly Histogram.Child _rangeFailure = RangeDuration(factory, "false");
    private readonly Histogram.Child _applyPut = ApplyDuration(factory, "Put");
    private readonly Histogram.Child _applyDelete = ApplyDuration(factory, "DeleteRange");
    private readonly Histogram.Child _applyTxn = ApplyDuration(factory, "Txn");
    private readonly Histogram.Child _applyGrant = ApplyDuration(factory, "LeaseGrant");
    private readonly Histogram.Child _applyRevoke = ApplyDuration(factory, "LeaseRevoke");

    public ICounter CompactionRows { get; } = factory.CreateCounter(
        "etcd_debugging_mvcc_db_compaction_keys_total", "Rows removed by compaction.");

    /// <summary>Milliseconds from the start of a compaction until the last row was removed.</summary>
    public IHistogram CompactionDuration { get; } = Milliseconds(
        factory, "etcd_debugging_mvcc_db_compaction_total_duration_milliseconds", "Duration of compactions.", 100, 14);

    public IHistogram CompactionPauses { get; } = Milliseconds(
        factory, "etcd_debugging_mvcc_db_compaction_pause_duration_milliseconds", "Time for which each step of a compaction delayed writes.", 1, 13);

    public IGauge CompactionLast { get; } = factory.CreateGauge(
        "etcd_debugging_mvcc_db_compaction_last", "End of the last compaction, in seconds since the epoch.");

    /// <summary>Counts a range requested by a client.</summary>
    public void CountRange() => _ranges.Inc();

    /// <summary>Records the duration of a range.</summary>
    public void TimeRange(long started, bool isSuccess) =>
        (isSuccess ? _rangeSuccess : _rangeFailure).Observe(Stopwatch.GetElapsedTime(started).TotalSeconds);

    /// <summary>Counts a batch of entries.</summary>
    /// <param name="seconds">Seconds until the batch was published.</param>
    public void CountApplied(in AppliedOperations done, double seconds)
    {
        CountOperations(done);
        Observe(_applyPut, done.PutCommands);
        Observe(_applyDelete, done.DeleteCommands);
        Observe(_applyTxn, done.TxnCommands);
        Observe(_applyGrant, done.LeaseGrants);
        Observe(_applyRevoke, done.LeaseEnds);

        void Observe(IHistogram histogram, int count)
        {
            if (count > 0)
            {
                histogram.Observe(seconds, count);
            }
        }
    }

    /// <summary>Counts operations on the key space.</summary>
    public void CountOperations(in AppliedOperations done)
    {
        Add(_ranges, done.Ranges);
        Add(_puts, done.Puts);
        Add(_deletes, done.Deletes);
        Add(_txns, done.Txns);

        static void Add(Counter counter, int count)
        {
            if (count > 0)
            {
                counter.Inc(count);
            }
        }
    }

    private static Histogram.Child RangeDuration(MetricFactory factory, string success) => factory.CreateHistogram(
        "etcd_server_range_duration_seconds",
        "Latency of ranges, including the wait for linearizable reads.",
        new HistogramConfiguration { Buckets = OperationBuckets, LabelNames = ["success"] }).WithLabels(success);

    private static Histogram.Child ApplyDuration(MetricFactory factory, string operation) => factory.CreateHistogram(
        "etcd_server_apply_duration_seconds",
        "Time to apply the batch that contained an operation, by type of operation.",
        new HistogramConfiguration { Buckets = OperationBuckets, LabelNames = ["op", "success", "version"] }).WithLabels(operation, "true", "v3");

    private static Histogram Milliseconds(MetricFactory factory, string name, string help, double first, int count) =>
        factory.CreateHistogram(name, help, new HistogramConfiguration { Buckets = Histogram.ExponentialBuckets(first, 2, count) });
}
