namespace Checking;

public static class Rules
{
    /// <summary>One order of all operations, each between its call and return, explains all responses.</summary>
    public const string Linearizable = "linearizable";

    /// <summary>A serializable read, or a read at a revision, returns the state of that revision.</summary>
    public const string SerializableRead = "serializable-read";

    /// <summary>Acknowledged writes are never lost.</summary>
    public const string Durable = "durable";

    /// <summary>A watch receives only the events it requested.</summary>
    public const string WatchFilter = "watch-filter";

    /// <summary>Events arrive in revision order.</summary>
    public const string WatchOrdered = "watch-ordered";

    /// <summary>No event arrives twice.</summary>
    public const string WatchUnique = "watch-unique";

    /// <summary>All events of a revision arrive together.</summary>
    public const string WatchAtomic = "watch-atomic";

    /// <summary>Progress at a revision means that all events up to it have been sent.</summary>
    public const string WatchBookmarkable = "watch-bookmarkable";

    /// <summary>A watch from a revision starts with the first change at or after it.</summary>
    public const string WatchResumable = "watch-resumable";

    /// <summary>No change between the first and the last event is missing.</summary>
    public const string WatchReliable = "watch-reliable";

    /// <summary>The create revision and version show whether a key is new.</summary>
    public const string WatchIsCreate = "watch-is-create";

    /// <summary>The previous row in an event is the actual previous row.</summary>
    public const string WatchPrevKv = "watch-prev-kv";

    /// <summary>Every event is an actual change.</summary>
    public const string WatchGenuine = "watch-genuine";

    /// <summary>A lease lives at least as long as its last renewal promised.</summary>
    public const string LeaseNeverEarly = "lease-never-early";

    /// <summary>A lock has only one holder while the holder's lease lives.</summary>
    public const string LockExclusive = "lock-exclusive";

    /// <summary>Compacted revisions are never returned again.</summary>
    public const string CompactionFinal = "compaction-final";

    /// <summary>Members with the same log index have the same state.</summary>
    public const string EqualState = "equal-state";
}

/// <summary>A violated rule of <see cref="Rules"/>; the message names the operations involved.</summary>
public sealed record Violation(string Rule, string Message)
{
    public override string ToString() => $"{Rule}: {Message}";
}
