namespace Kv.Node.Storage.Backups;

/// <summary>Remembers the manifests of snapshots, which never change. A part takes memory only once, however many share it. Not
/// thread-safe.</summary>
internal sealed class SnapshotCatalog
{
    private readonly Dictionary<SnapshotName, SnapshotManifest?> _manifests = [];
    private readonly HashSet<RowsPart> _parts = [];

    /// <summary>Forgets all other snapshots.</summary>
    public void Keep(IEnumerable<SnapshotName> snapshots)
    {
        foreach (var gone in _manifests.Keys.Except(snapshots).ToArray())
        {
            _manifests.Remove(gone);
        }

        _parts.IntersectWith(_manifests.Values.SelectMany(manifest => manifest?.Rows ?? []));
    }

    public void Forget(SnapshotName name) => _manifests.Remove(name);

    /// <returns>The manifest without its tail; null in the first layout.</returns>
    /// <exception cref="InvalidDataException">The snapshot is missing or damaged.</exception>
    public async Task<SnapshotManifest?> ReadAsync(BackupArchive archive, SnapshotName name, CancellationToken token)
    {
        if (_manifests.TryGetValue(name, out var known))
        {
            return known;
        }

        if (name.Key is null)
        {
            await FirstLayout.RequireAsync(archive.Store, name, token);
            return _manifests[name] = null;
        }

        var manifest = await SnapshotManifest.ReadAsync(archive, name, token);
        _parts.UnionWith(manifest.Rows);
        return _manifests[name] = manifest with { Rows = Array.ConvertAll(manifest.Rows, Shared), Tail = [] };
    }

    private RowsPart Shared(RowsPart part) => _parts.TryGetValue(part, out var shared) ? shared : part;
}
