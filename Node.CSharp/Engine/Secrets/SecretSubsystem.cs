using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Replication;
using Kv.Node.Storage;

namespace Kv.Node.Engine.Secrets;

/// <summary>Encrypts secrets, and keeps the data keys of the members equal.</summary>
internal sealed class SecretSubsystem
{
    public SecretSubsystem(
        NodeContext node, DataKeyRing ring, IPeerNetwork network, ReplicationSubsystem replication,
        ChangeSupport changes)
    {
        var store = replication.Store;
        var exchange = new DataKeyExchange(node, store, network, replication.Calls, ring);
        Keeper = new SecretKeeper(node, store, changes, exchange, ring);
        node.Timers.Housekeeping.Every(EngineTimers.CheckInterval, exchange.Check);
        node.Warnings.Add(() => ring.MissingFor(store.State).Select(id =>
            $"This member lacks the data key {DataKeyText.NameOf(id)}, so it cannot serve all secrets. If no "
            + $"other member has that key, stop this member, and copy your saved data keys to {ring.Path}."));
    }

    public SecretKeeper Keeper { get; }
}
