namespace Kv.Node.Storage.Backups;

/// <summary>The objects of a backup as they were listed, and which of them are known to be unusable. Not thread-safe.</summary>
internal sealed class BackupArchive
{
    private readonly SnapshotCatalog _catalog;
    private readonly Dictionary<SnapshotName, Exception> _unreadable = [];
    private readonly HashSet<LogPieceName> _damaged = [];
    private readonly HashSet<string> _parts;

    private BackupArchive(IBackupStore store, SnapshotCatalog catalog, SnapshotName[] snapshots, IReadOnlyList<string> parts, LogPieceName[] pieces) =>
        (Store, _catalog, Snapshots, _parts, Pieces) = (store, catalog, snapshots, [.. parts], pieces);

    public IBackupStore Store { get; }

    /// <summary>In index order.</summary>
    public IReadOnlyList<SnapshotName> Snapshots { get; }

    /// <summary>In index order. Pieces of two members may overlap.</summary>
    public IReadOnlyList<LogPieceName> Pieces { get; }

    /// <summary>The names in <see cref="BackupNames.Parts"/>.</summary>
    public IReadOnlySet<string> Parts => _parts;

    /// <summary>The log up to this index is pruned.</summary>
    public ulong LogStart => Pieces is [var first, ..] ? first.After : 0;

    /// <summary>Pruning always leaves a piece. Only the first layout begins without one.</summary>
    public bool IsLogLost => Pieces.Count == 0 && Snapshots is not ([] or [{ Key: null }]);

    /// <summary>Lists a backup.</summary>
    /// <param name="catalog">The manifests that earlier listings have read.</param>
    public static async Task<BackupArchive> OpenAsync(IBackupStore store, CancellationToken token, SnapshotCatalog? catalog = null)
    {
        // A snapshot is stored after its parts and the log before it, so it must be listed before them.
        var snapshots = await ListSnapshotsAsync(store, token);
        var parts = await store.ListAsync(BackupNames.Parts, token);
        var pieces = new List<LogPieceName>();
        foreach (var day in (await store.ListAsync(BackupNames.Log, token)).Where(name => name.EndsWith('/')))
        {
            pieces.AddRange((await store.ListAsync(BackupNames.Log + day, token)).Select(name => LogPieceName.Parse(day[..^1], name)).OfType<LogPieceName>());
        }

        catalog?.Keep(snapshots);
        return new(store, catalog ?? new(), snapshots, parts, [.. pieces.OrderBy(piece => (piece.After, piece.Last, piece.From, piece.To))]);
    }

    public static async Task<SnapshotName[]> ListSnapshotsAsync(IBackupStore store, CancellationToken token) =>
        [.. (await store.ListAsync(BackupNames.Snapshots, token)).Select(SnapshotName.Parse).OfType<SnapshotName>().OrderBy(snapshot => snapshot.Index)];

    /// <exception cref="DamagedBackupException">There is nothing to restore.</exception>
    public async Task RequireSnapshotAsync(CancellationToken token)
    {
        if (Snapshots.Count == 0)
        {
            throw new DamagedBackupException(
                $"{Store.Address} contains no {(await Store.ExistsAsync(BackupNames.Owner, token) ? "complete snapshot yet" : "backup")}");
        }
    }

    public bool Has(Part part) => _parts.Contains(part.Name) && !_parts.Contains(part.Name + BackupNames.Damaged);

    public bool CanRead(LogPieceName piece) => (piece.IsEmpty || Store.CanRead(piece.Key)) && !_damaged.Contains(piece);

    public void Include(Part part)
    {
        _parts.Add(part.Name);
        _parts.Remove(part.Name + BackupNames.Damaged);
    }

    public void Exclude(Part part) => _parts.Add(part.Name + BackupNames.Damaged);

    public void Exclude(LogPieceName piece) => _damaged.Add(piece);

    public void Exclude(SnapshotName snapshot, Exception damage) => _unreadable[snapshot] = damage;

    /// <summary>Reads the manifest of a snapshot, and checks that its parts exist.</summary>
    public async Task<ListedSnapshot> DescribeAsync(SnapshotName name, CancellationToken token)
    {
        if (_unreadable.TryGetValue(name, out var known))
        {
            return new(name, null, known);
        }

        try
        {
            var manifest = await _catalog.ReadAsync(Store, name, token);
            var lost = manifest is not null ? manifest.Parts().FirstOrDefault(part => !Has(part))?.Name
                : _parts.Contains(name.PartPrefix) ? null
                : name.PartPrefix;
            return new(name, manifest, lost is null ? null : new InvalidDataException($"{BackupNames.Parts}{lost} is missing or damaged"));
        }
        catch (Exception problem) when (problem is InvalidDataException or BackupStoreException { IsKeyMissing: true })
        {
            return new(name, null, _unreadable[name] = problem);
        }
    }

    public async Task<List<ListedSnapshot>> DescribeAllAsync(CancellationToken token)
    {
        var all = new List<ListedSnapshot>();
        foreach (var name in Snapshots)
        {
            all.Add(await DescribeAsync(name, token));
        }

        return all;
    }

    /// <summary>Returns the best snapshot with the highest index; null if there is none.</summary>
    public async Task<ListedSnapshot?> NewestAsync(CancellationToken token)
    {
        var newest = new List<ListedSnapshot>();
        foreach (var name in Snapshots.Where(name => name.Index == Snapshots[^1].Index))
        {
            newest.Add(await DescribeAsync(name, token));
        }

        return newest.MaxBy(snapshot => (snapshot.Problem is null, snapshot.Name.Key == Store.Key, snapshot.Name.Second));
    }

    /// <summary>Returns the readable pieces that continue one history after an index, without a gap.</summary>
    public IEnumerable<LogPieceName> Follow(ulong index)
    {
        LogPieceName? longest = null;
        HistoryHash history = default;
        var next = 0;
        while (true)
        {
            for (; next < Pieces.Count && Pieces[next].After <= index; next++)
            {
                var piece = Pieces[next];
                var fits = CanRead(piece) && !(piece.After == index && piece.Start.Contradicts(history));
                longest = fits && piece.Last > (longest?.Last ?? index) ? piece : longest;
            }

            if (longest is null || longest.Last <= index)
            {
                yield break;
            }

            yield return longest;
            (index, history) = (longest.Last, longest.End);
        }
    }

    /// <summary>Returns the last index that the log reaches from an index.</summary>
    public ulong EndAfter(ulong index) => Follow(index).LastOrDefault()?.Last ?? index;

    /// <summary>Returns the ids of the encryption keys in use, each with the last second that it has encrypted.</summary>
    public async Task<List<(string Key, long Until)>> ListKeysAsync(CancellationToken token)
    {
        // In the first layout, only the content names the key. Its log has the keys of the snapshots, or a later one.
        var pieces = Pieces.Where(piece => !piece.IsEmpty && piece.Key is not null).Concat(Pieces.Where(piece => piece.Key is null).TakeLast(1));
        var uses = new List<(string Key, long Until)>();
        foreach (var (key, path, second) in Snapshots.Select(name => (name.Key, name.Path, name.Second + 1))
            .Concat(pieces.Select(piece => (piece.Key, piece.Path, piece.To))))
        {
            uses.Add((key ?? await Store.KeyOfAsync(path, token), second));
        }

        return [.. uses.Where(use => use.Key != BackupNames.NoKey).OrderByDescending(use => use.Until).DistinctBy(use => use.Key)];
    }
}

/// <param name="Manifest">Null if it is unreadable, and in the first layout.</param>
/// <param name="Problem">Why it cannot be restored; null if no reason is known.</param>
internal sealed record ListedSnapshot(SnapshotName Name, SnapshotManifest? Manifest, Exception? Problem);
