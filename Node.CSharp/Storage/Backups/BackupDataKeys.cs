using System.Text;

namespace Kv.Node.Storage.Backups;

/// <summary>The data keys in an encrypted backup. Each is an object of its own with two copies, and its name
/// has the ids of the data key and of the backup key. So an object never changes, and several members can
/// write it at the same time.</summary>
internal sealed class BackupDataKeys(IBackupStore store)
{
    /// <summary>The data keys that the destination is known to have.</summary>
    private readonly HashSet<ulong> _stored = [];

    /// <summary>Makes the next upload list the destination again.</summary>
    public void Forget() => _stored.Clear();

    /// <summary>Stores the keys that are missing or damaged under the current backup key. A backup without a
    /// key gets none.</summary>
    public async Task UploadAsync(IReadOnlyDictionary<ulong, byte[]> keys, CancellationToken token)
    {
        if (store.Keys.Count == 0 || keys.Keys.All(_stored.Contains))
        {
            return;
        }

        HashSet<string> listed = [];
        await store.ListWithCopiesAsync(BackupNames.DataKeys, token, listed);
        foreach (var (id, key) in keys.Where(key => !_stored.Contains(key.Key)))
        {
            var path = new DataKeyName(id, store.Key).Path;
            var isMarked = listed.Contains(path + BackupNames.Damaged);
            foreach (var copy in BackupNames.WithCopy(path).Where(copy => isMarked || !listed.Contains(copy)))
            {
                await store.PutVerifiedAsync(copy, DataKeyText.Format([key]), token);
            }

            if (isMarked)
            {
                await store.DeleteAsync([path + BackupNames.Damaged], token);
            }

            _stored.Add(id);
        }
    }

    /// <summary>Downloads all keys that the available backup keys can decrypt.</summary>
    /// <param name="onDamage">Receives the problem of each object without an intact copy.</param>
    public static async Task<List<byte[]>> ReadAsync(
        BackupArchive archive, Action<string> onDamage, CancellationToken token)
    {
        List<byte[]> keys = [];
        var names = await archive.ListDataKeysAsync(token);
        foreach (var name in names.Where(name => archive.Store.CanRead(name.BackupKey)))
        {
            try
            {
                keys.AddRange(KeysIn(await archive.ReadAsync(name.Object, token)));
            }
            catch (InvalidDataException damage)
            {
                onDamage(damage.Message);
            }
        }

        return keys;
    }

    /// <summary>Deletes the objects of the backup keys that no restore point needs. Otherwise a retired
    /// backup key would reveal the data keys forever.</summary>
    public static async Task PruneAsync(BackupArchive archive, CancellationToken token)
    {
        var store = archive.Store;
        var names = await archive.ListDataKeysAsync(token);
        var used = archive.Snapshots.Select(name => name.Key)
            .Concat(archive.Pieces.Where(piece => !piece.IsEmpty).Select(piece => piece.Key))
            .Append(store.Key).ToHashSet();
        foreach (var name in names.Where(name => !used.Contains(name.BackupKey)))
        {
            var successor = name with { BackupKey = store.Key };
            if (BackupNames.WithCopy(successor.Path).All(archive.Lists)
                && !archive.Marked.Contains(successor.Path))
            {
                await store.DeleteAsync(
                    [name.Path + BackupNames.Damaged, .. BackupNames.WithCopy(name.Path).Reverse()], token);
            }
        }
    }

    public static List<byte[]> KeysIn(byte[] content) =>
        DataKeyText.ParseIntact(Encoding.UTF8.GetString(content), out _);
}

/// <summary>The name of a data key in a backup.</summary>
/// <param name="BackupKey">The id of the key that encrypts the object.</param>
internal sealed record DataKeyName(ulong Id, string BackupKey)
{
    public string Path => $"{BackupNames.DataKeys}{DataKeyText.NameOf(Id)}-{BackupKey}";

    public StoredObject Object =>
        new(Path, BackupKey, bytes => BackupDataKeys.KeysIn(bytes) is [var key] && Cipher.IdOf(key) == Id);

    /// <summary>Returns null for marks and foreign files.</summary>
    public static DataKeyName? Parse(string name) =>
        name.Split('-') is [{ Length: 16 } text, { Length: 16 } backupKey]
        && BackupNames.TryParseHex(text, out var id)
            ? new(id, backupKey)
            : null;
}
