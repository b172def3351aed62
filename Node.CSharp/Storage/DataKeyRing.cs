using System.Collections.Immutable;
using System.Text;
using Kv.Core.Apply;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage.Upgrades;

namespace Kv.Node.Storage;

/// <summary>The data keys of a member, which encrypt secrets. They are in a file of their own, so the log and
/// snapshots reveal no secret. A key is never removed, because older entries and snapshots may need it.
/// Thread-safe.</summary>
internal sealed class DataKeyRing
{
    /// <summary>The number of keys at which a cluster creates no more.</summary>
    public const int KeysMax = 1_000;

    /// <summary>Members can create keys at the same time, so a ring accepts more keys than the
    /// limit.</summary>
    private const int AcceptedMax = 2 * KeysMax;

    public const int FileBytesMax = 128 * AcceptedMax;

    private readonly IDisk _disk;
    private readonly NodeOptions _options;
    private readonly Lock _writing = new();
    private volatile ImmutableSortedDictionary<ulong, byte[]> _keys =
        ImmutableSortedDictionary<ulong, byte[]>.Empty;

    /// <summary>Reads the file, if there is one.</summary>
    /// <exception cref="StorageException">The file is damaged, or the disk has failed.</exception>
    public DataKeyRing(IDisk disk, NodeOptions options)
    {
        (_disk, _options) = (disk, options);
        if (!disk.Exists(Path))
        {
            return;
        }

        // The previous process may have ended between the rename and the sync.
        disk.SyncDirectory(DataDirectory.Own(options));
        using var file = disk.OpenRead(Path);
        var bytes = new byte[FileBytesMax];
        try
        {
            _keys = With(DataKeyText.Parse(Encoding.UTF8.GetString(bytes, 0, file.Read(bytes, 0))));
        }
        catch (FormatException problem)
        {
            throw new DamagedDataKeysException(Path, problem.Message);
        }
    }

    public string Path => DataDirectory.DataKeys(_options);

    /// <summary>The keys by their ids. All of them are durable.</summary>
    public ImmutableSortedDictionary<ulong, byte[]> Keys => _keys;

    /// <summary>Returns the ids of the keys that a state needs, and that this ring lacks.</summary>
    public ulong[] MissingFor(StoreState state) =>
        Array.FindAll(state.Secrets.NeededKeys, id => !_keys.ContainsKey(id));

    /// <summary>Stores keys durably, and waits for the disk only if one of them is new.</summary>
    /// <exception cref="DiskFailureException">The ring is unchanged.</exception>
    /// <exception cref="InvalidDataException">The ring would have too many keys.</exception>
    public void Add(IEnumerable<byte[]> keys)
    {
        lock (_writing)
        {
            var all = With(keys);
            if (all.Count > AcceptedMax)
            {
                throw new InvalidDataException($"a member keeps at most {AcceptedMax} data keys");
            }

            if (all.Count > _keys.Count)
            {
                new DataFormat(_disk, _options).NoteSecrets();
                _disk.Replace(Path, Path + ".new", DataKeyText.Format(all.Values));
                _keys = all;
            }
        }
    }

    private ImmutableSortedDictionary<ulong, byte[]> With(IEnumerable<byte[]> keys) =>
        _keys.SetItems(keys.Select(key => KeyValuePair.Create(Cipher.IdOf(key), key)));
}

internal sealed class DamagedDataKeysException(string path, string problem) : StorageException(
    $"{path} is damaged ({problem}): move the file away, and the other members send their data keys again; "
    + "if this is the only member, replace the file with your saved copy");
