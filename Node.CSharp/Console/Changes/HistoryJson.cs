namespace Kv.Node.Console.Changes;

/// <summary>Requests the changes of a key range, newest first.</summary>
internal sealed record HistoryQuery : KeyQuery
{
    /// <summary>Lists only later revisions.</summary>
    public long After { get; init; }

    /// <summary>The newest revision to list; 0 for the latest.</summary>
    public long UpTo { get; init; }

    public int Limit { get; init; }
}

/// <param name="Revision">The latest revision.</param>
/// <param name="Next">The revision to continue from; 0 at the end. A response may end before it has found
/// anything, and the next one may have earlier revisions of the same commands.</param>
internal sealed record HistoryAnswer(
    long Revision, long CompactRevision, IReadOnlyList<ListedChange> Changes, long Next);

/// <summary>What one command did to a key range.</summary>
/// <param name="Revision">The newest revision of the command in the range.</param>
/// <param name="First">The first revision of the command.</param>
/// <param name="Time">Milliseconds since 1970; 0 if unknown.</param>
/// <param name="Undoes">The revision that the command has reverted; 0 if it is not an undo.</param>
internal sealed record ListedChange(
    long Revision, long First, long Time, string User, string Principal, string Comment, long Undoes)
{
    /// <summary>The number of writes and deletions that the response has seen.</summary>
    public long Count { get; set; }
}

/// <summary>Requests the keys in a range that one command has changed.</summary>
internal sealed record ChangeKeysQuery : KeyQuery
{
    /// <summary>Any revision of the command.</summary>
    public long Revision { get; init; }

    /// <summary>Null for the first request.</summary>
    public HistoryPosition? Next { get; init; }
}

/// <summary>The first write that a response has not included.</summary>
internal sealed record HistoryPosition(long Revision, byte[] Key);

/// <param name="Change">Null if the response has no keys.</param>
/// <param name="Next">Null at the end.</param>
internal sealed record ChangeKeysAnswer(
    ListedChange? Change, IReadOnlyList<WrittenKey> Keys, HistoryPosition? Next);

/// <summary>A key before and after one revision; null if it did not exist.</summary>
internal sealed record WrittenKey(byte[] Key, long Revision, RowFacts? Before, RowFacts? After);
