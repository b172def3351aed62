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
        try
        {
            _keys = With(DataKeyText.Parse(ReadText()));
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
            if (With(keys) is var all && all.Count > _keys.Count)
            {
                Store(all);
            }
        }
    }

    /// <summary>Writes the file again if it has lost a key, and takes the keys that an operator has copied
    /// into it.</summary>
    /// <returns>True if the file was missing, damaged or incomplete.</returns>
    /// <exception cref="DiskFailureException">The file cannot be read or written.</exception>
    /// <exception cref="InvalidDataException">The file has too many keys.</exception>
    public bool Repair()
    {
        lock (_writing)
        {
            var stored = DataKeyText.ParseIntact(_disk.Exists(Path) ? ReadText() : "", out var damage);
            var hasLostKeys = _keys.Keys.Except(stored.Select(Cipher.IdOf)).Any();
            var isBroken = hasLostKeys || (damage is not null && !_keys.IsEmpty);
            if (With(stored) is var all && (isBroken || all.Count > _keys.Count))
            {
                Store(all);
            }

            return isBroken;
        }
    }

    private string ReadText()
    {
        using var file = _disk.OpenRead(Path);
        var bytes = new byte[Math.Min(file.Length, FileBytesMax)];
        return Encoding.UTF8.GetString(bytes, 0, file.Read(bytes, 0));
    }

    private void Store(ImmutableSortedDictionary<ulong, byte[]> all)
    {
        if (all.Count > AcceptedMax)
        {
            throw new InvalidDataException($"a member keeps at most {AcceptedMax} data keys");
        }

        new DataFormat(_disk, _options).RaiseTo(DataFormat.WithSecrets);
        _disk.Replace(Path, Path + ".new", DataKeyText.Format(all.Values));
        _keys = all;
    }

    private ImmutableSortedDictionary<ulong, byte[]> With(IEnumerable<byte[]> keys) =>
        _keys.SetItems(keys.Select(key => KeyValuePair.Create(Cipher.IdOf(key), key)));
}

internal sealed class DamagedDataKeysException(string path, string problem) : StorageException(
    $"{path} is damaged ({problem}): move the file away, and the other members send their data keys again; "
    + "if this is the only member, replace the file with your saved copy");
