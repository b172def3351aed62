using Kv.Core.Apply;
using Kv.Node.Storage.Values;

namespace Kv.Node.Storage.Backups;

/// <summary>Reads objects, and replaces an unusable copy from the other one or from the cluster's rows. If neither works, it marks the
/// object, so that no listing promises the points that need it and no snapshot shares it.</summary>
/// <param name="onDamage">Called with an unusable copy, and whether it was repaired.</param>
internal sealed class BackupRepair(BackupArchive archive, StoreState state, ValueReader values, Action<ObjectCopy, bool> onDamage, CancellationToken token)
{
    private readonly IBackupStore _store = archive.Store;

    public long BytesRead { get; private set; }

    /// <summary>Whether to leave out the second copies that do not exist.</summary>
    public bool SavesSpace { get; set; }

    /// <summary>Returns the objects that the restore points need, ordered by path.</summary>
    public async Task<List<RetainedObject>> ListAsync()
    {
        var items = archive.Pieces.Where(piece => piece.IsEmpty || _store.CanRead(piece.Key))
            .Select(piece => new RetainedObject(new(piece.Path, piece.Key, bytes => IsIntact(piece, bytes)), Piece: piece)).ToList();
        var parts = new HashSet<Part>();
        foreach (var (name, manifest, _) in await archive.DescribeAllAsync(token))
        {
            if (manifest is not null)
            {
                items.Add(new(SnapshotManifest.ObjectOf(name)));
                items.AddRange(manifest.Rows.Where(rows => parts.Add(rows.Part)).Select(rows => new RetainedObject(rows.Part.ObjectIn(name), rows)));
                items.AddRange(manifest.Records.Where(parts.Add).Select(part => new RetainedObject(part.ObjectIn(name))));
            }
            else if (name.Key is null)
            {
                // The first layout has no hashes of single objects.
                var folder = BackupNames.Parts + name.PartPrefix;
                var paths = (await _store.ListAsync(folder, token)).Where(part => part.All(char.IsAsciiDigit)).Select(part => folder + part);
                items.AddRange(paths.Append(name.Path).Select(path => new RetainedObject(new(path, null, static _ => true))));
            }
        }

        if (state.Secrets.IsEnabled)
        {
            var dataKeys = await archive.ListDataKeysAsync(token);
            items.AddRange(dataKeys.Where(name => _store.CanRead(name.BackupKey))
                .Select(name => new RetainedObject(name.Object)));
        }

        return [.. items.OrderBy(item => item.Stored.Path, StringComparer.Ordinal)];
    }

    public bool LacksCopy(RetainedObject item) =>
        item is { Piece: null, Stored.Key: not null } && !PathsOf(item.Stored).All(archive.Lists) && !archive.Marked.Contains(item.Stored.Path);

    /// <param name="renews">Whether to write intact copies too.</param>
    /// <returns>Why a copy could not be written, or the object could not be checked; null if there was no
    /// such failure.</returns>
    /// <exception cref="BackupStoreException">The whole store fails.</exception>
    public async Task<BackupStoreException?> RunAsync(RetainedObject item, bool renews)
    {
        var stored = item.Stored;
        if (item.Piece is { IsEmpty: true })
        {
            // Another member may have pruned it since the listing.
            return renews && await _store.ExistsAsync(stored.Path, token) ? await TryPutAsync(_store, stored.Path, []) : null;
        }

        if (await ReadCopiesAsync(stored) is not { } copies)
        {
            return null;
        }

        var intact = copies.Find(copy => copy.Content is not null)?.Content;
        var isUsable = intact is not null;
        BackupStoreException? failure = null;
        if ((intact ?? await RebuildAsync(item)) is { } content)
        {
            // Bad copies go first, so that an interrupted write never hits the only good one.
            foreach (var copy in copies.Where(copy => renews || copy.Content is null).OrderBy(copy => copy.Content is not null).TakeWhile(_ => failure is null))
            {
                failure = await TryPutAsync(_store.WithKey(stored.Key ?? await _store.KeyOfAsync(stored.Path, token)), copy.Path, content);
                isUsable |= failure is null;
            }
        }

        if (!isUsable && copies.Find(copy => copy.Failure is not null) is { } unknown)
        {
            return unknown.Failure;
        }

        // Kv 0.3.0 wrote no second copies, so a missing one is not worth a warning.
        var bad = copies.Find(copy => copy.Damage is not null) ?? copies[0];
        if (bad is { Content: null, Failure: null }
            && (isUsable ? failure is null : bad.Damage is not null && !archive.Marked.Contains(stored.Path)))
        {
            onDamage(bad, isUsable);
        }

        await (isUsable ? IncludeAsync(item) : ExcludeAsync(stored.Path, bad));
        return failure;
    }

    private IEnumerable<string> PathsOf(StoredObject stored) => stored.Paths.Where(path => path == stored.Path || !SavesSpace || archive.Lists(path));

    private bool IsIntact(LogPieceName piece, byte[] bytes)
    {
        try
        {
            LogPiece.Decode(bytes, state.ClusterId, piece);
            return true;
        }
        catch (InvalidDataException)
        {
            return false;
        }
    }

    /// <returns>Null if this member lacks the key.</returns>
    private async Task<List<ObjectCopy>?> ReadCopiesAsync(StoredObject stored)
    {
        try
        {
            var copies = new List<ObjectCopy>();
            foreach (var path in PathsOf(stored))
            {
                copies.Add(await stored.ReadAsync(_store, path, token));
                BytesRead += copies[^1].Content?.Length ?? 0;
            }

            return copies;
        }
        catch (BackupStoreException failure) when (failure.IsKeyMissing)
        {
            return null;
        }
    }

    /// <summary>Returns the content of a part if the cluster still has all its rows, and still uses its key.</summary>
    private async Task<byte[]?> RebuildAsync(RetainedObject item)
    {
        if (item.Rows is not { } rows || item.Stored.Key != _store.Key || state.RowsIn(rows).Sum(RowCodec.SizeOf) != rows.Bytes)
        {
            return null;
        }

        using var codec = new RowCodec(values);
        var packed = (await codec.EncodeAsync(state.RowsIn(rows), token)).ToArray();
        return item.Stored.IsIntact(packed) ? packed : null;
    }

    private async Task<BackupStoreException?> TryPutAsync(IBackupStore store, string path, byte[] content)
    {
        try
        {
            await store.PutVerifiedAsync(path, content, token);
            return null;
        }
        catch (BackupStoreException failure)
        {
            return failure;
        }
    }

    private async Task IncludeAsync(RetainedObject item)
    {
        if (item.Rows is { } rows)
        {
            archive.Include(rows.Part);
        }

        if (archive.Marked.Contains(item.Stored.Path))
        {
            await _store.DeleteAsync([item.Stored.Path + BackupNames.Damaged], token);
            archive.Marked.Remove(item.Stored.Path);
        }
    }

    private async Task ExcludeAsync(string path, ObjectCopy bad)
    {
        archive.Exclude(path, bad.Problem);

        // A listing shows what is missing, and reads the manifests anyway.
        if (bad.Damage is not null && !path.StartsWith(BackupNames.Snapshots, StringComparison.Ordinal))
        {
            await _store.PutAsync(path + BackupNames.Damaged, default, token);
        }
    }
}

/// <param name="Rows">Set for a part with rows.</param>
/// <param name="Piece">Set for a piece of the log.</param>
internal sealed record RetainedObject(StoredObject Stored, RowsPart? Rows = null, LogPieceName? Piece = null);
