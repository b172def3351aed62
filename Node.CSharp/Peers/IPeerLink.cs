using Kv.Core.Raft;
using Kv.Node.Engine;

namespace Kv.Node.Peers;

/// <summary>The connection to a peer, in the peer's protocol.</summary>
internal interface IPeerLink : IAsyncDisposable
{
    /// <summary>The peer's address. A new address applies to the next connection.</summary>
    PeerAddress Address { get; set; }

    /// <summary>How long the connection has worked without interruption; null if it does not work.</summary>
    TimeSpan? ConnectedFor { get; }

    /// <inheritdoc cref="PeerClock.Now"/>
    ulong? Clock { get; }

    /// <summary>From the last response to a probe; null if there is none.</summary>
    PeerTimeOfDay? TimeOfDay { get; }

    /// <summary>Queues a message, or drops it and reports the peer as unreachable.</summary>
    void Send(Message message);

    void KeepAlive();

    /// <summary>Reconnects without waiting for the delay, because the peer is known to be running.</summary>
    void Wake();

    /// <summary>Measures the round-trip time.</summary>
    Task ProbeAsync(CancellationToken token);
}
