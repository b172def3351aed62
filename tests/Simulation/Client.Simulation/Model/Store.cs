namespace Kv.ClientSimulation;

/// <summary>All versions of all keys. A compaction removes nothing, because the checkers need the whole
/// history.</summary>
internal sealed class Store
{
    private readonly List<string> _keys = [];
    private readonly List<List<KeyValue>> _versions = [];
    private readonly List<KeyValue> _changes = [];

    public long Revision { get; private set; } = 1;

    /// <summary>The oldest revision that clients can read.</summary>
    public long Compacted { get; set; }

    /// <summary>Returns the keys at a revision. By default, they include uncommitted changes.</summary>
    public List<KeyValue> Read(KeyRange range, long revision = long.MaxValue)
    {
        List<KeyValue> rows = [];
        var found = _keys.BinarySearch(range.Key.Text(), StringComparer.Ordinal);
        for (var at = found < 0 ? ~found : found; at < _keys.Count; at++)
        {
            if (!range.Contains(_versions[at][0].Key))
            {
                break;
            }

            if (_versions[at].FindLast(version => version.ModRevision <= revision) is { Version: > 0 } row)
            {
                rows.Add(row);
            }
        }

        return rows;
    }

    public KeyValue? Get(byte[] key) => Read(new(key)).FirstOrDefault();

    /// <summary>Returns the changes after a revision, oldest first. A deletion has the version 0.</summary>
    public List<KeyValue> ChangesAfter(long revision, KeyRange range)
    {
        var first = _changes.FindLastIndex(change => change.ModRevision <= revision) + 1;
        return [.. _changes.Skip(first).Where(change => range.Contains(change.Key))];
    }

    public void Put(byte[] key, byte[] value, long lease = 0)
    {
        var old = Get(key);
        Add(new()
        {
            Key = key,
            Value = value,
            Lease = lease,
            CreateRevision = old?.CreateRevision ?? Revision + 1,
            ModRevision = Revision + 1,
            Version = (old?.Version ?? 0) + 1,
        });
    }

    public void Delete(byte[] key) => Add(new() { Key = key, ModRevision = Revision + 1 });

    /// <summary>Ends a transaction, and returns whether it has changed any key.</summary>
    public bool Commit()
    {
        var hasChanges = _changes.Count > 0 && _changes[^1].ModRevision > Revision;
        Revision += hasChanges ? 1 : 0;
        return hasChanges;
    }

    public void SkipRevisions(long count) => Compacted = Revision += count;

    public Store Copy()
    {
        var copy = new Store { Revision = Revision, Compacted = Compacted };
        _changes.ForEach(copy.Add);
        return copy;
    }

    private void Add(KeyValue change)
    {
        var key = change.Key.Text();
        var at = _keys.BinarySearch(key, StringComparer.Ordinal);
        if (at < 0)
        {
            at = ~at;
            _keys.Insert(at, key);
            _versions.Insert(at, []);
        }

        _versions[at].Add(change);
        _changes.Add(change);
    }
}
