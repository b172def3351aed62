using Kv.Node.Storage.Backups;
using Kv.Node.Storage.Values;
using Kv.Simulation.Cluster;
using Kv.Simulation.Network;
using Kv.Simulation.Runs;
using Kv.Simulation.Time;

namespace Kv.Simulation.Checkers;

/// <summary>Checks the backup after a run: it contains the latest state, and every restored state has existed.</summary>
internal static class BackupCheck
{
    /// <summary>Enough for each member to find out that it lacks a part of the log, to wait for the others, and to upload a snapshot
    /// instead.</summary>
    private const long TimeLimit = 180 * VirtualTime.Second;

    /// <summary>Number of points in time to restore.</summary>
    private const int Points = 10;

    /// <exception cref="Violation">The backup is incomplete or wrong.</exception>
    public static void Run(World world, Bucket bucket)
    {
        var last = world.Observers.Ledger.Last;
        Simulator.RunFor(world, Math.Max(0, bucket.DownUntil - world.Events.Now) + TimeLimit);
        if (world.Observers.Broken is not null)
        {
            return;
        }

        var archive = Wait(BackupArchive.OpenAsync(BucketStore.Of(bucket), CancellationToken.None));
        var latest = Restore(world, archive, default);
        if (latest is null || latest.State.Revision < last)
        {
            throw new Violation("backup-complete", $"the backup ends at revision {latest?.State.Revision}, but {last} was published {TimeLimit / VirtualTime.Second} s ago");
        }

        var (from, to) = (archive.Snapshots[0].Second + 1, latest.Second + 1);
        for (var i = 0; i <= Points; i++)
        {
            if (Restore(world, archive, new RestorePoint(from + ((to - from) * i / Points), null)) is null)
            {
                world.Observers.Statistics.Count("points in time missing in backups");
            }
        }
    }

    /// <summary>Restores a state that has existed. Returns null if the backup names other points instead, as it does if the members that had
    /// some entries or their times were killed or replaced before the upload.</summary>
    /// <param name="isDamaged">Whether damage is a valid reason to warn or to refuse.</param>
    public static RestoredState? Restore(World world, BackupArchive archive, RestorePoint point, bool isDamaged = false)
    {
        RestoredState restored;
        var warnings = new List<string>();
        try
        {
            restored = Wait(new BackupRestore(archive, null, warnings.Add, default).RunAsync(point));
        }
        catch (DamagedBackupException gap) when (isDamaged
            || (gap.Message.Contains("the nearest exact point", StringComparison.Ordinal) && !gap.Message.Contains(" is damaged", StringComparison.Ordinal)))
        {
            return null;
        }
        catch (IOException damage)
        {
            throw new Violation("backup-damage", $"{point}: {damage.Message}");
        }

        if (!isDamaged && warnings is [var warning, ..])
        {
            throw new Violation("backup-damage", warning);
        }

        var expected = world.Observers.Ledger.GetAll(restored.State.Revision);
        var actual = world.Observers.Ledger.Rows.Select(row => Ledger.TextOf(row.Key)).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)
            .Select(key => restored.State.Get(System.Text.Encoding.UTF8.GetBytes(key), 0)).Where(row => row is not null).ToArray();
        return actual.Select(row => (row.ModRevision, Ledger.TextOf(ValueReader.Read(row)))).SequenceEqual(expected.Select(row => (row.ModRevision, Ledger.TextOf(ValueReader.Read(row)))))
            ? restored
            : throw new Violation("backup-exact", $"revision {restored.State.Revision} has {expected.Count} keys, but its restored state has {actual.Length} or others");
    }

    public static T Wait<T>(Task<T> task) => task.IsCompleted ? task.GetAwaiter().GetResult() : throw new InvalidOperationException("reading the bucket takes no time");
}
