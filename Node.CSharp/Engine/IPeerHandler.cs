using Kv.Core.Apply;
using Kv.Core.Raft;

namespace Kv.Node.Engine;

/// <summary>Handles the messages of other members. Called from any thread.</summary>
internal interface IPeerHandler
{
    /// <summary>Called when a connecting peer knows this member as started.</summary>
    /// <returns>False if this member has since lost its data. The node then stops and must not accept anything from
    /// the peer.</returns>
    bool ConfirmStarted();

    Roster Roster { get; }

    /// <inheritdoc cref="RosterKeeper.Compare"/>
    RosterVerdict Compare(ulong peerId, Roster theirs);

    StoreState State { get; }

    /// <summary>The latest term that this member knows.</summary>
    ulong Term { get; }

    /// <summary>The rules for applying entries to a snapshot received from an etcd member, which does not contain
    /// them. Null if the cluster has no etcd members.</summary>
    EtcdRules? RulesForEtcdState { get; }

    /// <summary>Must not block.</summary>
    void Received(Message message);

    /// <summary>Called when a part of a large message has arrived. Must not block.</summary>
    void ReceivedPart();

    /// <summary>Called at a limited rate while messages to this peer are dropped.</summary>
    void Unreachable(ulong peerId);

    /// <summary>Called when a peer reports that this member was removed from the cluster.</summary>
    void RemovalConfirmed(ulong peerId);

    /// <summary>Called when a peer reports that this process is a copy of a running member.</summary>
    void CloneDetected(string reason);
}
