using Kv.Core.Raft;

namespace Kv.Node.Storage.Backups;

/// <summary>Restores what is left of a state that has lost objects: the usable parts of the last snapshot before it, and the usable
/// pieces of the log after that.</summary>
/// <param name="target">See <see cref="RestoredState.LoadAsync"/>.</param>
/// <param name="before">See <see cref="RestorePoint.Before"/>.</param>
internal sealed class PartialRestore(BackupArchive archive, string? target, long? before, CancellationToken token)
{
    /// <returns>Null if no snapshot is usable, or if lost objects are not what prevents an exact restore.</returns>
    public async Task<RestoredState?> RunAsync()
    {
        var starts = archive.Snapshots.Where(snapshot => !(snapshot.Second >= before)).ToArray();
        foreach (var start in starts.Reverse())
        {
            var isDamaged = (await archive.DescribeAsync(start, token)).Problem is not null;
            if (((isDamaged ? null : await TryLoadAsync(start, isPartial: false)) ?? await TryLoadAsync(start, isPartial: true)) is not { } restored)
            {
                continue;
            }

            var isUsed = false;
            try
            {
                await ReplayAsync(restored, start, starts[^1]);
                isUsed = restored.Losses.Count > 0;
                return isUsed ? restored : null;
            }
            finally
            {
                if (!isUsed)
                {
                    restored.Dispose();
                }
            }
        }

        return null;
    }

    private async Task<RestoredState?> TryLoadAsync(SnapshotName name, bool isPartial)
    {
        try
        {
            return await RestoredState.LoadAsync(archive, name, target, token, isPartial);
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    /// <param name="newest">The last snapshot before the requested time, even if it is unusable.</param>
    private async Task ReplayAsync(RestoredState restored, SnapshotName start, SnapshotName newest)
    {
        var end = before is null
            ? archive.Pieces.MaxBy(piece => piece.Last)
            : archive.Pieces.Where(piece => piece.Kind != PieceKind.Untimed && piece.From < before).MaxBy(piece => (piece.From, piece.Last));
        var (index, second, history) = (start.Index, start.Second, start.History);
        long? firstUncertain = null;
        foreach (var piece in archive.Pieces.Where(piece => !piece.IsEmpty && piece.Last > index && piece.After < end?.Last))
        {
            if (piece.After == index && piece.Start.Contradicts(history))
            {
                break;
            }

            if (await TryReadAsync(piece, restored.State.ClusterId) is not { } all)
            {
                continue;
            }

            NoteGap(piece.After, piece.From);
            var entries = all.SkipWhile(timed => timed.Entry.Index <= index)
                .TakeWhile(timed => timed.Entry.Index <= end!.After || (timed.Entry.Index <= end.Last && !(timed.Second >= before)))
                // A change of the members may depend on a lost one, and the restored cluster has its own.
                .Where(timed => timed.Entry.Kind == EntryKind.Normal)
                .Select((timed, i) => timed with { Entry = new(restored.State.AppliedIndex + 1 + (ulong)i, timed.Entry.Term, EntryKind.Normal, timed.Entry.Data) })
                .ToArray();
            firstUncertain ??= restored.Losses.Count > 0 && entries.Length > 0 ? restored.State.Revision : null;
            restored.Apply(entries);
            (index, second, history) = (piece.Last, piece.To, piece.End);
        }

        var reached = Math.Max(end?.To ?? 0, newest.Second + 1);
        NoteGap(Math.Max(end?.Last ?? 0, newest.Index), Math.Min(reached, before ?? reached));
        if (reached < before || archive.IsLogLost)
        {
            restored.Note = $"the backup has no usable log after {BackupNames.Text(reached)}, so later writes are missing";
        }

        if (firstUncertain is { } revision)
        {
            restored.Losses.Add(
                $"the requests after revision {revision} were replayed without the lost data: their revisions may differ, and those that depend on "
                + "a comparison, a lease or a permission may have had a different result");
        }

        void NoteGap(ulong last, long until)
        {
            if (last > index)
            {
                restored.Losses.Add(
                    $"writes from {BackupNames.Text(second)} to {BackupNames.Text(until)} are lost: keys, leases and users that were last changed then "
                    + $"are missing, outdated or back after a deletion (log entries {index + 1} to {last})");
            }
        }
    }

    private async Task<IReadOnlyList<TimedEntry>?> TryReadAsync(LogPieceName piece, ulong clusterId)
    {
        try
        {
            return LogPiece.Decode(await archive.Store.RequireAsync(piece.Path, token), clusterId, piece);
        }
        catch (Exception damage) when (damage is InvalidDataException or BackupStoreException { IsKeyMissing: true })
        {
            return null;
        }
    }
}
