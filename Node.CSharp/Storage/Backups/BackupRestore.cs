namespace Kv.Node.Storage.Backups;

/// <summary>Restores exactly the requested state, or fails and names the nearest points that it can restore.</summary>
/// <param name="target">See <see cref="RestoredState.LoadAsync"/>.</param>
/// <param name="warn">Receives warnings about damage that does not affect the result.</param>
internal sealed class BackupRestore(BackupArchive archive, string? target, Action<string> warn, CancellationToken token)
{
    /// <summary>The last damage that this restore has found.</summary>
    private string? _damage;

    /// <exception cref="DamagedBackupException">The backup does not contain the point, or is damaged there.</exception>
    public async Task<RestoredState> RunAsync(RestorePoint point)
    {
        try
        {
            return await RestoreAsync(point);
        }
        catch (DamagedBackupException refusal)
        {
            // An object that failed the cluster's check may have returned since, for example from an archive.
            if (archive.Marked.Count > 0 && await TryMarkedAsync(point) is { } restored)
            {
                return restored;
            }

            throw new DamagedBackupException(refusal.Message) { HasLosses = (await archive.ListDamagedAsync(token)).Count > 0 };
        }
    }

    private async Task<RestoredState?> TryMarkedAsync(RestorePoint point)
    {
        archive.Marked.Clear();
        try
        {
            return await RestoreAsync(point);
        }
        catch (DamagedBackupException)
        {
            return null;
        }
    }

    private async Task<RestoredState> RestoreAsync(RestorePoint point)
    {
        var timeline = await BackupTimeline.OfAsync(archive, token);

        // A copy of a growing backup may end with a snapshot without its parts, which does not count.
        var last = archive.Pieces.Select(piece => piece.Last).Concat(timeline.Intact.Select(snapshot => snapshot.Index)).DefaultIfEmpty().Max();
        while (true)
        {
            try
            {
                var restored = await (point.Before is { } second ? AtTimeAsync(timeline, second)
                    : point.Revision is { } revision ? AtRevisionAsync(timeline, revision)
                    : LatestAsync(timeline, last));
                if ((_damage ?? archive.BadCopies.Values.FirstOrDefault()) is { } problem)
                {
                    warn($"restored from other objects, because {problem}");
                }

                return restored;
            }
            catch (InvalidDataException damage) when (damage.Message != _damage)
            {
                // An older snapshot or the piece of another member may replace the excluded object.
                (_damage, timeline) = (damage.Message, await BackupTimeline.OfAsync(archive, token));
            }
        }
    }

    private async Task<RestoredState> AtTimeAsync(BackupTimeline timeline, long second)
    {
        if (timeline.PieceAt(second) is { } piece)
        {
            return await ReplayAsync(timeline.StartOf(piece, second)!, async restored =>
            {
                await AdvanceAsync(restored, piece.After);
                restored.Apply([.. (await restored.ReadAsync(piece, token)).TakeWhile(entry => entry.Second < second)]);
                if (piece.Kind == PieceKind.Estimated)
                {
                    throw Refusal(
                        $"writes were in progress at {BackupNames.Text(second)}, and the backup does not have their exact times",
                        $"the nearest exact point is revision {restored.State.Revision}, just before them");
                }
            });
        }

        if (timeline.FirstLayoutAt(second) is { } index)
        {
            var last = await ReplayAsync(timeline.Intact.Last(snapshot => snapshot.Index <= index), restored => AdvanceAsync(restored, index));
            last.Note = $"this is the last state that Kv 0.2.0 uploaded, of {BackupNames.Text(last.Second)}: that release did not record how long it was current";
            return last;
        }

        var earlier = timeline.SnapshotAt(second) ?? throw Refusal(timeline.Explain(second), timeline.Nearest(second));
        if (earlier.Second + 1 != second)
        {
            throw Refusal(
                $"the log of {BackupNames.Text(second)} is no longer kept", timeline.Nearest(second));
        }

        var loaded = await RestoredState.LoadAsync(archive, earlier, target, token);
        loaded.Note = $"the log of that day is no longer kept, so this is the snapshot of {BackupNames.Text(earlier.Second)}";
        return loaded;
    }

    private async Task<RestoredState> AtRevisionAsync(BackupTimeline timeline, long revision)
    {
        var next = timeline.Intact.FirstOrDefault(snapshot => snapshot.Revision > revision)?.Revision;
        if (timeline.Intact.LastOrDefault(snapshot => snapshot.Revision <= revision) is not { } start)
        {
            throw Refusal(
                timeline.Snapshots[0].Problem is null ? timeline.Explain(long.MinValue) : timeline.ExplainEnd(timeline.Snapshots[0]),
                next is null ? "no revision can be restored" : $"the nearest exact point is revision {next}");
        }

        return await ReplayAsync(start, async restored =>
        {
            await AdvanceAsync(restored, ulong.MaxValue, revision);
            var reached = restored.State.Revision;
            if (reached != revision)
            {
                throw next is null
                    ? Refusal($"the backup ends at revision {reached}, of {BackupNames.Text(restored.Second)}", $"the nearest exact point is revision {reached}")
                    : Refusal($"the backup no longer has the log of revision {revision}", $"the nearest exact points are revisions {reached} and {next}");
            }
        });
    }

    private async Task<RestoredState> LatestAsync(BackupTimeline timeline, ulong last)
    {
        if (archive.IsLogLost || !timeline.Reaches(last, last))
        {
            throw Refusal(timeline.ExplainEnd(timeline.Snapshots[^1]), timeline.Nearest(long.MaxValue));
        }

        var restored = await ReplayAsync(timeline.Intact[^1], state => AdvanceAsync(state, last));
        if (timeline.Snapshots[^1] is var newest && newest.Name.Index > last)
        {
            restored.Note = $"this is the state of {BackupNames.Text(restored.Second)}, because {timeline.ExplainEnd(newest)}";
        }

        return restored;
    }

    private async Task<RestoredState> ReplayAsync(SnapshotName start, Func<RestoredState, Task> replay)
    {
        var restored = await RestoredState.LoadAsync(archive, start, target, token);
        try
        {
            await replay(restored);
            return restored;
        }
        catch
        {
            restored.Dispose();
            throw;
        }
    }

    private async Task AdvanceAsync(RestoredState restored, ulong last, long revision = long.MaxValue)
    {
        foreach (var piece in archive.Follow(restored.State.AppliedIndex).TakeWhile(_ => restored.State.AppliedIndex < last))
        {
            if (!restored.Apply([.. (await restored.ReadAsync(piece, token)).TakeWhile(entry => entry.Entry.Index <= last)], revision))
            {
                return;
            }
        }
    }

    private DamagedBackupException Refusal(string reason, string nearest) => new($"{_damage ?? reason}; {nearest}");
}

/// <summary>What to restore; the latest state if both are null.</summary>
/// <param name="Before">Includes everything written before this second since 1970.</param>
/// <param name="Revision">The last revision to include.</param>
internal readonly record struct RestorePoint(long? Before, long? Revision);
