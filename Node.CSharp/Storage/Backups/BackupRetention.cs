using Kv.Node.Options;

namespace Kv.Node.Storage.Backups;

/// <summary>Deletes what a backup no longer needs. Lists folders, never the log itself unless its day is deleted.</summary>
internal static class BackupRetention
{
    /// <param name="now">Seconds since 1970.</param>
    public static async Task PruneAsync(IBackupStore store, BackupOptions options, long now, CancellationToken token)
    {
        var archive = await BackupArchive.OpenAsync(store, token);
        if (archive.Snapshots.Count == 0)
        {
            return;
        }

        if (archive.Snapshots is [.., var previous, _])
        {
            // If the clock jumps ahead, there is still time to notice it before everything looks old.
            now = Math.Min(now, previous.Second + (2 * (long)options.SnapshotInterval.TotalSeconds));
        }

        var kept = Keep(archive.Snapshots, options, now);
        foreach (var snapshot in archive.Snapshots.Where(snapshot => !kept.Contains(snapshot)))
        {
            // Without this object, nobody starts to read the parts.
            await store.DeleteAsync([snapshot.Path], token);
        }

        await DeletePartsAsync(store, kept, now, token);
        foreach (var day in archive.Days.Where(day => string.CompareOrdinal(day, FirstDay(archive.Snapshots, options, now)) < 0))
        {
            var folder = $"{BackupNames.Log}{day}/";
            var names = await store.ListAsync(folder, token);
            await store.DeleteAsync([.. names.Select(name => folder + name)], token);
        }
    }

    /// <summary>Returns the snapshots to keep: all recent ones, the last of each day, and those from which the log
    /// continues.</summary>
    internal static HashSet<SnapshotName> Keep(IReadOnlyList<SnapshotName> snapshots, BackupOptions options, long now)
    {
        var kept = snapshots.Where(snapshot => snapshot.Second >= now - (long)options.KeepSnapshots.TotalSeconds).ToHashSet();
        kept.UnionWith(snapshots
            .Where(snapshot => snapshot.Second >= now - (long)options.KeepDaily.TotalSeconds)
            .GroupBy(snapshot => snapshot.Second / BackupNames.DaySeconds)
            .Select(day => day.Last()));
        kept.UnionWith(snapshots.Where(snapshot => snapshot.Second >= Base(snapshots, options, now).Second));
        return kept;
    }

    /// <summary>Returns the first day whose log is needed.</summary>
    internal static string FirstDay(IReadOnlyList<SnapshotName> snapshots, BackupOptions options, long now) =>
        BackupNames.Text(Base(snapshots, options, now).Second, BackupNames.DayFormat);

    /// <summary>The snapshot from which the oldest second is restored. In a cluster without writes, it may be much
    /// older than that second.</summary>
    private static SnapshotName Base(IReadOnlyList<SnapshotName> snapshots, BackupOptions options, long now) =>
        snapshots.LastOrDefault(snapshot => snapshot.Second < now - (long)options.KeepLog.TotalSeconds) ?? snapshots[0];

    /// <summary>Deletes the parts of deleted snapshots and of uploads that were interrupted more than a day ago.</summary>
    private static async Task DeletePartsAsync(IBackupStore store, HashSet<SnapshotName> kept, long now, CancellationToken token)
    {
        foreach (var folder in await store.ListAsync(BackupNames.Parts, token))
        {
            if (SnapshotName.Parse(folder) is { } snapshot && !kept.Contains(snapshot) && snapshot.Second < now - BackupNames.DaySeconds)
            {
                var names = await store.ListAsync(snapshot.Parts, token);
                await store.DeleteAsync([.. names.Select(name => snapshot.Parts + name)], token);
            }
        }
    }
}
