using Kv.Core.Apply;
using Kv.Node.Storage.Values;

namespace Kv.Node.Storage.Backups;

/// <summary>Reads a backup: lists its restore points, and restores the state at one of them.</summary>
internal sealed class BackupArchive
{
    /// <summary>Maximum number of compacted rows removed at once.</summary>
    private const int RowsMax = 100_000;

    private readonly IBackupStore _store;
    private readonly ulong _clusterId;
    private readonly string? _target;

    private BackupArchive(
        IBackupStore store, ulong clusterId, string? target, BackupOwner owner, IReadOnlyList<SnapshotName> snapshots, IReadOnlyList<string> days)
    {
        (_store, _clusterId, _target, Owner, Snapshots, Days) = (store, clusterId, target, owner, snapshots, days);
    }

    public BackupOwner Owner { get; }

    /// <summary>All complete snapshots, oldest first.</summary>
    public IReadOnlyList<SnapshotName> Snapshots { get; }

    /// <summary>The days whose log is kept, oldest first.</summary>
    public IReadOnlyList<string> Days { get; }

    /// <summary>Opens a backup.</summary>
    /// <param name="target">Where restored states keep their large values (<see cref="TemporaryValues"/>); null for in memory.</param>
    /// <exception cref="DamagedBackupException">The destination contains no backup.</exception>
    public static async Task<BackupArchive> OpenAsync(IBackupStore store, CancellationToken token, string? target = null)
    {
        var owner = await store.ReadOwnerAsync(token) ?? throw new DamagedBackupException($"{store.Address} contains no backup");
        if (!BackupNames.TryParseHex(owner.Cluster, out var clusterId))
        {
            throw new DamagedBackupException($"{BackupNames.Owner} in {store.Address} is damaged");
        }

        var snapshots = (await store.ListAsync(BackupNames.Snapshots, token)).Select(SnapshotName.Parse).OfType<SnapshotName>();
        var days = (await store.ListAsync(BackupNames.Log, token)).Where(name => name.EndsWith('/')).Select(name => name.TrimEnd('/'));
        return new BackupArchive(store, clusterId, target, owner, [.. snapshots.OrderBy(snapshot => snapshot.Index)], [.. days]);
    }

    /// <summary>Lists the log after an entry, in index order.</summary>
    /// <param name="from">The second of that entry.</param>
    /// <param name="until">The last second of interest; null for all.</param>
    public async Task<List<LogPieceName>> ListLogAsync(ulong after, long from, long? until, CancellationToken token)
    {
        var (first, last) = (BackupNames.Text(from, BackupNames.DayFormat), until is { } end ? BackupNames.Text(end, BackupNames.DayFormat) : null);
        var pieces = new List<LogPieceName>();
        foreach (var day in Days.Reverse().SkipWhile(day => last is not null && string.CompareOrdinal(day, last) > 0))
        {
            var names = await _store.ListAsync($"{BackupNames.Log}{day}/", token);
            var found = names.Select(name => LogPieceName.Parse(day, name)).OfType<LogPieceName>().ToArray();
            pieces.AddRange(found);
            // Later entries can be in the folder of an earlier day if their times come from another member.
            if (string.CompareOrdinal(day, first) < 0 && !Array.Exists(found, piece => piece.Last > after))
            {
                break;
            }
        }

        pieces.Sort((left, right) => (left.First, left.Last).CompareTo((right.First, right.Last)));
        return pieces;
    }

    /// <summary>Returns the pieces that continue after an index without a gap. Pieces of two members may overlap.</summary>
    /// <param name="pieces">In the order of their first index.</param>
    public static IEnumerable<LogPieceName> Follow(IReadOnlyList<LogPieceName> pieces, ulong index)
    {
        LogPieceName? longest = null;
        var next = 0;
        while (true)
        {
            for (; next < pieces.Count && pieces[next].First <= index + 1; next++)
            {
                longest = longest is null || pieces[next].Last > longest.Last ? pieces[next] : longest;
            }

            if (longest is null || longest.Last <= index)
            {
                yield break;
            }

            yield return longest;
            index = longest.Last;
        }
    }

    /// <summary>Rejects a backup that has only just begun.</summary>
    /// <exception cref="DamagedBackupException">There is nothing to restore yet.</exception>
    public void RequireSnapshot()
    {
        if (Snapshots.Count == 0)
        {
            throw new DamagedBackupException($"{_store.Address} contains no complete snapshot yet");
        }
    }

    /// <summary>Lists the points in time that can be restored, oldest first.</summary>
    /// <exception cref="DamagedBackupException">There are none yet.</exception>
    public async Task<List<RestoreRange>> ListRangesAsync(CancellationToken token)
    {
        RequireSnapshot();
        var ranges = new List<RestoreRange>();
        var pieces = await ListLogAsync(0, 0, until: null, token);
        ulong covered = 0;
        foreach (var snapshot in Snapshots.Where(snapshot => ranges.Count == 0 || snapshot.Index > covered))
        {
            var end = snapshot.Second;
            covered = snapshot.Index;
            foreach (var piece in Follow(pieces, snapshot.Index))
            {
                (covered, end) = (piece.Last, piece.LastSecond);
            }

            // A state with all entries of a second is that of the next second. If entries are missing, they may be of the last second.
            var range = new RestoreRange(snapshot.Second + 1, FindGap(covered, end, pieces) is null ? end + 1 : end);
            if (range.From <= range.To)
            {
                ranges.Add(range);
            }
        }

        return ranges;
    }

    /// <summary>Restores the state at a point in time.</summary>
    /// <param name="warn">Receives warnings about damage that does not affect the result.</param>
    /// <exception cref="DamagedBackupException">The backup does not contain the point, or is damaged there.</exception>
    public async Task<RestoredState> RestoreAsync(RestorePoint point, Action<string> warn, CancellationToken token)
    {
        RequireSnapshot();
        var usable = Snapshots.Where(snapshot => point.Includes(snapshot)).ToArray();
        if (usable.Length == 0)
        {
            throw new DamagedBackupException($"the backup starts at {BackupNames.Text(Snapshots[0].Second + 1)}, revision {Snapshots[0].Revision}");
        }

        for (var i = usable.Length - 1; ; i--)
        {
            try
            {
                return await ReplayAsync(await LoadAsync(usable[i], token), point, token);
            }
            catch (InvalidDataException damage) when (i > 0)
            {
                warn($"the snapshot of {BackupNames.Text(usable[i].Second)} is damaged, using the previous one and the log: {damage.Message}");
            }
            catch (InvalidDataException damage)
            {
                throw new DamagedBackupException(
                    $"the snapshot of {BackupNames.Text(usable[i].Second)} is damaged, and there is no older one: {damage.Message}");
            }
        }
    }

    /// <summary>Loads a snapshot.</summary>
    /// <exception cref="InvalidDataException">The snapshot is damaged or incomplete.</exception>
    public async Task<RestoredState> LoadAsync(SnapshotName name, CancellationToken token)
    {
        var values = _target is null ? null : new TemporaryValues(_target);
        try
        {
            return new RestoredState(await _store.GetSnapshotAsync(name, _clusterId, values, token), name.Second, values);
        }
        catch
        {
            values?.Dispose();
            throw;
        }
    }

    /// <summary>Applies the log after a state, up to a point in time.</summary>
    /// <exception cref="DamagedBackupException">Entries before that point are missing or damaged.</exception>
    public async Task<RestoredState> ReplayAsync(RestoredState start, RestorePoint point, CancellationToken token)
    {
        var (current, isReached) = (start, false);
        var pieces = await ListLogAsync(start.State.AppliedIndex, start.Second, point.Before, token);
        foreach (var piece in Follow(pieces, start.State.AppliedIndex))
        {
            // Do not read what is not needed, because it may be damaged.
            isReached = piece.FirstSecond >= point.Before;
            if (!isReached)
            {
                (current, isReached) = Apply(current, await ReadAsync(piece, token), point);
                current = current with { State = current.Values?.MoveFrom(current.State) ?? current.State };
            }

            if (isReached)
            {
                break;
            }
        }

        isReached |= current.State.AppliedIndex == point.Last;
        if (!isReached && point.Before is not null)
        {
            // The next write may have been days later.
            pieces = await ListLogAsync(start.State.AppliedIndex, start.Second, until: null, token);
            isReached = Follow(pieces, current.State.AppliedIndex).Any();
        }

        return isReached ? current : current with { Note = ExplainEnd(current, pieces, point) };
    }

    private async Task<IReadOnlyList<TimedEntry>> ReadAsync(LogPieceName piece, CancellationToken token)
    {
        try
        {
            var bytes = await _store.GetAsync(piece.Path, token) ?? throw new InvalidDataException("it is missing");
            return LogPiece.Decode(bytes, _clusterId, piece);
        }
        catch (InvalidDataException damage)
        {
            throw new DamagedBackupException(
                $"the log from {BackupNames.Text(piece.FirstSecond)} to {BackupNames.Text(piece.LastSecond)} is damaged, so restore an "
                + $"earlier or a later point in time ({piece.Path}: {damage.Message})");
        }
    }

    private static (RestoredState Result, bool IsReached) Apply(RestoredState start, IReadOnlyList<TimedEntry> entries, RestorePoint point)
    {
        var index = start.State.AppliedIndex;
        if (entries.FirstOrDefault(entry => entry.Entry.Index == index).Entry is { } common && common.Term != start.State.AppliedTerm)
        {
            throw new DamagedBackupException(
                $"the log does not continue the snapshot of {BackupNames.Text(start.Second)}: two clusters have written to this backup");
        }

        var after = entries.Where(entry => entry.Entry.Index > index).ToArray();
        var wanted = after.TakeWhile(point.Includes).ToArray();
        if (wanted.Length == 0)
        {
            return (start, true);
        }

        var state = ValueReader.Apply(start.State, Array.ConvertAll(wanted, entry => entry.Entry));
        if (state.Revision > point.Revision)
        {
            return (ApplyUpTo(start, wanted, point.Revision.Value), true);
        }

        return (start with { State = RemoveCompacted(state), Second = wanted[^1].Second }, wanted.Length < after.Length || state.AppliedIndex == point.Last);
    }

    private static RestoredState ApplyUpTo(RestoredState start, TimedEntry[] entries, long revision)
    {
        foreach (var (entry, second) in entries)
        {
            var next = ValueReader.Apply(start.State, [entry]);
            if (next.Revision > revision)
            {
                break;
            }

            start = start with { State = next, Second = second };
        }

        return start;
    }

    private static StoreState RemoveCompacted(StoreState state)
    {
        while (StoreMachine.CompactSlice(state, RowsMax) is var next && !ReferenceEquals(next, state))
        {
            state = next;
        }

        return state;
    }

    /// <summary>Explains why the log ends before the requested point.</summary>
    /// <returns>Null if nothing is missing.</returns>
    /// <exception cref="DamagedBackupException">A part of the log is missing.</exception>
    private string? ExplainEnd(RestoredState end, List<LogPieceName> pieces, RestorePoint point)
    {
        if (FindGap(end.State.AppliedIndex, end.Second, pieces) is { } next)
        {
            throw new DamagedBackupException(
                $"the log from {BackupNames.Text(end.Second)} to {BackupNames.Text(next)} is missing, so restore an earlier or a later point "
                + "in time");
        }

        return Snapshots[^1].Index > end.State.AppliedIndex
            ? $"the log of that day is no longer kept, so this is the snapshot of {BackupNames.Text(end.Second)}"
            : point.Revision > end.State.Revision
            ? throw new DamagedBackupException($"the backup ends at revision {end.State.Revision}, of {BackupNames.Text(end.Second)}")
            : null;
    }

    /// <summary>Returns the second in which the backup continues after entries that should be there, but are missing; null if
    /// none are.</summary>
    /// <param name="index">The last entry before the gap.</param>
    /// <param name="second">The second of that entry.</param>
    private long? FindGap(ulong index, long second, List<LogPieceName> pieces) =>
        Days.Count > 0 && string.CompareOrdinal(BackupNames.Text(second, BackupNames.DayFormat), Days[0]) >= 0
            ? pieces.Find(piece => piece.First > index + 1)?.FirstSecond ?? Snapshots.FirstOrDefault(snapshot => snapshot.Index > index)?.Second
            : null;
}

/// <summary>What to restore; the latest state if both are null.</summary>
/// <param name="Before">Includes everything written before this second since 1970.</param>
/// <param name="Revision">The last revision to include.</param>
internal readonly record struct RestorePoint(long? Before, long? Revision)
{
    /// <summary>The last log entry to include; null for all.</summary>
    public ulong? Last { get; init; }

    public bool Includes(TimedEntry entry) => (Before is null || entry.Second < Before) && (Last is null || entry.Entry.Index <= Last);

    public bool Includes(SnapshotName snapshot) =>
        (Before is null || snapshot.Second < Before) && (Revision is null || snapshot.Revision <= Revision);
}

/// <summary>Seconds since 1970 that can be restored.</summary>
internal sealed record RestoreRange(long From, long To)
{
    /// <summary>False for a snapshot without the log after it.</summary>
    public bool IsEverySecond => To > From;
}

/// <summary>A state from a backup.</summary>
/// <param name="Second">When its last entry was written, in seconds since 1970.</param>
/// <param name="Values">Its large values; null if they are in memory. Dispose them if the state is no longer needed.</param>
internal sealed record RestoredState(StoreState State, long Second, TemporaryValues? Values)
{
    /// <summary>Why it is older than requested; null if it is not.</summary>
    public string? Note { get; init; }
}
