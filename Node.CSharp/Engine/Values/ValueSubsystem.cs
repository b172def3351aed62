using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Requests;
using Kv.Node.Engine.Snapshots;
using Kv.Node.Storage;
using Kv.Node.Storage.Values;

namespace Kv.Node.Engine.Values;

/// <summary>Moves large values to files, and checks, repairs and cleans those files.</summary>
internal sealed class ValueSubsystem
{
    private readonly ValueScrubber _scrubber;
    private readonly SpaceReclaimer _reclaimer;

    /// <param name="advanceLog">Appends an entry that changes nothing.</param>
    public ValueSubsystem(
        NodeContext node, NodeStorage storage, IPeerRequests peers, ValueRepair repair, PipelineSubsystem pipeline, SnapshotSubsystem snapshots,
        Action advanceLog)
    {
        var (files, applier) = (storage.Values, pipeline.Applier);
        var latest = () => applier.State;
        Reserve = snapshots.Reserve;
        Mover = new ValueMover(node, files, applier.Copies, storage.ValuesMovedUpTo);
        _reclaimer = new SpaceReclaimer(node, files, snapshots.Keeper, Reserve, latest, () =>
        {
            // The entry publishes this member, which must wait for a durable log.
            if (pipeline.Log.Begun.IsCompleted)
            {
                advanceLog();
            }
        });
        Cleaner = new ValueCleaner(node, files, applier.Copies, Mover, _reclaimer, Reserve, latest);
        FileRepair = new FileRepair(node, files, applier.Copies, Reserve, latest, row => repair.FindAsync(ValueReader.Lost(row).Value, node.Stopping));
        Removals = new RemovalGuard(node, FileRepair, peers, latest);
        Repair = repair;
        _scrubber = new ValueScrubber(node, applier.Values, storage.Disk, DataDirectory.Scrub(node.Options));

        applier.Published += Mover.OnApplied;
        node.Timers.Housekeeping.Every(EngineTimers.CheckInterval, () => Mover.Consider(latest));
        node.Timers.Housekeeping.Every(EngineTimers.CheckInterval, () => Mover.ReviewOpenFile(latest));
        node.Timers.Housekeeping.Every(ValueScrubber.Interval, () => _scrubber.CheckNext(applier.State));
        node.Timers.DiskWork.Every(EngineTimers.DiskInterval, Cleaner.Check);
        node.Timers.DiskWork.Every(EngineTimers.DiskInterval, FileRepair.Check);
        node.Timers.DiskWork.Every(EngineTimers.DiskInterval, _reclaimer.Check);
    }

    public ValueMover Mover { get; }

    public ValueCleaner Cleaner { get; }

    public ValueRepair Repair { get; }

    public FileRepair FileRepair { get; }

    public RemovalGuard Removals { get; }

    public DiskReserve Reserve { get; }

    public async Task FinishAsync()
    {
        await Mover.FinishAsync();
        await Cleaner.FinishAsync();
        await FileRepair.FinishAsync();
        await _reclaimer.FinishAsync();
        await _scrubber.FinishAsync();
    }
}
