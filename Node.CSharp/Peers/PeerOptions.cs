using System.Net;
using Kv.Core.Apply;
using Kv.Node.Engine.Snapshots;
using Kv.Node.Net;
using Kv.Node.Peers.Etcd;
using Kv.Node.Protocol;

namespace Kv.Node.Peers;

/// <summary>This member's identity for its peers, and the limits of the peer port.</summary>
internal sealed record PeerOptions
{
    public required ulong MemberId { get; init; }

    public required ulong ClusterId { get; init; }

    /// <summary>Distinguishes processes that have the same member id.</summary>
    public ulong ProcessId { get; } = (ulong)Random.Shared.NextInt64(1, long.MaxValue);

    /// <summary>This member's peer URLs, sent to members that do not know them yet.</summary>
    public IReadOnlyList<Uri> OwnUrls { get; init; } = [];

    /// <summary>Returns this member's roster; null while it has no data directory.</summary>
    public Func<Roster>? Roster { get; init; }

    /// <summary>The local address for connections to other members; null to let the system choose.</summary>
    public IPAddress? LocalAddress { get; init; }

    /// <summary>TLS for connections to other members. If null, https URLs use the system's trusted certificates and
    /// no client certificate.</summary>
    public TlsSource? Tls { get; init; }

    /// <summary>TLS of the client port; null if not configured.</summary>
    public TlsSource? ClientTls { get; init; }

    /// <summary>Counts append messages; null if statistics are disabled.</summary>
    public AppendTraffic? Traffic { get; init; }

    public EtcdPeers Etcd { get; } = new();

    /// <summary>Temporary path for the data file of a received etcd snapshot.</summary>
    public string SnapshotFile { get; init; } = "";

    /// <summary>Maximum message size in bytes, in both directions: the largest change, and the other
    /// entries of its message.</summary>
    public int FrameBytesMax { get; init; } = ChangeLimits.MessageBytesMax + (16 << 20);

    /// <summary>Maximum number of messages queued for one peer: several times what Raft keeps in flight.</summary>
    public int QueueCountMax { get; init; } = 4096;

    /// <summary>Maximum bytes queued for one peer: the largest change, and several times what Raft
    /// otherwise keeps in flight.</summary>
    public long QueueBytesMax { get; init; } = ChangeLimits.MessageBytesMax + (64 << 20);

    /// <summary>Size in bytes at which a batch is written to the socket.</summary>
    public int BatchBytes { get; init; } = 256 * 1024;

    /// <summary>Timeout for connecting, and for writes without progress.</summary>
    public TimeSpan WriteTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Interval of keep-alive frames on idle streams, which allow both sides to detect a dead connection.</summary>
    public TimeSpan KeepAliveInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Time without data after which a peer no longer counts as alive. An idle etcd member sends a
    /// keep-alive three times in this period.</summary>
    public TimeSpan SilenceMax { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Time without data after which a stream is closed.</summary>
    public TimeSpan ReadTimeout { get; init; } = TimeSpan.FromSeconds(10);

    public TimeSpan ReconnectDelayMin { get; init; } = TimeSpan.FromMilliseconds(100);

    public TimeSpan ReconnectDelayMax { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Minimum interval between reports of an unreachable peer.</summary>
    public TimeSpan UnreachableReportInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>Interval of round-trip measurements.</summary>
    public TimeSpan ProbeInterval { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>Time without progress after which a snapshot's connection is closed.</summary>
    public TimeSpan SnapshotStallTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <inheritdoc cref="LogSender.OutageMax"/>
    public TimeSpan SnapshotResumeTimeout { get; init; } = LogSender.OutageMax;

    /// <summary>How many of a snapshot's latest bytes the sender keeps for the next connection. This exceeds
    /// the default buffers of both sockets, whose content a cut can lose.</summary>
    public int SnapshotReplayBytes { get; init; } = 16 << 20;

    /// <summary>How long to wait for the peer to install a snapshot after all data was sent.</summary>
    public TimeSpan SnapshotInstallTimeout { get; init; } = TimeSpan.FromMinutes(5);
}
