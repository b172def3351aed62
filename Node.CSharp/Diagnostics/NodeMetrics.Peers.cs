// Metrics of the traffic between members.
using Prometheus;

namespace Kv.Node.Diagnostics;

internal sealed partial class NodeMetrics
{
    // etcd's buckets for the duration of snapshot transfers, in seconds.
    private static readonly double[] SnapshotBuckets = Histogram.ExponentialBuckets(0.1, 2, 10);

    private readonly Counter _peerSentBytes = factory.CreateCounter("etcd_network_peer_sent_bytes_total", "Bytes sent to peers.", "To");
    private readonly Counter _peerReceivedBytes = factory.CreateCounter(
        "etcd_network_peer_received_bytes_total", "Bytes received from peers.", "From");
    private readonly Counter _peerSentFailures = factory.CreateCounter(
        "etcd_network_peer_sent_failures_total", "Messages to peers that could not be sent.", "To");
    private readonly Counter _peerReceivedFailures = factory.CreateCounter(
        "etcd_network_peer_received_failures_total", "Messages from peers that could not be read.", "From");
    private readonly Counter _peerDisconnects = factory.CreateCounter(
        "etcd_network_disconnected_peers_total", "Lost connections to peers.", "Local", "Remote");
    private readonly Histogram _peerRoundTrip = factory.CreateHistogram(
        "etcd_network_peer_round_trip_time_seconds", "Round-trip time to a peer.",
        new HistogramConfiguration { Buckets = NetworkBuckets, LabelNames = ["To"] });
    private readonly Gauge _peerActive = factory.CreateGauge(
        "etcd_network_active_peers", "Peers that are connected and responding.", "Local", "Remote");
    private readonly Counter _snapshotSends = factory.CreateCounter("etcd_network_snapshot_send_success", "Snapshots sent.", "To");
    private readonly Counter _snapshotSendFailures = factory.CreateCounter(
        "etcd_network_snapshot_send_failures", "Failed attempts to send a snapshot.", "To");
    private readonly Counter _snapshotReceives = factory.CreateCounter(
        "etcd_network_snapshot_receive_success", "Snapshots received.", "From");
    private readonly Counter _snapshotReceiveFailures = factory.CreateCounter(
        "etcd_network_snapshot_receive_failures", "Failed attempts to receive a snapshot.", "From");
    private readonly Gauge _snapshotsInFlight = factory.CreateGauge(
        "etcd_network_snapshot_send_inflights_total", "Snapshots being sent.", "To");
    private readonly Gauge _snapshotsArriving = factory.CreateGauge(
        "etcd_network_snapshot_receive_inflights_total", "Snapshots being received.", "From");
    private readonly Histogram _snapshotSendDuration = TransferDuration(
        factory, "etcd_network_snapshot_send_total_duration_seconds", "Time to send a snapshot.", "To");
    private readonly Histogram _snapshotReceiveDuration = TransferDuration(
        factory, "etcd_network_snapshot_receive_total_duration_seconds", "Time to receive a snapshot.", "From");

    public ICollector<ICounter> StreamFailures { get; } = factory.CreateCounter(
        "etcd_network_server_stream_failures_total", "Interrupted streams from peers.", "API", "Type");

    /// <summary>Returns the metrics for the traffic with another member.</summary>
    /// <param name="self">This member's ID in hex.</param>
    /// <param name="peer">The other member's ID in hex.</param>
    public PeerMetrics ForPeer(string self, string peer) => new(
        _peerSentBytes.WithLabels(peer),
        _peerReceivedBytes.WithLabels(peer),
        _peerSentFailures.WithLabels(peer),
        _peerReceivedFailures.WithLabels(peer),
        _peerDisconnects.WithLabels(self, peer),
        _peerRoundTrip.WithLabels(peer),
        _peerActive.WithLabels(self, peer),
        _snapshotSends.WithLabels(peer),
        _snapshotSendFailures.WithLabels(peer),
        _snapshotsInFlight.WithLabels(peer),
        _snapshotSendDuration.WithLabels(peer),
        _snapshotReceives.WithLabels(peer),
        _snapshotReceiveFailures.WithLabels(peer),
        _snapshotsArriving.WithLabels(peer),
        _snapshotReceiveDuration.WithLabels(peer));

    private static Histogram TransferDuration(MetricFactory factory, string name, string help, string label) =>
        factory.CreateHistogram(name, help, new HistogramConfiguration { Buckets = SnapshotBuckets, LabelNames = [label] });
}

/// <summary>Metrics of the traffic with one member. The labels are resolved only once, so that updates need no lookup.</summary>
internal sealed record PeerMetrics(
    ICounter SentBytes,
    ICounter ReceivedBytes,
    ICounter SentFailures,
    ICounter ReceivedFailures,
    ICounter Disconnects,
    IHistogram RoundTrip,
    IGauge Active,
    ICounter SnapshotSends,
    ICounter SnapshotSendFailures,
    IGauge SnapshotsInFlight,
    IHistogram SnapshotSendDuration,
    ICounter SnapshotReceives,
    ICounter SnapshotReceiveFailures,
    IGauge SnapshotsArriving,
    IHistogram SnapshotReceiveDuration);
