using Kv.Core.Raft;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Requests;
using Kv.Node.Storage;

namespace Kv.Node.Engine.Snapshots;

/// <summary>Takes snapshots, and brings lagging followers up to date.</summary>
internal sealed class SnapshotSubsystem
{
    public SnapshotSubsystem(
        NodeContext node, NodeStorage storage, IPeerNetwork network, IPeerRequests peers, PipelineSubsystem pipeline, Func<RaftState> raft)
    {
        Reserve = new DiskReserve(node, () => storage.Values.Space, () => pipeline.Log.QueuedBytes);
        Keeper = new SnapshotKeeper(node, storage.Snapshots, pipeline.Log, storage.State.AppliedIndex, storage.Snapshots.CurrentBytes)
        {
            Disk = storage.Values.Space,
            Reserve = Reserve,
        };
        if (storage.IsStateAfterSnapshot)
        {
            Keeper.Request();
        }

        var sender = new LogSender(node, storage.Log.Options, pipeline.OpenLog, Keeper, network, peers, raft);
        Exchange = new SnapshotExchange(
            node, storage.Snapshots, network, pipeline.Mailbox, pipeline.Applier, sender,
            new DataKeyGate(node, storage.DataKeys), () => raft().Stall != Stall.None);

        pipeline.Applier.Completed += Keeper.OnApplied;
        node.Timers.Housekeeping.Every(EngineTimers.CheckInterval, () => Keeper.Consider(pipeline.Applier.State));
        node.Timers.DiskWork.Every(EngineTimers.DiskInterval, Exchange.Expire);
        node.Timers.DiskWork.Every(EngineTimers.DiskInterval, CheckReserve);
        node.Timers.DiskWork.Every(DiskReserve.ShareInterval, CheckShare);
        CheckShare();
        CheckReserve();

        void CheckReserve()
        {
            var wasShort = Reserve.IsShort;
            Reserve.Check(Keeper.FileBytesFor(pipeline.Applier.State), Keeper.IsSaving);
            if (Reserve.IsShort && !wasShort)
            {
                // If another program has filled the disk, the cluster must not wait for this member.
                CheckShare();
            }
        }

        void CheckShare() => Reserve.CheckShare(storage.Disk.BytesIn(DataDirectory.Own(node.Options)));
    }

    public DiskReserve Reserve { get; }

    public SnapshotKeeper Keeper { get; }

    public SnapshotExchange Exchange { get; }

    public Task FinishAsync() => Keeper.FinishAsync();
}
