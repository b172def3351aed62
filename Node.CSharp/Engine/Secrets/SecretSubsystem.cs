using Kv.Node.Engine.Integrity;
using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Snapshots;
using Kv.Node.Storage;

namespace Kv.Node.Engine.Secrets;

/// <summary>Encrypts secrets, and keeps the data keys of the members equal.</summary>
internal sealed class SecretSubsystem
{
    private const string UnfinishedReplacement =
        "A replacement of the data key has not finished, and a saved file with the data keys is outdated. If "
        + "the replacement is no longer running, start it again. Then save the data keys.";

    public SecretSubsystem(
        NodeContext node, NodeStorage storage, IPeerNetwork network, ReplicationSubsystem replication,
        ReleaseGate releases, HealthMonitor health, SnapshotKeeper snapshots)
    {
        var (store, ring) = (replication.Store, storage.DataKeys);
        var recipients = new KeyRecipients(storage.Disk, DataDirectory.Removed(node.Options));
        var exchange = new DataKeyExchange(node, store, network, replication.Calls, ring, recipients);
        Monitor = new DataKeyMonitor(node, store, ring);
        Keeper = new(node, store, releases, exchange, ring, Monitor, snapshots, replication.Clock)
        {
            HasKeysInBackup = storage.Backup?.Keys.Count > 0,
        };
        node.Timers.Housekeeping.Every(EngineTimers.CheckInterval, exchange.Check);
        node.Timers.DiskWork.Every(DataKeyMonitor.CheckInterval, Monitor.Check);
        node.Warnings.Add(() => store.State.Secrets.OutdatedCount > 0 ? [UnfinishedReplacement] : []);
        health.AddSource(Monitor.FindProblem);
    }

    public SecretKeeper Keeper { get; }

    public DataKeyMonitor Monitor { get; }
}
