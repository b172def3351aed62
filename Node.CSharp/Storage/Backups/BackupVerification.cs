using System.Runtime.CompilerServices;

namespace Kv.Node.Storage.Backups;

/// <summary>Restores a whole backup piece by piece. Each snapshot must equal the previous one with the log between them.</summary>
internal static class BackupVerification
{
    /// <summary>Returns a description of each damage with the affected times.</summary>
    /// <param name="target">See <see cref="RestoredState.LoadAsync"/>.</param>
    /// <param name="keysElsewhere">Receives the data keys that a restore of the unencrypted parts
    /// requires.</param>
    /// <exception cref="IOException">The backup has no snapshot or cannot be read.</exception>
    public static async IAsyncEnumerable<string> RunAsync(
        BackupArchive archive, string? target, [EnumeratorCancellation] CancellationToken token,
        ISet<ulong>? keysElsewhere = null)
    {
        using var downloads = archive.Verified = new DownloadCache(target);
        archive.Marked.Clear();
        HashSet<ulong> dataKeys = [];
        await foreach (var (message, remains) in FindAsync(archive, target, dataKeys, keysElsewhere, token))
        {
            // The cluster prunes and uploads while this runs.
            if (remains(await BackupArchive.OpenAsync(archive.Store, token)))
            {
                yield return message;
            }
        }

        if (dataKeys.Count > 0)
        {
            var stored = await BackupDataKeys.ReadAsync(archive, _ => { }, token);
            foreach (var id in dataKeys.Except(stored.Select(Cipher.IdOf)))
            {
                yield return $"the data key {DataKeyText.NameOf(id)} is missing or damaged, so a restore of "
                    + "its secrets needs --data-key-file";
            }
        }

        var now = archive.BadCopies.Count > 0 ? await BackupArchive.OpenAsync(archive.Store, token) : archive;
        if (archive.BadCopies.Count > 0 && dataKeys.Count > 0)
        {
            await now.ListDataKeysAsync(token);
        }

        foreach (var (_, problem) in archive.BadCopies.Where(bad => now.Lists(BackupNames.Copies + bad.Key)))
        {
            yield return $"{problem}; the other copy is intact";
        }
    }

    /// <param name="dataKeys">Receives the data keys that the encrypted states need.</param>
    private static async IAsyncEnumerable<Finding> FindAsync(
        BackupArchive archive, string? target, HashSet<ulong> dataKeys, ISet<ulong>? keysElsewhere,
        [EnumeratorCancellation] CancellationToken token)
    {
        var timeline = await BackupTimeline.OfAsync(archive, token);
        if (timeline.Snapshots[^1].Problem is BackupStoreException keyMissing)
        {
            throw keyMissing;
        }

        // Two states are on disk at a time, and the log adds to one of them.
        archive.Verified!.ReservedBytes = 3 * timeline.Snapshots.Max(snapshot => snapshot.Manifest?.Rows.Sum(rows => rows.Bytes) ?? 0);
        var ends = archive.Pieces.Select(piece => (Index: piece.Last, Hash: piece.End, Second: piece.To))
            .Concat(archive.Snapshots.Select(snapshot => (snapshot.Index, Hash: snapshot.History, snapshot.Second)));
        if (ends.Where(end => end.Hash.IsKnown).GroupBy(end => end.Index).FirstOrDefault(same => same.Any(end => end.Hash != same.First().Hash)) is { } fork)
        {
            yield return new($"the backup has two histories at {BackupNames.Text(fork.First().Second)}: two clusters have written to it", _ => true);
        }

        RestoredState? state = null;
        var last = archive.Pieces.Select(piece => piece.Last).Append(archive.Snapshots[^1].Index).Max();
        foreach (var (name, next) in archive.Snapshots.Zip(archive.Snapshots.Skip(1).Select(snapshot => snapshot.Index).Append(last)))
        {
            RestoredState? loaded = null;
            var damage = await archive.DescribeAsync(name, token) is { Problem: not null } listed
                ? timeline.ExplainEnd(listed)
                : await TryAsync(async () => loaded = await RestoredState.LoadAsync(archive, name, target, token));
            if (damage is not null)
            {
                yield return new(damage, now => now.Snapshots.Contains(name));
            }
            else if (state?.State.AppliedIndex == name.Index && state.State.StateHash() != loaded!.State.StateHash())
            {
                yield return new($"the log does not lead to the snapshot of {BackupNames.Text(name.Second)}", _ => true);
            }

            // Without this snapshot, the log may still continue from the one before.
            if (loaded is not null || state?.State.AppliedIndex != name.Index)
            {
                state?.Dispose();
                state = loaded;
            }

            NoteDataKeys(name.Key);
            bool HasGap(BackupArchive listing) => listing.IsLogLost ? name == archive.Snapshots[^1] : listing.HasGap(name, next);
            if (HasGap(archive))
            {
                yield return new(timeline.ExplainEnd(new(name, null, null)), HasGap);
            }

            var end = Math.Min(next, archive.EndAfter(name.Index));
            foreach (var piece in archive.Pieces.Where(piece => piece.Last > name.Index && piece.After < end && archive.CanRead(piece)))
            {
                if (piece.After <= state?.State.AppliedIndex
                    && await TryAsync(async () => state.Apply([.. (await state.ReadAsync(piece, token)).TakeWhile(entry => entry.Entry.Index <= next)])) is { } bad)
                {
                    // The cluster may have marked it, and uploaded its entries again.
                    yield return new(bad, now => piece.After >= now.LogStart && (now.CanRead(piece) || now.EndAfter(piece.After) < piece.Last));
                }

                NoteDataKeys(piece.Key);
            }
        }

        state?.Dispose();

        void NoteDataKeys(string? backupKey)
        {
            if (state is null)
            {
                return;
            }

            var needed = state.State.Secrets.NeededKeys;
            if (backupKey is not (null or BackupNames.NoKey))
            {
                dataKeys.UnionWith(needed);
            }
            else if (keysElsewhere?.IsSupersetOf(needed) == false)
            {
                keysElsewhere.UnionWith(MissingDataKeys.Of(state.State, []).Required);
            }
        }
    }

    private static async Task<string?> TryAsync(Func<Task> restore)
    {
        try
        {
            await restore();
            return null;
        }
        catch (InvalidDataException damage)
        {
            return damage.Message;
        }
    }

    /// <param name="Remains">Whether it also applies to a later listing.</param>
    private sealed record Finding(string Message, Func<BackupArchive, bool> Remains);
}
