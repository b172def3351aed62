namespace Kv.Node.Storage.Backups;

/// <summary>The objects of a backup as they were listed, and which of them are known to be unusable. Not thread-safe.</summary>
internal sealed class BackupArchive
{
    private readonly SnapshotCatalog _catalog;
    private readonly Dictionary<SnapshotName, Exception> _unreadable = [];

    /// <summary>The paths of all copies of manifests and parts.</summary>
    private readonly HashSet<string> _listed = [];

    /// <summary>The paths that this process has found unusable.</summary>
    private readonly HashSet<string> _excluded = [];
    private HashSet<string> _parts = [];

    private BackupArchive(IBackupStore store, SnapshotCatalog catalog) => (Store, _catalog) = (store, catalog);

    public IBackupStore Store { get; }

    /// <summary>In index order.</summary>
    public IReadOnlyList<SnapshotName> Snapshots { get; private set; } = [];

    /// <summary>In index order. Pieces of two members may overlap.</summary>
    public IReadOnlyList<LogPieceName> Pieces { get; private set; } = [];

    /// <summary>The names in <see cref="BackupNames.Parts"/> or its copy.</summary>
    public IReadOnlySet<string> Parts => _parts;

    /// <summary>The paths that have failed the cluster's last check. They count as unusable while they are in this set.</summary>
    public HashSet<string> Marked { get; } = [];

    /// <summary>For each object that was read although one of its copies is unusable, the problem of that copy.</summary>
    public Dictionary<string, string> BadCopies { get; } = [];

    /// <summary>If set, <see cref="ReadAsync"/> downloads all copies of an object, and only once.</summary>
    public DownloadCache? Verified { get; set; }

    /// <summary>The number of manifests and parts with only one copy. The first layout shares nothing, and does not count.</summary>
    public int SingleCopies => Snapshots.Where(name => name.Key is not null).Select(name => name.Path)
        .Concat(_parts.Where(name => char.IsAsciiDigit(name[^1])).Select(name => BackupNames.Parts + name))
        .Count(path => !BackupNames.WithCopy(path).All(Lists));

    /// <summary>The log up to this index is pruned.</summary>
    public ulong LogStart => Pieces is [var first, ..] ? first.After : 0;

    /// <summary>Pruning always leaves a piece. Only the first layout begins without one.</summary>
    public bool IsLogLost => Pieces.Count == 0 && Snapshots is not ([] or [{ Key: null }]);

    /// <summary>Lists a backup.</summary>
    /// <param name="catalog">The manifests that earlier listings have read.</param>
    public static async Task<BackupArchive> OpenAsync(IBackupStore store, CancellationToken token, SnapshotCatalog? catalog = null)
    {
        // A snapshot is stored after its parts and the log before it, so it must be listed before them.
        var archive = new BackupArchive(store, catalog ?? new());
        archive.Snapshots = await ListSnapshotsAsync(store, token, archive._listed);
        archive._parts = [.. await store.ListWithCopiesAsync(BackupNames.Parts, token, archive._listed)];
        archive.AddMarks(BackupNames.Parts, archive._parts);
        foreach (var folder in archive.Snapshots.Where(name => name.Key is null).Select(name => BackupNames.Parts + name.PartPrefix))
        {
            archive.AddMarks(folder, await store.ListAsync(folder, token));
        }

        var pieces = new List<LogPieceName>();
        foreach (var day in (await store.ListAsync(BackupNames.Log, token)).Where(name => name.EndsWith('/')))
        {
            var names = await store.ListAsync(BackupNames.Log + day, token);
            pieces.AddRange(names.Select(name => LogPieceName.Parse(day[..^1], name)).OfType<LogPieceName>());
            archive.AddMarks(BackupNames.Log + day, names);
        }

        catalog?.Keep(archive.Snapshots);
        archive.Pieces = [.. pieces.OrderBy(piece => (piece.After, piece.Last, piece.From, piece.To))];
        return archive;
    }

    /// <summary>Lists the data keys. Only encrypted backups with secrets need this listing.</summary>
    public async Task<DataKeyName[]> ListDataKeysAsync(CancellationToken token)
    {
        if (Store.Keys.Count == 0)
        {
            return [];
        }

        var names = await Store.ListWithCopiesAsync(BackupNames.DataKeys, token, _listed);
        AddMarks(BackupNames.DataKeys, names);
        return [.. names.Select(DataKeyName.Parse).OfType<DataKeyName>()];
    }

    /// <inheritdoc cref="BackupFiles.ListWithCopiesAsync"/>
    public static async Task<SnapshotName[]> ListSnapshotsAsync(IBackupStore store, CancellationToken token, HashSet<string>? paths = null) =>
        [.. (await store.ListWithCopiesAsync(BackupNames.Snapshots, token, paths)).Select(SnapshotName.Parse).OfType<SnapshotName>().OrderBy(name => name.Index)];

    /// <exception cref="DamagedBackupException">There is nothing to restore.</exception>
    public async Task RequireSnapshotAsync(CancellationToken token)
    {
        if (Snapshots.Count == 0)
        {
            throw new DamagedBackupException(
                $"{Store.Address} contains no {(await Store.ExistsAsync(BackupNames.Owner, token) ? "complete snapshot yet" : "backup")}");
        }
    }

    /// <summary>True if the listing has this copy of a manifest or part.</summary>
    public bool Lists(string path) => _listed.Contains(path);

    public bool Has(Part part) => _parts.Contains(part.Name) && (Marked.Count + _excluded.Count == 0 || IsUsable(part.Path));

    public bool CanRead(LogPieceName piece) => (piece.IsEmpty || Store.CanRead(piece.Key)) && (Marked.Count + _excluded.Count == 0 || IsUsable(piece.Path));

    /// <summary>Adds a part that was uploaded again.</summary>
    public void Include(Part part) => _parts.Add(part.Name);

    /// <summary>Notes that no copy of an object is usable.</summary>
    public void Exclude(string path, string problem)
    {
        _excluded.Add(path);
        if (path.StartsWith(BackupNames.Snapshots, StringComparison.Ordinal) && SnapshotName.Parse(path[BackupNames.Snapshots.Length..]) is { } snapshot)
        {
            Exclude(snapshot, new InvalidDataException(problem));
        }
    }

    public void Exclude(SnapshotName snapshot, Exception damage)
    {
        _unreadable[snapshot] = damage;
        _catalog.Forget(snapshot);
    }

    /// <summary>Removes expired objects from the listing.</summary>
    public void Forget(IEnumerable<SnapshotName> snapshots, IEnumerable<LogPieceName> pieces) =>
        (Snapshots, Pieces) = ([.. Snapshots.Except(snapshots)], [.. Pieces.Except(pieces)]);

    /// <summary>Downloads an intact copy.</summary>
    /// <exception cref="InvalidDataException">There is none, so the object is now excluded.</exception>
    /// <exception cref="BackupStoreException">The store did not return a copy that may be intact.</exception>
    public async Task<byte[]> ReadAsync(StoredObject stored, CancellationToken token)
    {
        if (Verified?.Find(stored.Path) is { } known)
        {
            return known;
        }

        byte[]? content = null;
        string? problem = null;
        BackupStoreException? failure = null;
        foreach (var path in stored.Paths.Where(path => path == stored.Path || (Lists(path) && (content is null || Verified is not null))))
        {
            var copy = await stored.ReadAsync(Store, path, token);
            content ??= copy.Content;
            problem ??= copy.Content is null ? copy.Problem : null;
            failure ??= copy.Failure;
        }

        if (content is null && failure is not null)
        {
            throw failure;
        }

        if (content is null)
        {
            Exclude(stored.Path, problem!);
            throw new InvalidDataException(problem);
        }

        if (problem is not null)
        {
            BadCopies[stored.Path] = problem;
        }

        Verified?.Add(stored.Path, content);
        return content;
    }

    /// <summary>Reads the manifest of a snapshot, and checks that its parts exist.</summary>
    public async Task<ListedSnapshot> DescribeAsync(SnapshotName name, CancellationToken token)
    {
        if (_unreadable.TryGetValue(name, out var known))
        {
            return new(name, null, known);
        }

        try
        {
            var manifest = await _catalog.ReadAsync(this, name, token);
            var lost = manifest is not null ? manifest.Parts().FirstOrDefault(part => !Has(part))?.Name
                : _parts.Contains(name.PartPrefix) && !Marked.Any(path => path.Contains(name.PartPrefix, StringComparison.Ordinal)) ? null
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

    /// <summary>True if the log after a snapshot is retained, but does not reach an index.</summary>
    public bool HasGap(SnapshotName snapshot, ulong end) => snapshot.Index >= LogStart && EndAfter(snapshot.Index) < end;

    /// <summary>Returns the snapshots that are damaged, or whose retained log does not lead to the next one.</summary>
    public async Task<List<ListedSnapshot>> ListDamagedAsync(CancellationToken token)
    {
        ulong[] ends = [.. Snapshots.Skip(1).Select(next => next.Index), Pieces.Select(piece => piece.Last).DefaultIfEmpty().Max()];
        return [.. (await DescribeAllAsync(token)).Where((snapshot, i) => snapshot.Problem is InvalidDataException
            || (snapshot.Problem is null && HasGap(snapshot.Name, ends[i])))];
    }

    /// <summary>Returns the ids of the encryption keys in use, each with the last second that it has encrypted.</summary>
    public async Task<List<(string Key, long Until)>> ListKeysAsync(CancellationToken token)
    {
        // In the first layout, only the content names the key. Its log has the keys of the snapshots, or a later one.
        var pieces = Pieces.Where(piece => !piece.IsEmpty && piece.Key is not null).Concat(Pieces.Where(piece => piece.Key is null).TakeLast(1));
        var uses = new List<(string Key, long Until)>();
        foreach (var (key, path, second) in Snapshots.Select(name => (name.Key, name.Path, name.Second + 1))
            .Concat(pieces.Select(piece => (piece.Key, piece.Path, piece.To))))
        {
            try
            {
                uses.Add((key ?? await Store.KeyOfAsync(path, token), second));
            }
            catch (InvalidDataException damage)
            {
                Exclude(path, damage.Message);
            }
        }

        return [.. uses.Where(use => use.Key != BackupNames.NoKey).OrderByDescending(use => use.Until).DistinctBy(use => use.Key)];
    }

    private void AddMarks(string folder, IEnumerable<string> names) => Marked.UnionWith(
        names.Where(name => name.EndsWith(BackupNames.Damaged, StringComparison.Ordinal))
            .Select(name => folder + name[..^BackupNames.Damaged.Length]));

    private bool IsUsable(string path) => !Marked.Contains(path) && !_excluded.Contains(path);
}

/// <param name="Manifest">Null if it is unreadable, and in the first layout.</param>
/// <param name="Problem">Why it cannot be restored; null if no reason is known.</param>
internal sealed record ListedSnapshot(SnapshotName Name, SnapshotManifest? Manifest, Exception? Problem);
