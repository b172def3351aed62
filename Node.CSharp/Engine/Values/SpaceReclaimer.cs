using Kv.Core.Apply;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Snapshots;
using Kv.Node.Platform;
using Kv.Node.Storage.Values;

namespace Kv.Node.Engine.Values;

/// <summary>Deletes retired value files, and replaces the snapshots that hold those or other compacted data.</summary>
/// <param name="latest">Returns the latest state.</param>
/// <param name="write">Starts a write that changes nothing. Each snapshot needs a new log index.</param>
internal sealed class SpaceReclaimer(
    NodeContext node, ValueDirectory values, SnapshotKeeper snapshots, DiskReserve reserve, Func<StoreState> latest, Action write)
{
    private static readonly TimeSpan InspectionInterval = TimeSpan.FromSeconds(5);

    private Task _running = Task.CompletedTask;
    private long _inspectedAt = node.Clock.GetTimestamp();

    /// <summary>Snapshots before this index have to be replaced.</summary>
    private ulong _indexMin;

    /// <summary>The store when a shortage of space last caused snapshots.</summary>
    private (long Revision, long Bytes) _atShortage;
    private bool _wasSpent;

    /// <summary>The last request for a snapshot, which may wait for a leader.</summary>
    private (ulong Index, long At)? _requested;

    /// <summary>Replaces the current snapshots, however little space that frees. Can be called by any thread.</summary>
    public void ReplaceSnapshots() => Volatile.Write(ref _indexMin, latest().AppliedIndex + 1);

    /// <summary>Called several times per second.</summary>
    public void Check()
    {
        if (_running.IsCompleted && (values.Files.Length > 0 || values.IsListDamaged))
        {
            _running = node.RunInBackground(UpdateFiles);
        }

        var state = latest();
        // A member without room for entries takes one for each snapshot, which must not cause the next one.
        var mayFree = _wasSpent
            ? state.SizeBytes < _atShortage.Bytes
            : _atShortage != (state.Revision, state.SizeBytes);
        _wasSpent = reserve.IsShort && reserve.IsSpent;
        if (reserve.IsShort && mayFree)
        {
            _atShortage = (state.Revision, state.SizeBytes);
            ReplaceSnapshots();
        }

        var isWaiting = _requested is var (index, at) && index == state.AppliedIndex && node.Clock.GetElapsedTime(at) < values.Options.ReleaseInterval;
        if (!isWaiting && NeedsSnapshot(state))
        {
            _requested = (state.AppliedIndex, node.Clock.GetTimestamp());
            snapshots.Request();
            write();
        }
    }

    /// <summary>Waits for the work in progress.</summary>
    public Task FinishAsync() => _running;

    private bool NeedsSnapshot(StoreState state)
    {
        var retired = Array.FindAll(values.Kept, file => !file.IsNew && state.LiveBytesIn(file.Number) == 0);
        // Until then, a restart would lose the repaired values again.
        var savesRepair = Array.Exists(retired, file => file.NeedsRepair);
        var waste = retired.Sum(file => file.Length) + Math.Max(0, snapshots.LargestBytes - 2 * (state.SizeBytes - state.DiskBytes));
        return (savesRepair || waste >= values.Options.WasteBytesFor(state) || snapshots.OldestIndex < Volatile.Read(ref _indexMin))
            && snapshots.HasRested(savesRepair || reserve.IsLow ? TimeSpan.Zero : values.Options.ReleaseInterval);
    }

    private void UpdateFiles()
    {
        values.DeleteUnused(latest, ignoresPins: reserve.IsShort);
        if (node.Clock.GetElapsedTime(_inspectedAt) >= InspectionInterval)
        {
            _inspectedAt = node.Clock.GetTimestamp();
            Array.ForEach(values.FindShrunk(), file => node.Logger.ValuesMissing(file.Path));
        }

        try
        {
            values.SaveList();
        }
        catch (DiskFailureException failure) when (failure.IsShortage)
        {
            // The next call saves it.
        }
    }
}
