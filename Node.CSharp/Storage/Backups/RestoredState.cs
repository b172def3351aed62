using Kv.Core.Apply;
using Kv.Node.Storage.Values;

namespace Kv.Node.Storage.Backups;

/// <summary>A state from a backup: a snapshot, and the entries that have been applied to it.</summary>
internal sealed class RestoredState : IDisposable
{
    /// <summary>Maximum number of compacted rows removed at once.</summary>
    private const int RowsMax = 100_000;

    private readonly BackupArchive _archive;
    private readonly TemporaryValues? _values;
    private HistoryHash _history;

    private RestoredState(BackupArchive archive, SnapshotName name, StoreState state, TemporaryValues? values) =>
        (_archive, State, Second, _history, _values) = (archive, state, name.Second, name.History, values);

    public StoreState State { get; private set; }

    /// <summary>When its last entry was written, in seconds since 1970.</summary>
    public long Second { get; private set; }

    /// <summary>Why it may be older than requested; null if it is exact.</summary>
    public string? Note { get; set; }

    /// <summary>What is missing or may be outdated; empty unless this is a partial restore.</summary>
    public List<string> Losses { get; private init; } = [];

    /// <summary>The data keys in the backup, once a restore has read them.</summary>
    public List<byte[]> DataKeys { get; } = [];

    /// <summary>Its revision and time, for messages.</summary>
    public string Point => PointAs(State.Revision);

    /// <param name="revision">The revision after a bump.</param>
    public string PointAs(long revision) => $"revision {revision} of {BackupNames.Text(Second)}"
        + (revision == State.Revision ? "" : $" ({State.Revision} in the backup)") + (Losses.Count > 0 ? ", incomplete" : "");

    /// <param name="target">Where the state keeps its large values (<see cref="TemporaryValues"/>); null for in memory.</param>
    /// <param name="isPartial">Whether to skip unusable parts. The first layout cannot.</param>
    /// <exception cref="InvalidDataException">The snapshot is damaged, and now excluded from the archive.</exception>
    public static async Task<RestoredState> LoadAsync(BackupArchive archive, SnapshotName name, string? target, CancellationToken token, bool isPartial = false)
    {
        var values = target is null ? null : new TemporaryValues(target);
        try
        {
            var losses = new List<string>();
            var state = name.Key is null
                ? await FirstLayout.LoadAsync(archive.Store, name, values, token)
                : await BackupSnapshotLoader.LoadAsync(
                    archive, name, values, isPartial ? losses : null, token);
            return new(archive, name, state, values) { Losses = losses };
        }
        catch (Exception damage) when (damage is InvalidDataException or BackupStoreException { IsKeyMissing: true })
        {
            values?.Dispose();
            archive.Exclude(name, damage);
            throw new InvalidDataException($"the snapshot of {BackupNames.Text(name.Second)} cannot be restored: {damage.Message}");
        }
    }

    /// <summary>Reads the entries of a piece that follow this state, and checks that the piece has the same history.</summary>
    /// <exception cref="InvalidDataException">The piece is unusable, and now excluded from the archive.</exception>
    public async Task<TimedEntry[]> ReadAsync(LogPieceName piece, CancellationToken token)
    {
        try
        {
            var entries = piece.IsEmpty ? [] : LogPiece.Decode(await _archive.Store.RequireAsync(piece.Path, token), State.ClusterId, piece);
            var known = entries.TakeWhile(entry => entry.Entry.Index <= State.AppliedIndex).ToArray();
            var history = known.Aggregate(piece.Start, (hash, entry) => hash.Next(entry.Entry));
            return piece.Last >= State.AppliedIndex && (history.Contradicts(_history) || (known is [.., var last] && last.Entry.Term != State.AppliedTerm))
                ? throw new InvalidDataException("it continues another history: two clusters have written to this backup")
                : [.. entries.Skip(known.Length)];
        }
        catch (Exception damage) when (damage is InvalidDataException or BackupStoreException { IsKeyMissing: true })
        {
            _archive.Exclude(piece.Path, damage.Message);
            throw new InvalidDataException(
                $"the log from {BackupNames.Text(piece.From)} to {BackupNames.Text(piece.To)} is {(damage is InvalidDataException { InnerException: null } ? "damaged" : "unreadable")}, "
                + $"so restore an earlier or a later point in time ({piece.Path}: {damage.Message})");
        }
    }

    /// <summary>Applies the next entries.</summary>
    /// <returns>False if it stopped before an entry that exceeds the revision.</returns>
    public bool Apply(TimedEntry[] entries, long revision = long.MaxValue)
    {
        if (entries.Length == 0)
        {
            return true;
        }

        var state = ValueReader.Apply(State, Array.ConvertAll(entries, entry => entry.Entry));
        if (state.Revision > revision)
        {
            return entries.Length > 1 && Array.TrueForAll(entries, entry => Apply([entry], revision));
        }

        while (StoreMachine.CompactSlice(state, RowsMax) is var next && !ReferenceEquals(next, state))
        {
            state = next;
        }

        (State, Second) = (_values?.MoveFrom(state) ?? state, entries[^1].Second);
        _history = entries.Aggregate(_history, (hash, entry) => hash.Next(entry.Entry));
        return true;
    }

    public void Dispose() => _values?.Dispose();
}
