using Kv.Node.Options;

namespace Kv.Node.Storage.Backups;

/// <summary>Deletes expired objects, and the parts that no snapshot needs. Writes nothing, so it also works in a full destination.
/// <see cref="SnapshotUpload"/> explains why another member may upload at the same time.</summary>
internal sealed class BackupPruner(BackupOptions options, ulong member, TimeProvider clock)
{
    /// <summary>The upload of another member counts as failed if it has added no part for this long.</summary>
    public static readonly TimeSpan AbandonedAfter = TimeSpan.FromMinutes(10);

    /// <summary>For each ticket, the number of its parts and since when it has them.</summary>
    private Dictionary<string, (int Parts, long Since)> _uploads = [];

    /// <summary>This member must not be uploading a snapshot. The archive forgets expired objects even if they cannot be deleted, so that they
    /// are not renewed.</summary>
    /// <param name="confirmed">The time that a majority confirms. Nothing ages beyond it.</param>
    /// <param name="stalled">How long it has tried in vain to extend the log.</param>
    public async Task PruneAsync(
        BackupArchive archive, DateTimeOffset confirmed, TimeSpan stalled, CancellationToken token)
    {
        var now = clock.GetUtcNow().ToUnixTimeSeconds();
        var trusted = Math.Min(
            confirmed.ToUnixTimeSeconds(),
            BackupRetention.TrustedTime(archive.Pieces, now, (long)stalled.TotalSeconds));
        var snapshots = await archive.DescribeAllAsync(token);
        var intact = snapshots.Where(snapshot => snapshot.Problem is null).Select(snapshot => snapshot.Name).ToArray();
        var start = BackupRetention.Base(intact, archive.Pieces, options, trusted, now);

        // A damaged snapshot displaces no intact one, but stays for its time: it may be repaired, or only lack its key here.
        var expired = archive.Snapshots.TakeWhile(snapshot => start is not null && snapshot != start)
            .Except(BackupRetention.Keep(intact, options, trusted)).Except(BackupRetention.Keep(archive.Snapshots, options, trusted)).ToArray();
        var pieces = BackupRetention.Expired(archive.Pieces, start, now).ToArray();
        archive.Forget(expired, pieces);
        var marks = archive.Marked.Where(path => path.StartsWith(BackupNames.Log, StringComparison.Ordinal)).Except(archive.Pieces.Select(piece => piece.Path));
        await DeleteAsync(archive.Store, pieces.Select(piece => piece.Path).Concat(marks.Select(path => path + BackupNames.Damaged)), token);
        await DeleteAsync(archive.Store, expired.SelectMany(snapshot => BackupNames.WithCopy(snapshot.Path).Reverse()), token);
        snapshots.RemoveAll(snapshot => expired.Contains(snapshot.Name));
        await DeletePartsAsync(archive, snapshots, token);
    }

    private static Task DeleteAsync(IBackupStore store, IEnumerable<string> names, CancellationToken token) =>
        names.ToArray() is { Length: > 0 } all ? store.DeleteAsync(all, token) : Task.CompletedTask;

    private static bool Protects(string ticket, string part) => part.AsSpan().StartsWith(ticket.AsSpan(0, ticket.LastIndexOf('-') + 1));

    private static void RemoveUsed(HashSet<string> parts, ListedSnapshot snapshot)
    {
        if (snapshot.Manifest is { } manifest)
        {
            parts.ExceptWith(manifest.Parts().SelectMany(part => new[] { part.Name, part.Name + BackupNames.Damaged }));
        }
        else
        {
            // An unreadable manifest may refer to any earlier part.
            parts.RemoveWhere(part => snapshot.Name.Key is null ? part == snapshot.Name.PartPrefix : SnapshotName.IndexOfPart(part) <= snapshot.Name.Index);
        }
    }

    /// <summary>The order of the listings matters: parts, tickets, snapshots.</summary>
    private async Task DeletePartsAsync(BackupArchive archive, List<ListedSnapshot> snapshots, CancellationToken token)
    {
        var store = archive.Store;
        var tickets = await RevokeFailedAsync(archive, token);
        var unused = archive.Parts.Where(part => SnapshotName.IndexOfPart(part) is not null && !tickets.Exists(ticket => Protects(ticket, part))).ToHashSet();
        snapshots.ForEach(snapshot => RemoveUsed(unused, snapshot));
        if (unused.Count == 0)
        {
            return;
        }

        foreach (var added in (await BackupArchive.ListSnapshotsAsync(store, token)).Except(snapshots.Select(snapshot => snapshot.Name)))
        {
            RemoveUsed(unused, await archive.DescribeAsync(added, token));
        }

        var paths = new List<string>();
        foreach (var path in unused.Select(part => BackupNames.Parts + part))
        {
            paths.AddRange(path.EndsWith('/') ? (await store.ListAsync(path, token)).Select(name => path + name) : BackupNames.WithCopy(path).Reverse());
        }

        await DeleteAsync(store, paths, token);
    }

    /// <summary>Returns the tickets of the uploads that are still in progress.</summary>
    private async Task<List<string>> RevokeFailedAsync(BackupArchive archive, CancellationToken token)
    {
        var tickets = (await archive.Store.ListAsync(BackupNames.Uploads, token)).Where(ticket => SnapshotName.IndexOfPart(ticket) is not null);
        _uploads = tickets.ToDictionary(ticket => ticket, ticket =>
        {
            var parts = archive.Parts.Count(part => Protects(ticket, part));
            return _uploads.TryGetValue(ticket, out var known) && known.Parts == parts ? known : (parts, clock.GetTimestamp());
        });
        var hasFailed = _uploads.Keys.ToLookup(
            ticket => ticket.EndsWith($"-{member:x}", StringComparison.Ordinal) || clock.GetElapsedTime(_uploads[ticket].Since) >= AbandonedAfter);
        await DeleteAsync(archive.Store, hasFailed[true].Select(ticket => BackupNames.Uploads + ticket), token);
        return [.. hasFailed[false]];
    }
}
