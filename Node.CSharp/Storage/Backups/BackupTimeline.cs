namespace Kv.Node.Storage.Backups;

/// <summary>Maps seconds to the objects that have their exact state. Listing and restoring both use it, so they cannot disagree.</summary>
internal sealed class BackupTimeline
{
    private readonly BackupArchive _archive;

    /// <summary>The intervals of indexes that a snapshot and the log after it can restore.</summary>
    private readonly List<(ulong First, ulong Last)> _reach = [];

    /// <summary>Periods in time order, which exclude their start. The piece is null if the state is ambiguous or cannot be restored.</summary>
    private readonly List<(long From, long To, LogPieceName? Piece, bool IsAmbiguous)> _periods = [];

    /// <summary>The last entry that Kv 0.2.0 uploaded; null if there is none, or it cannot be restored.</summary>
    private readonly (ulong Index, long Second)? _firstLayoutEnd;

    private BackupTimeline(BackupArchive archive, List<ListedSnapshot> snapshots)
    {
        (_archive, Snapshots) = (archive, snapshots);
        Intact = [.. snapshots.Where(snapshot => snapshot.Problem is null).Select(snapshot => snapshot.Name)];
        foreach (var snapshot in Intact.Where(snapshot => !Reaches(snapshot.Index, snapshot.Index)))
        {
            _reach.Add((snapshot.Index, archive.EndAfter(snapshot.Index)));
        }

        var end = FirstLayout.Ends(archive.Snapshots, archive.Pieces).DefaultIfEmpty().Max();
        _firstLayoutEnd = end != default && end.Index >= archive.LogStart && !archive.IsLogLost && Reaches(end.Index, end.Index) ? end : null;
        LogPieceName[] pieces = [.. archive.Pieces, .. FirstLayout.Leaps(archive.Snapshots, archive.Pieces)];
        AddPeriods(pieces.Where(piece => piece.From < piece.To).Except(ClockJumps(pieces)));
    }

    public IReadOnlyList<ListedSnapshot> Snapshots { get; }

    /// <summary>The snapshots without a known problem.</summary>
    public IReadOnlyList<SnapshotName> Intact { get; }

    /// <exception cref="DamagedBackupException">The backup has no snapshot.</exception>
    public static async Task<BackupTimeline> OfAsync(BackupArchive archive, CancellationToken token)
    {
        await archive.RequireSnapshotAsync(token);
        return new(archive, await archive.DescribeAllAsync(token));
    }

    /// <summary>True if the states at these indexes and all between them can be restored.</summary>
    public bool Reaches(ulong first, ulong last) => _reach.Exists(reach => reach.First <= first && last <= reach.Last);

    /// <summary>Returns the piece with the state at the beginning of a second, or an estimate of it; null if there is none.</summary>
    public LogPieceName? PieceAt(long second) => PeriodAt(second).Piece;

    /// <summary>Returns the snapshot from which a second of a piece is restored; null if there is none.</summary>
    public SnapshotName? StartOf(LogPieceName piece, long second) => Reaches(piece.After, piece.Last)
        ? Intact.Last(snapshot => snapshot.Index <= piece.After)
        : Intact.LastOrDefault(snapshot => piece.After < snapshot.Index && snapshot.Index <= piece.Last && snapshot.Second < second);

    /// <summary>Returns the snapshot of a second, or the last one before it if the log of that time is pruned; otherwise null.</summary>
    public SnapshotName? SnapshotAt(long second)
    {
        var all = _archive.Snapshots;
        var start = all.FirstOrDefault(snapshot => snapshot.Index >= _archive.LogStart) ?? all[^1];
        var horizon = _archive.Pieces is [var first, ..] ? Math.Max(first.From, start.Second) : long.MinValue;
        var pruned = all.Where(snapshot => snapshot.Index <= start.Index && snapshot.Second <= horizon).ToArray();

        // A snapshot that seems older than its predecessor was taken while a clock was behind.
        var earlier = second > horizon ? null : pruned.TakeWhile(snapshot => snapshot.Second < second).MaxBy(snapshot => snapshot.Second);

        // If a clock was ahead at the start of the log, later pieces show that the second is not before it.
        earlier = _archive.Pieces.Any(piece => piece.Last >= start.Index && piece.To > earlier?.Second && piece.To < second) ? null : earlier;
        return PeriodAt(second).IsAmbiguous ? null
            : Intact.LastOrDefault(snapshot => snapshot.Second + 1 == second) ?? Intact.FirstOrDefault(snapshot => snapshot == earlier);
    }

    /// <summary>Returns the last index of the first layout for the second after it, and for all later ones if the backup ends there. Kv 0.2.0
    /// reported such times as restorable, but stored nothing while there were no writes.</summary>
    public ulong? FirstLayoutAt(long second) => _firstLayoutEnd is { } end && second > end.Second && !PeriodAt(second).IsAmbiguous
        && (second == end.Second + 1 || (_archive.Snapshots[^1].Key is null && _archive.Pieces.All(piece => piece.Key is null)))
            ? end.Index
            : null;

    /// <summary>Returns the seconds that can be restored, oldest first.</summary>
    public List<RestoreRange> Ranges()
    {
        var ranges = new List<RestoreRange>();
        var single = Intact.Select(snapshot => snapshot.Second + 1).Concat(_firstLayoutEnd is { } end ? [end.Second + 1] : [])
            .Where(second => PeriodAt(second) is { IsAmbiguous: false, Piece: null });
        foreach (var range in _periods.Where(period => period.Piece is { Kind: not PieceKind.Estimated }).Select(period => new RestoreRange(period.From + 1, period.To))
            .Concat(single.Select(second => new RestoreRange(second, second))).OrderBy(range => range.From))
        {
            if (ranges is [.., var last] && range.From <= last.To + 1)
            {
                ranges[^1] = last with { To = Math.Max(last.To, range.To) };
            }
            else
            {
                ranges.Add(range);
            }
        }

        return ranges;
    }

    /// <summary>Explains why a second cannot be restored.</summary>
    public string Explain(long second)
    {
        var before = _archive.Pieces.Where(piece => piece.From < second).MaxBy(piece => (piece.From, piece.Last));
        var after = _archive.Pieces.Where(piece => piece.To >= second).MinBy(piece => (piece.To, piece.Last));
        var snapshot = Snapshots.LastOrDefault(listed => listed.Name.Second < second);
        return snapshot is null ? $"the backup starts at {BackupNames.Text(Snapshots[0].Name.Second + 1)}, revision {Snapshots[0].Name.Revision}"
            : Intact.Count == 0 ? ExplainEnd(snapshot)
            : PeriodAt(second).IsAmbiguous ? $"{BackupNames.Text(second)} occurred twice, because a clock was set back"
            : after is null && !_archive.IsLogLost
                ? $"the backup ends before {BackupNames.Text(second)} (omit the time to get its latest state), and the cluster may have had later writes"
            : after is not null && before is not null && _archive.EndAfter(before.After) >= after.Last && Reaches(after.Last, after.Last)
                ? $"the times of the writes around {BackupNames.Text(second)} are not known"
            : ExplainEnd(snapshot);
    }

    /// <summary>Explains why a snapshot and the log after it do not reach further.</summary>
    public string ExplainEnd(ListedSnapshot snapshot)
    {
        if (snapshot.Problem is { } problem)
        {
            return $"the snapshot of {BackupNames.Text(snapshot.Name.Second)} cannot be restored: {problem.Message}";
        }

        var end = _archive.EndAfter(snapshot.Name.Index);
        var next = _archive.Pieces.FirstOrDefault(piece => piece.Last > end);
        if (next is { Key: { } key, IsEmpty: false } && !_archive.Store.CanRead(key))
        {
            return BackupStoreException.KeyMissing(_archive.Store, next.Path, key).Message;
        }

        if (next?.After <= end && _archive.CanRead(next))
        {
            return $"the log after {BackupNames.Text(next.From)} continues another history: two clusters have written to this backup";
        }

        if (next?.After <= end)
        {
            return $"the log from {BackupNames.Text(next.From)} to {BackupNames.Text(next.To)} is damaged or unreadable ({next.Path})";
        }

        var from = _archive.Pieces.LastOrDefault(piece => piece.Last == end)?.To ?? snapshot.Name.Second;
        var to = next?.From ?? _archive.Snapshots.FirstOrDefault(later => later.Index > end)?.Second;
        return $"the log from {BackupNames.Text(from)} {(to is { } second ? "to " + BackupNames.Text(second) : "on")} is missing, so restore an "
            + "earlier or a later point in time";
    }

    /// <summary>Names the restorable seconds next to one that is not.</summary>
    public string Nearest(long second)
    {
        var ranges = Ranges();
        return (ranges.FindLast(range => range.To < second)?.To, ranges.Find(range => range.From > second)?.From) switch
        {
            ({ } before, { } after) => $"the nearest exact points are {BackupNames.Text(before)} and {BackupNames.Text(after)}",
            (null, null) => "no point in time can be restored",
            var (before, after) => $"the nearest exact point is {BackupNames.Text((before ?? after).GetValueOrDefault())}",
        };
    }

    /// <summary>Returns the leaps that did not really pass: a clock showed a time in their middle, earlier or later.</summary>
    public static IEnumerable<LogPieceName> ClockJumps(IReadOnlyList<LogPieceName> pieces)
    {
        var shown = Bounds(pieces);
        return pieces.Where(piece => piece.Kind == PieceKind.Leap && piece.From < piece.To && shown[Array.BinarySearch(shown, piece.From) + 1] < piece.To);
    }

    private static long[] Bounds(IEnumerable<LogPieceName> pieces) => [.. pieces.SelectMany(piece => new[] { piece.From, piece.To }).Distinct().Order()];

    private void AddPeriods(IEnumerable<LogPieceName> pieces)
    {
        var waiting = new Queue<LogPieceName>(pieces.OrderBy(piece => piece.From));
        long[] bounds = [.. Bounds(waiting).Union(Intact.Select(snapshot => snapshot.Second)).Order()];
        var current = new List<LogPieceName>();
        foreach (var (from, to) in bounds.Zip(bounds.Skip(1)))
        {
            current.RemoveAll(piece => piece.To <= from);
            while (waiting.TryPeek(out var next) && next.From == from)
            {
                current.Add(waiting.Dequeue());
            }

            // The pieces of two uploaders have a state in common. Those before and after a clock was set back have none.
            var isAmbiguous = current.Count > 1 && current.Max(piece => piece.After) > current.Min(piece => piece.Last);
            var usable = current.Where(piece => !isAmbiguous && _archive.CanRead(piece) && StartOf(piece, from + 1) is not null);
            _periods.Add((from, to, usable.MaxBy(piece => (piece.Kind != PieceKind.Estimated, piece.Last, piece.After)), isAmbiguous));
        }
    }

    private (long From, long To, LogPieceName? Piece, bool IsAmbiguous) PeriodAt(long second) =>
        _periods.Find(period => period.From < second && second <= period.To);
}

/// <summary>Seconds since 1970 that can be restored.</summary>
internal sealed record RestoreRange(long From, long To)
{
    /// <summary>False for a snapshot without the log after it.</summary>
    public bool IsEverySecond => To > From;
}
