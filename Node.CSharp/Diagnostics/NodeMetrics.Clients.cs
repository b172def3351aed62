// Metrics of clients: calls, reads and watches.
using Prometheus;

namespace Kv.Node.Diagnostics;

internal sealed partial class NodeMetrics
{
    private static readonly string[] MethodLabels = ["grpc_method", "grpc_service", "grpc_type"];

    // The buckets of Go's Prometheus client, in seconds.
    private static readonly double[] CallBuckets = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

    public ICollector<ICounter> CallsStarted { get; } = factory.CreateCounter(
        "grpc_server_started_total", "Total number of RPCs started on the server.", MethodLabels);

    public ICollector<ICounter> CallsHandled { get; } = factory.CreateCounter(
        "grpc_server_handled_total", "Total number of RPCs completed on the server, regardless of success or failure.",
        ["grpc_code", .. MethodLabels]);

    public ICollector<ICounter> MessagesReceived { get; } = factory.CreateCounter(
        "grpc_server_msg_received_total", "Total number of RPC stream messages received on the server.", MethodLabels);

    public ICollector<ICounter> MessagesSent { get; } = factory.CreateCounter(
        "grpc_server_msg_sent_total", "Total number of gRPC stream messages sent by the server.", MethodLabels);

    /// <summary>Duration of calls by type, service and method; null unless <see cref="TimeCalls"/> was called.</summary>
    public ICollector<IHistogram>? CallDuration { get; private set; }

    public ICollector<IHistogram> RequestDuration { get; } = factory.CreateHistogram(
        "etcd_server_request_duration_seconds", "Response latency in seconds for each type of request.",
        new HistogramConfiguration { Buckets = Histogram.ExponentialBuckets(0.001, 2, 14), LabelNames = ["success", "type"] });

    public ICollector<ICounter> ClientRequests { get; } = factory.CreateCounter(
        "etcd_server_client_requests_total", "Requests by the API version of the client.", "client_api_version", "type");

    public ICounter ClientBytesReceived { get; } = factory.CreateCounter(
        "etcd_network_client_grpc_received_bytes_total", "Bytes received on gRPC connections, including framing.");

    public ICounter ClientBytesSent { get; } = factory.CreateCounter(
        "etcd_network_client_grpc_sent_bytes_total", "Bytes sent on gRPC connections, including framing.");

    /// <summary>Durations of requests that read keys.</summary>
    public Latencies Reads { get; } = new();

    /// <summary>Durations of requests that change keys.</summary>
    public Latencies Writes { get; } = new();

    public IGauge Watchers { get; } = factory.CreateGauge("etcd_debugging_mvcc_watcher_total", "Watchers.");

    public IGauge WatchStreams { get; } = factory.CreateGauge("etcd_debugging_mvcc_watch_stream_total", "Open watch streams.");

    public IGauge SlowWatchers { get; } = factory.CreateGauge(
        "etcd_debugging_mvcc_slow_watcher_total", "Watchers that are still reading the history.");

    public IGauge PendingEvents { get; } = factory.CreateGauge(
        "etcd_debugging_mvcc_pending_events_total", "Events waiting to be sent to watchers.");

    public ICounter WatchEvents { get; } = factory.CreateCounter("etcd_debugging_mvcc_events_total", "Events sent to watchers.");

    public IGauge RequestBytes { get; } = factory.CreateGauge(
        "kv_request_memory_bytes", "Memory reserved for requests above 16 KiB, in bytes.");

    public IGauge RequestsWaiting { get; } =
        factory.CreateGauge("kv_requests_waiting", "Requests that wait for memory.");

    public IGauge ResponseBytes { get; } = factory.CreateGauge(
        "kv_response_memory_bytes", "Memory reserved for responses that are being loaded or sent, in bytes.");

    public IGauge ResponsesWaiting { get; } = factory.CreateGauge("kv_responses_waiting", "Responses that wait for memory.");

    public ICounter ResponsesAborted { get; } = factory.CreateCounter(
        "kv_responses_aborted_total", "Calls ended because their client read too slowly while others waited for memory.");

    /// <summary>Enables a histogram of durations for each method (--metrics extensive), which creates many time series.</summary>
    public void TimeCalls() => CallDuration = Metrics.WithCustomRegistry(registry).CreateHistogram(
        "grpc_server_handling_seconds",
        "Histogram of response latency (seconds) of gRPC that had been application-level handled by the server.",
        new HistogramConfiguration { Buckets = CallBuckets, LabelNames = MethodLabels });

    public ICounter LoginFailures { get; } = factory.CreateCounter(
        "kv_login_failures_total", "Logins with a wrong password or an unknown user.");

    public Gauge IdentityFileHash { get; } = factory.CreateGauge(
        "kv_identity_file_hash", "First four bytes of the SHA-256 of the identity file in use; 0 without one.");

    public Gauge IdentityProblems { get; } = factory.CreateGauge(
        "kv_identity_problems",
        "Issuers, keytabs and domain groups that could not be read at the last attempt, or 1 if the identity "
        + "file is invalid.");
}
