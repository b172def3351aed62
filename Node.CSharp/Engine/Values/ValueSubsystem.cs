using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Snapshots;
using Kv.Node.Storage;

namespace Kv.Node.Engine.Values;

/// <summary>Moves large values to files, and checks, repairs and cleans those files.</summary>
internal sealed class ValueSubsystem
{
    private readonly ValueScrubber _scrubber;

    /// <param name="advanceLog">Appends an entry that changes nothing.</param>
    public ValueSubsystem(NodeContext node, NodeStorage storage, ValueRepair repair, Applier applier, SnapshotKeeper snapshots, Action advanceLog)
    {
        Mover = new ValueMover(node, storage.Values, applier.Copies, storage.ValuesMovedUpTo);
        Cleaner = new ValueCleaner(node, storage.Values, applier.Copies, Mover, snapshots, () => applier.State, advanceLog)
        {
            Reader = applier.Values,
        };
        Repair = repair;
        _scrubber = new ValueScrubber(node, applier.Values, storage.Disk, DataDirectory.Scrub(node.Options));

        applier.Published += Mover.OnApplied;
        node.Timers.Housekeeping.Every(EngineTimers.CheckInterval, () => Mover.Consider(() => applier.State));
        node.Timers.Housekeeping.Every(ValueScrubber.Interval, () => _scrubber.CheckNext(applier.State));
        node.Timers.DiskWork.Every(EngineTimers.DiskInterval, Cleaner.Check);
        node.Timers.DiskWork.Every(storage.Values.Options.ReleaseInterval, Cleaner.Release);
    }

    public ValueMover Mover { get; }

    public ValueCleaner Cleaner { get; }

    public ValueRepair Repair { get; }

    public async Task FinishAsync()
    {
        await Mover.FinishAsync();
        await Cleaner.FinishAsync();
        await _scrubber.FinishAsync();
    }
}
