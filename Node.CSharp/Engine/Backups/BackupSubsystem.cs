using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Snapshots;
using Kv.Node.Storage;

namespace Kv.Node.Engine.Backups;

/// <summary>Uploads the continuous backup, if one is configured.</summary>
internal sealed class BackupSubsystem
{
    public BackupSubsystem(NodeContext node, NodeStorage storage, PipelineSubsystem pipeline, ReplicationSubsystem replication, LogPins pins)
    {
        if (storage.Backup is not { } destination)
        {
            return;
        }

        var log = pipeline.OpenLog();
        var own = new BackupIdentity(node.ClusterId, storage.Disk, DataDirectory.Backup(node.Options), log);
        Keeper = new BackupKeeper(node, replication, destination, log, own, pins, storage.DataKeys);
        node.Timers.DiskWork.Every(BackupKeeper.CheckInterval, Keeper.Check);
    }

    public BackupKeeper? Keeper { get; }
}
