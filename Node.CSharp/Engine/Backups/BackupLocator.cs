using Kv.Node.Engine.Replication;
using Kv.Node.Storage.Backups;
using Kv.Node.Storage.Log;

namespace Kv.Node.Engine.Backups;

/// <summary>Finds where a backup continues, and checks that this member may continue it: the backup belongs to its cluster, ends in its
/// history, and needs no key that it lacks.</summary>
internal sealed class BackupLocator(NodeContext node, ReplicatedStore store, IBackupStore destination, AppliedLog log, BackupIdentity identity)
{
    /// <param name="catchUp">Waits for a linearizable read.</param>
    /// <returns>Null if this member has to wait for its own log, or look again.</returns>
    /// <exception cref="BackupStoreException">The destination failed, or this member must not write to it.</exception>
    public async Task<BackupPosition?> FindAsync(Func<Task> catchUp, CancellationToken token)
    {
        var hadOwner = await destination.ExistsAsync(BackupNames.Owner, token);
        var stored = await destination.ReadOwnerAsync(token, mayBeUnreadable: true);
        var archive = await BackupArchive.OpenAsync(destination, token);

        // If a share was mounted or unmounted meanwhile, some of these responses describe its empty mount point.
        if (hadOwner != await destination.ExistsAsync(BackupNames.Owner, token))
        {
            return null;
        }

        if (await archive.NewestAsync(token) is not { } newest)
        {
            // A lifecycle rule may have left only the log, which shows that the share is mounted.
            return await ClaimAsync(stored, hadOwner || EndsInOwnHistory(archive), token) is { } claimed ? new(claimed, claimed, null, null) : null;
        }

        // The file with the owner has no checksum, so a manifest or the history overrules it.
        var owner = newest.Manifest?.Owner ?? (newest.Problem is not null && EndsInOwnHistory(archive) ? identity.Owner : null)
            ?? (stored == BackupOwner.None ? null : stored) ?? identity.Owner;
        if (owner is null || !identity.Owns(owner, store.State))
        {
            throw Foreign();
        }

        var end = await ReadEndAsync(archive, newest, token);
        var last = archive.Pieces.Select(piece => piece.Last).Append(newest.Name.Index).Max();
        if (store.State.AppliedIndex < last)
        {
            // Every entry in the backup was committed before, so a linearizable read includes it.
            await catchUp();
        }

        var state = store.State;
        if (log.Find(state.AppliedIndex, state.AppliedIndex, state.AppliedTerm, out _) == LogCoverage.Pending)
        {
            return null;
        }

        if (state.AppliedIndex < last || Confirm(end) is not { } confirmed || (end.Last < last && Confirm(archive.Pieces[^1]) is null))
        {
            throw Foreign();
        }

        // If another member took a snapshot because it no longer had the log before it, that part may still be here.
        var previous = archive.Snapshots.LastOrDefault(snapshot => snapshot.Index < newest.Name.Index && snapshot.Index >= archive.LogStart);
        var gap = previous is null ? null : EndAfter(archive, previous);
        var closesGap = gap?.Last < newest.Name.Index && log.Find(gap.Last + 1, state.AppliedIndex, state.AppliedTerm, out _) == LogCoverage.Complete;
        return new(owner, stored, newest, (closesGap ? Confirm(gap!) : null) ?? confirmed, end.Last < last ? last : 0, archive.Marked)
        {
            Gap = gap?.Last < newest.Name.Index ? new(gap.To + 1, newest.Name.Second) : null,
        };
    }

    private bool EndsInOwnHistory(BackupArchive archive) =>
        archive.Pieces is [.., { End.IsKnown: true } piece] && identity.HistoryAt(piece.Last, piece.LastTerm) == piece.End;

    private BackupStoreException Foreign() => new(
        $"{destination.Address} has the backup of another cluster, or of this one before it was restored or rolled back: choose another directory "
        + "or prefix for --backup-to");

    /// <summary>Takes a destination without snapshots.</summary>
    /// <param name="replaces">True if it has the file for the owner: an operator has prepared it, or the member that claimed it failed
    /// before it stored a snapshot.</param>
    private async Task<BackupOwner?> ClaimAsync(BackupOwner? stored, bool replaces, CancellationToken token)
    {
        if (stored is not null && identity.Owns(stored, store.State))
        {
            return stored;
        }

        if (!replaces && identity.Owner is not null)
        {
            throw BackupStoreException.Missing(destination.Address);
        }

        if (identity.NewOwner(store.State, node.MemberId) is not { } own)
        {
            return null;
        }

        var claimed = await destination.ClaimAsync(own, token, replaces);
        return identity.Owns(claimed, store.State) ? claimed : throw Foreign();
    }

    private async Task<LogPieceName> ReadEndAsync(BackupArchive archive, ListedSnapshot newest, CancellationToken token)
    {
        if (newest.Problem is BackupStoreException keyMissing)
        {
            throw keyMissing;
        }

        var needed = archive.Pieces.Where(piece => destination.Keys.Count == 0 || (piece.Last > newest.Name.Index && !piece.IsEmpty));
        if (needed.FirstOrDefault(piece => !destination.CanRead(piece.Key)) is { } locked)
        {
            throw BackupStoreException.KeyMissing(destination, locked.Path, locked.Key!);
        }

        var end = EndAfter(archive, newest.Name);
        if (end is not { Key: null, IsEmpty: false } || !archive.CanRead(end))
        {
            return end;
        }

        try
        {
            // In the first layout, only the content shows key and history.
            var entries = LogPiece.Decode(await destination.RequireAsync(end.Path, token), node.ClusterId, end);
            return end with { End = entries.Aggregate(end.Start, (hash, entry) => hash.Next(entry.Entry)) };
        }
        catch (InvalidDataException damage)
        {
            archive.Exclude(end.Path, damage.Message);
            return await ReadEndAsync(archive, newest, token);
        }
    }

    /// <summary>Returns the last piece after a snapshot, or an empty one that stands for the snapshot. If a clock has jumped, several
    /// may be the last. A leap must begin at the latest of them, or it could cover a period with writes.</summary>
    private LogPieceName EndAfter(BackupArchive archive, SnapshotName snapshot)
    {
        var (index, now) = (archive.EndAfter(snapshot.Index), node.Clock.GetUtcNow().ToUnixTimeSeconds());
        return archive.Pieces.Where(piece => piece.Last == index)
            .MaxBy(piece => (piece.Kind != PieceKind.Untimed, now - piece.To is >= -PieceWriter.SkewSeconds and <= PieceWriter.LeapSeconds, piece.To, piece.After, piece.From))
            ?? new LogPieceName(snapshot.Second, snapshot.Second, index, index, snapshot.Term) { End = snapshot.History };
    }

    /// <summary>Returns the piece with a known hash if possible; null if the local log has another history.</summary>
    private LogPieceName? Confirm(LogPieceName end) =>
        identity.HistoryAt(end.Last, end.LastTerm) is { } own && !own.Contradicts(end.End) ? end with { End = end.End.IsKnown ? end.End : own } : null;
}

/// <param name="Stored">The content of the file with the owner; null if that is lost.</param>
/// <param name="Snapshot">The newest snapshot; null if there is none.</param>
/// <param name="End">The piece to continue after; null without a snapshot.</param>
/// <param name="Unreachable">The last index of the log, if a gap separates it from the snapshot; otherwise 0.</param>
/// <param name="Marked">See <see cref="BackupArchive.Marked"/>.</param>
internal sealed record BackupPosition(
    BackupOwner Owner, BackupOwner? Stored, ListedSnapshot? Snapshot, LogPieceName? End, ulong Unreachable = 0, IReadOnlySet<string>? Marked = null)
{
    /// <summary>The seconds just before the snapshot that the log does not reach; null if it leads to the snapshot.</summary>
    public RestoreRange? Gap { get; init; }
}
