using Kv.Node.Protos;

namespace Kv.Client;

/// <summary>A key that was written or deleted.</summary>
public sealed class KvChange
{
    internal KvChange(string key, KvEntry? entry) => (Key, Entry) = (key, entry);

    internal KvChange(Event change)
    {
        var entry = new KvEntry(change.Kv);
        (Key, Entry) = (entry.Key, change.Type == Event.Types.EventType.Put ? entry : null);
    }

    /// <summary>The whole key.</summary>
    public string Key { get; }

    /// <summary>The key after the change; null if it was deleted.</summary>
    public KvEntry? Entry { get; }
}

/// <summary>All changes to the watched keys in one revision.</summary>
public sealed class KvChangeBatch
{
    internal KvChangeBatch(long revision, KvChange[] changes) => (Revision, Changes) = (revision, changes);

    /// <summary>The revision. To continue later, watch from the next one.</summary>
    public long Revision { get; }

    /// <summary>The changes, in the order of their transaction.</summary>
    public IReadOnlyList<KvChange> Changes { get; }

    /// <summary>A response may contain several revisions, but never part of one.</summary>
    internal static IEnumerable<KvChangeBatch> Of(WatchResponse response) => response.Canceled
        ? throw WatchStream.Refusal(response)
        : response.Events.GroupBy(change => change.Kv.ModRevision, change => new KvChange(change)).Select(group => new KvChangeBatch(group.Key, [.. group]));
}
