using Kv.Core.Apply;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Snapshots;
using Kv.Node.Storage.Values;

namespace Kv.Node.Storage;

/// <summary>The latest state that can be recovered from a damaged data directory: a snapshot and the entries that
/// follow it without a gap.</summary>
/// <param name="State">The recovered state. All entries count as committed, as with --force-new-cluster, because
/// their status is unknown.</param>
/// <param name="MemberId">The member's id; 0 if no log segment can be read.</param>
/// <param name="IsWhole">Whether no data is missing.</param>
/// <param name="CanStart">Whether a node can start with the directory as it is.</param>
/// <param name="Damage">Descriptions and locations of damaged or missing parts.</param>
internal sealed record MemberRemains(StoreState State, ulong MemberId, bool IsWhole, bool CanStart, IReadOnlyList<string> Damage)
{
    /// <summary>Reads a data directory without changing it. Returns null if no snapshot can be read, because there is
    /// then no state to start from.</summary>
    /// <exception cref="StorageException">The disk failed, or this release cannot read the log.</exception>
    public static MemberRemains? Read(IDisk disk, NodeOptions options)
    {
        var log = LogRemains.Read(disk, DataDirectory.Log(options));
        var runs = log.Runs.ToArray();
        var damage = log.Damage.ToList();
        var values = ValueDirectory.ForReading(disk, DataDirectory.Values(options));
        var candidates =
            from snapshot in SnapshotStore.Find(disk, DataDirectory.Snapshots(options))
            let run = runs.Where(run => run.Covers(snapshot.Index, snapshot.Term)).MaxBy(run => run.LastIndex)
            orderby run?.LastIndex ?? snapshot.Index descending, snapshot.Index descending
            select (snapshot, run);
        foreach (var ((path, term, index), run) in candidates)
        {
            try
            {
                var state = SnapshotStore.Load(disk, path, term, index, clusterId: null, values).State;
                return new MemberRemains(
                    run is null ? state : ValueReader.Apply(state, run.EntriesAfter(index, term)),
                    log.Identity?.MemberId ?? 0,
                    log.HasEnd && run is not null && run == runs[^1],
                    ReadWhole(disk, options)?.Covers(index, term) is true,
                    damage);
            }
            catch (DamagedSnapshotException damaged)
            {
                damage.Add($"{path} at offset {damaged.Offset}: {damaged.Reason}");
            }
        }

        return null;
    }

    private static RecoveredLog? ReadWhole(IDisk disk, NodeOptions options)
    {
        try
        {
            return WriteAheadLog.Read(disk, DataDirectory.Log(options));
        }
        catch (CorruptLogException)
        {
            return null;
        }
    }
}
