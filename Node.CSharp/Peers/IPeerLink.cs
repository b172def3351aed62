using Kv.Core.Raft;
using Kv.Node.Engine;

namespace Kv.Node.Peers;

/// <summary>The connection to a peer, in the peer's protocol.</summary>
internal interface IPeerLink : IAsyncDisposable
{
    /// <summary>The peer's address. A new address applies to the next connection.</summary>
    PeerAddress Address { get; set; }

    /// <inheritdoc cref="Engine.IPeerNetwork.ConnectedFor"/>
    TimeSpan? ConnectedFor { get; }

    Liveness Liveness { get; }

    /// <inheritdoc cref="PeerClock.Now"/>
    ulong? Clock { get; }

    /// <summary>From the last response to a probe; null if there is none.</summary>
    PeerTimeOfDay? TimeOfDay { get; }

    /// <summary>Queues a message, or drops it and reports the peer as unreachable.</summary>
    void Send(Message message);

    /// <summary>Sends a keep-alive on idle streams, and updates the metric of active peers.</summary>
    void KeepAlive();

    /// <summary>Reconnects without waiting for the delay, because the peer is known to be running.</summary>
    void Wake();

    /// <summary>Measures the round-trip time.</summary>
    Task ProbeAsync(CancellationToken token);
}
