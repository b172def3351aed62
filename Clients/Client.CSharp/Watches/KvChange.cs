using Kv.Client.Core.Messages;

namespace Kv.Client;

/// <summary>A key that was written or deleted.</summary>
public sealed class KvChange
{
    internal KvChange(string key, KvEntry? entry, long revision) =>
        (Key, Entry, Revision) = (key, entry, revision);

    internal KvChange(WatchEvent change)
    {
        var entry = new KvEntry(change.Kv);
        (Key, Entry) = (entry.Key, change.Type == EventType.Put ? entry : null);
        Revision = entry.ModRevision;
    }

    /// <summary>The whole key.</summary>
    public string Key { get; }

    /// <summary>The key after the change; null if it was deleted.</summary>
    public KvEntry? Entry { get; }

    /// <summary>The revision of the change.</summary>
    public long Revision { get; }

    /// <summary>When, by whom and why the change was made. Null unless the change was read from the
    /// history.</summary>
    public KvRevision? Record { get; private init; }

    internal static IEnumerable<KvChange> Of(ChangeRecord change)
    {
        var record = KvRevision.Of(change);
        return change.Events.Select(one => new KvChange(one) { Record = record });
    }
}

/// <summary>All changes to the watched keys in one revision.</summary>
public sealed class KvChangeBatch
{
    internal KvChangeBatch(long revision, KvChange[] changes) => (Revision, Changes) = (revision, changes);

    /// <summary>The revision. To continue later, watch from the next one.</summary>
    public long Revision { get; }

    /// <summary>The changes, in the order of their transaction.</summary>
    public IReadOnlyList<KvChange> Changes { get; }

    internal static IEnumerable<KvChangeBatch> Of(WatchEvent[] changes) => changes.GroupBy(
        change => change.Kv.ModRevision, change => new KvChange(change),
        (revision, same) => new KvChangeBatch(revision, [.. same]));
}
