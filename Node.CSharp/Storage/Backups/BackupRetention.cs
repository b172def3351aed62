using Kv.Node.Options;

namespace Kv.Node.Storage.Backups;

/// <summary>Decides which snapshots and pieces a backup no longer needs. All times are seconds since 1970.</summary>
internal static class BackupRetention
{
    /// <summary>A longer period without uploads may be a clock that jumped ahead.</summary>
    private const int SuspectSeconds = 3_600;

    /// <summary>How long a redundant piece stays, because a copy in progress may not have its successor.</summary>
    private const int RedundantSeconds = 600;

    /// <summary>Returns the time from which ages are counted. A jump ahead is ignored for a day, so that there is time to notice it before
    /// everything looks old.</summary>
    /// <param name="stalled">How long this member has tried in vain to extend the log, by its monotonic clock.</param>
    public static long TrustedTime(IEnumerable<LogPieceName> pieces, long now, long stalled)
    {
        long? end = null;
        foreach (var piece in pieces.Where(piece => piece.Kind != PieceKind.Leap && piece.From <= now).OrderBy(piece => piece.From))
        {
            if (piece.From > end + SuspectSeconds && piece.From > now - BackupNames.DaySeconds)
            {
                break;
            }

            end = Math.Max(end ?? piece.To, piece.To);
        }

        return Math.Min(now, (end ?? 0) + stalled);
    }

    /// <summary>Returns the snapshot from which the oldest second of the log is restored; null if no log has expired. In a cluster without
    /// writes, it may be much older than that second.</summary>
    /// <param name="trusted">See <see cref="TrustedTime"/>.</param>
    public static SnapshotName? Base(IEnumerable<SnapshotName> intact, IReadOnlyList<LogPieceName> pieces, BackupOptions options, long trusted, long now) =>
        intact.Reverse().FirstOrDefault(snapshot => snapshot.Second < trusted - (long)options.KeepLog.TotalSeconds
            // It only looks old if it was taken while a clock was behind.
            && !pieces.Any(piece => piece.After < snapshot.Index && piece.To > snapshot.Second + PieceWriter.LeapSeconds && piece.To <= now));

    /// <summary>Returns the snapshots to keep apart from the log: all recent ones and the last of each day. The last one before each
    /// period has the state at its start, however long the cluster was quiet.</summary>
    public static HashSet<SnapshotName> Keep(IReadOnlyList<SnapshotName> snapshots, BackupOptions options, long trusted)
    {
        return [.. Within(options.KeepSnapshots), .. Within(options.KeepDaily).GroupBy(snapshot => snapshot.Second / BackupNames.DaySeconds).Select(day => day.Last())];

        IEnumerable<SnapshotName> Within(TimeSpan period)
        {
            var isOld = snapshots.OrderBy(snapshot => snapshot.Second).ToLookup(snapshot => snapshot.Second < trusted - (long)period.TotalSeconds);
            return isOld[true].TakeLast(1).Concat(isOld[false]);
        }
    }

    /// <summary>Returns the pieces to delete, in an order that leaves no gap.</summary>
    /// <param name="start">See <see cref="Base"/>.</param>
    public static IEnumerable<LogPieceName> Expired(IReadOnlyList<LogPieceName> pieces, SnapshotName? start, long now)
    {
        var old = pieces.Where(piece => piece.After < start?.Index && piece.Last <= start.Index).OrderBy(piece => (piece.Last, piece.After)).ToArray();
        var redundant = pieces.Where(piece => piece is { IsEmpty: true, Kind: PieceKind.Timed } && Math.Abs(now - piece.To) > RedundantSeconds)
            .GroupBy(piece => (piece.Last, piece.From))
            .SelectMany(period => period.SkipLast(1));

        // Jumps go first, because they would look like quiet periods without the other pieces.
        return BackupTimeline.ClockJumps(pieces).Where(_ => old.Length > 0).Union(old).Union(redundant).Take(pieces.Count - 1);
    }
}
