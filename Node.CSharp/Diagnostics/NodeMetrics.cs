using Prometheus;

namespace Kv.Node.Diagnostics;

/// <summary>All metrics of one node, with etcd's names so that existing dashboards and alerts work. The state is read from the
/// node at each scrape; events and durations are recorded when they happen. A process with a single node uses the default
/// registry. Several nodes in one process (tests, simulators) have separate registries.</summary>
internal sealed partial class NodeMetrics(CollectorRegistry registry, MetricFactory factory)
{
    // etcd's buckets. Dashboards may aggregate over etcd and kvnode members, so the bounds must be the same.
    private static readonly double[] DiskBuckets = Histogram.ExponentialBuckets(0.001, 2, 14);

    private static readonly double[] NetworkBuckets = Histogram.ExponentialBuckets(0.0001, 2, 16);

    private readonly StateMetrics _state = new(factory);

    private Func<MetricsReading>? _source;

    /// <summary>Creates the metrics in a new registry. Gauges of the state are zero until <see cref="AttachSource"/> is called.</summary>
    public NodeMetrics()
        : this(Metrics.NewCustomRegistry())
    {
    }

    private NodeMetrics(CollectorRegistry registry)
        : this(registry, Metrics.WithCustomRegistry(registry))
    {
        var process = new ProcessMetrics(Metrics.WithCustomRegistry(registry));
        registry.AddBeforeCollectCallback(() =>
        {
            process.Refresh();
            _rangesOfOld.IncTo(_ranges.Value);
            if (_source is { } source)
            {
                _state.Set(source());
            }
        });
    }

    public Counter AuxiliaryFailures { get; } = factory.CreateCounter(
        "kv_auxiliary_failures_total", "Failures of the backup, console, recorder, tracing, count of tasks and certificate monitor, which do not stop the node.", "component");

    public Gauge Tasks { get; } = factory.CreateGauge(
        "kv_tasks", "Scheduled tasks in each state, with a grace period of an hour.", "state");

    /// <summary>Creates the metrics for a process with a single node, without the default metrics of the library.</summary>
    public static NodeMetrics OfProcess()
    {
        Metrics.SuppressDefaultMetrics();
        return new NodeMetrics(Metrics.DefaultRegistry);
    }

    /// <summary>Sets the source of the state. It is called at each scrape, on any thread.</summary>
    public void AttachSource(Func<MetricsReading> source) => _source = source;

    /// <summary>Registers a callback that runs before each scrape.</summary>
    public void BeforeScrape(Action refresh) => registry.AddBeforeCollectCallback(refresh);

    /// <inheritdoc cref="BeforeScrape(Action)"/>
    public void BeforeScrape(Func<CancellationToken, Task> refresh) =>
        registry.AddBeforeCollectCallback(refresh);

    /// <summary>Writes all metrics in the Prometheus text format.</summary>
    public Task ExportAsync(Stream output, CancellationToken token) =>
        registry.CollectAndExportAsTextAsync(output, token);
}
