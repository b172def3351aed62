using System.Globalization;
using System.Text.Json.Serialization;
using Kv.Client.Core.Locks;
using Kv.Core.Mvcc;
using Kv.Core.Secrets;
using Kv.Node.Console.Changes;

namespace Kv.Node.Console;

/// <summary>A key range, as in the API: the end <c>"\0"</c> means no end.</summary>
internal abstract record KeyQuery
{
    public byte[] Key { get; init; } = [];

    public byte[] RangeEnd { get; init; } = [];
}

/// <summary>Requests the folders and keys in a range.</summary>
internal sealed record FolderQuery : KeyQuery
{
    /// <summary>Length of the folder's own name, which its keys start with, in bytes.</summary>
    public int PrefixLength { get; init; }

    /// <summary>The separator at the end of folder names. If empty, the response contains only keys.</summary>
    public byte[] Separator { get; init; } = [];

    /// <summary>0 for the latest revision.</summary>
    public long Revision { get; init; }

    public int Limit { get; init; }
}

/// <summary>Requests the keys in a range that contain a text.</summary>
internal sealed record SearchQuery : KeyQuery
{
    public byte[] Text { get; init; } = [];

    /// <summary>Also search the values.</summary>
    public bool InValues { get; init; }

    /// <summary>0 for the latest revision.</summary>
    public long Revision { get; init; }

    public int Limit { get; init; }
}

/// <param name="Revision">The latest revision.</param>
/// <param name="CompactRevision">The oldest revision that can be read.</param>
/// <param name="Items">The folders and keys in order.</param>
/// <param name="Next">The key to continue from; null at the end. A response to a search may end before it has found anything.</param>
internal sealed record FolderAnswer(long Revision, long CompactRevision, IReadOnlyList<FolderEntry> Items, byte[]? Next);

/// <summary>Either a folder, with its name and the number of its keys if known, or a key.</summary>
internal sealed record FolderEntry(byte[]? Folder, int? Count, byte[]? Key, RowFacts? Row)
{
    public FolderEntry(FolderItem item)
        : this(
            item.Row is null ? item.Folder.ToArray() : null,
            item.Row is null && item.Count >= 0 ? item.Count : null,
            item.Row?.Key.ToArray(),
            RowFacts.Of(item.Row))
    {
    }
}

/// <summary>The properties of a key except its value.</summary>
/// <param name="Size">Size of the value in bytes.</param>
/// <param name="ModRevision">The revision of the last change.</param>
/// <param name="Lease">The lease ID in decimal, as a string because it exceeds the precision of JavaScript numbers.</param>
internal sealed record RowFacts(int Size, long ModRevision, string? Lease)
{
    /// <summary>If true, the size is only that of the reference.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsSecret { get; init; }

    public static RowFacts? Of(Row? row)
    {
        if (row is null)
        {
            return null;
        }

        var lease = row.Lease == 0 ? null : row.Lease.ToString(CultureInfo.InvariantCulture);
        return new(row.ValueLength, row.ModRevision, lease) { IsSecret = HasSecret(row) };
    }

    public static bool HasSecret(Row? row) => SecretReference.IdIn(row) != Guid.Empty;
}

/// <summary>Requests the keys in a range that differ between two revisions.</summary>
internal sealed record ChangesQuery : KeyQuery
{
    public long From { get; init; }

    public long To { get; init; }

    /// <summary>The position at which the previous response ended; 0 for the first request.</summary>
    public long Next { get; init; }

    /// <summary>The position within that revision.</summary>
    public long NextChange { get; init; }
}

/// <param name="Changes">The changed keys. A key that was deleted several times may appear more than once.</param>
/// <param name="Next">The position to continue from; null at the end.</param>
internal sealed record ChangesAnswer(IReadOnlyList<ChangedKey> Changes, long? Next, long NextChange);

/// <summary>A key before and after the change; null if it did not exist.</summary>
internal sealed record ChangedKey(byte[] Key, RowFacts? Before, RowFacts? After);

/// <summary>Requests the clients that hold or wait for locks and elections in a key range.</summary>
internal sealed record QueuesQuery : KeyQuery;

/// <param name="Queues">All locks and elections, in no particular order.</param>
/// <param name="Contenders">The clients of each queue, oldest first.</param>
/// <param name="IsWhole">False if there were too many leases to search.</param>
internal sealed record QueuesAnswer(
    IReadOnlyList<QueueFacts> Queues, IReadOnlyList<Contender> Contenders, bool IsWhole);

/// <summary>A lock or election.</summary>
/// <param name="Blockers">The oldest keys below the name that are not claims.</param>
internal sealed record QueueFacts(
    byte[] Name, bool IsElection, int MaxHolders, IReadOnlyList<Blocker> Blockers, bool HasMoreBlockers);

/// <summary>A client that holds or waits for a lock or election.</summary>
/// <param name="Value">The value of a candidate, or the note of a lock's client in one line.</param>
/// <param name="Age">Seconds since the client joined the queue.</param>
/// <param name="IsAgeExact">False if the age is only a minimum.</param>
internal sealed record Contender(
    byte[] Name,
    byte[] Key,
    RowFacts Row,
    long CreateRevision,
    byte[] Value,
    ClientFacts? Client,
    bool IsHolder,
    long Age,
    bool IsAgeExact);

/// <summary>The fields of a <see cref="LockNote"/> that describe the client.</summary>
internal sealed record ClientFacts(
    string? User, string? Machine, string? Process, string? Owner, string? Reason)
{
    public ClientFacts(LockNote note)
        : this(note.User, note.Machine, note.Process, note.Owner, note.Reason)
    {
    }
}

/// <summary>A key that is not a claim, and blocks all later claims.</summary>
/// <param name="NestedName">The nested lock that the key belongs to; null for an ordinary key.</param>
internal sealed record Blocker(
    byte[] Key, RowFacts Row, long CreateRevision, byte[]? NestedName, long Age, bool IsAgeExact);

/// <param name="Leases">The lease IDs in decimal.</param>
/// <param name="IsWhole">False if there were too many keys to search, or too many matches.</param>
internal sealed record LeasesAnswer(IReadOnlyList<string> Leases, bool IsWhole);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(FolderQuery))]
[JsonSerializable(typeof(FolderAnswer))]
[JsonSerializable(typeof(SearchQuery))]
[JsonSerializable(typeof(ChangesQuery))]
[JsonSerializable(typeof(ChangesAnswer))]
[JsonSerializable(typeof(HistoryQuery))]
[JsonSerializable(typeof(HistoryAnswer))]
[JsonSerializable(typeof(ChangeKeysQuery))]
[JsonSerializable(typeof(ChangeKeysAnswer))]
[JsonSerializable(typeof(QueuesQuery))]
[JsonSerializable(typeof(QueuesAnswer))]
[JsonSerializable(typeof(TasksQuery))]
[JsonSerializable(typeof(TasksAnswer))]
[JsonSerializable(typeof(LeasesAnswer))]
[JsonSerializable(typeof(long?[]))]
internal sealed partial class KeyQueriesJson : JsonSerializerContext;
