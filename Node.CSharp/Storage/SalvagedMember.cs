using Kv.Core.Apply;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Snapshots;
using Kv.Node.Storage.Upgrades;
using Kv.Node.Storage.Values;

namespace Kv.Node.Storage;

/// <summary>The latest state that can be recovered from a damaged data directory: a snapshot and the entries that
/// follow it without a gap.</summary>
/// <param name="State">The recovered state. All entries count as committed, as with --force-new-cluster, because
/// their status is unknown.</param>
/// <param name="MemberId">The member's id; 0 if no log segment can be read.</param>
/// <param name="HasAllEntries">Whether the log was read to its end.</param>
/// <param name="CanStart">Whether a node can start with the directory as it is, and has all values.</param>
/// <param name="Damage">Descriptions and locations of damaged or missing parts.</param>
internal sealed record SalvagedMember(StoreState State, ulong MemberId, bool HasAllEntries, bool CanStart, IReadOnlyList<string> Damage, SalvagedValues Values)
{
    /// <summary>Whether no data is missing.</summary>
    public bool IsWhole => HasAllEntries && Values.IsWhole;

    /// <summary>Reads a data directory without changing it. Returns null if no snapshot can be read, because there is
    /// then no state to start from.</summary>
    /// <exception cref="StorageException">The disk failed, or this release cannot read the log.</exception>
    public static SalvagedMember? Read(IDisk disk, NodeOptions options)
    {
        new DataFormat(disk, options).RequireSupported();
        var log = SalvagedLog.Read(disk, DataDirectory.Log(options));
        var runs = log.Runs.ToArray();
        var damage = log.Damage.ToList();
        var values = ValueDirectory.ForReading(disk, DataDirectory.Values(options));
        var candidates =
            from snapshot in SnapshotStore.Find(disk, DataDirectory.Snapshots(options))
            let run = runs.Where(run => run.Covers(snapshot.Index, snapshot.Term)).MaxBy(run => run.LastIndex)
            orderby run?.LastIndex ?? snapshot.Index descending, snapshot.Index descending
            select (snapshot, run);
        (SalvagedMember Member, RecoveredLog? Run)? best = null;
        // If values are lost, the log after an older snapshot may still have them.
        foreach (var ((path, term, index), run) in candidates.TakeWhile(
            next => best is not var (remains, run) || (!remains.Values.IsWhole && run is not null && next.run == run)))
        {
            try
            {
                var salvaged = new SalvagedValues(disk, values);
                var state = salvaged.Apply(SnapshotStore.Load(disk, path, term, index, clusterId: null, values).State, run?.EntriesAfter(index, term) ?? []);
                damage.AddRange([.. salvaged.DamagedFiles.Select(file => $"{file}: some values are missing or have a wrong checksum").Except(damage)]);
                if (best is null || salvaged.Losses < best.Value.Member.Values.Losses)
                {
                    var canStart = best is null && salvaged.DamagedFiles.Count == 0 && ReadWhole(disk, options)?.Covers(index, term) is true;
                    best = (new(state, log.Identity?.MemberId ?? 0, log.HasEnd && run is not null && run == runs[^1], canStart, damage, salvaged), run);
                }
            }
            catch (DamagedSnapshotException damaged)
            {
                damage.Add($"{path} at offset {damaged.Offset}: {damaged.Reason}");
            }
        }

        return best?.Member;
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
