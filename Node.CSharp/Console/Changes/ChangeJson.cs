using System.Text.Json.Serialization;

namespace Kv.Node.Console.Changes;

[JsonConverter(typeof(JsonStringEnumConverter<ChangeAction>))]
internal enum ChangeAction
{
    /// <summary>Writes or deletes one key, if it has the expected revision.</summary>
    Write,
    Copy,
    Rename,
    Restore,
    Import,

    /// <summary>Deletes a folder.</summary>
    Delete,

    /// <summary>Reverts one change from the list of a folder.</summary>
    Undo,
}

/// <summary>A change that a user wants to preview or apply.</summary>
internal sealed class ChangeOrder
{
    [JsonRequired]
    public ChangeAction Action { get; set; }

    /// <summary>The key, or the prefix of the folder. For a restore or an undo, empty means all
    /// keys.</summary>
    public byte[]? Key { get; set; }

    public bool IsFolder { get; set; }

    /// <summary>The new name of a copy or a rename.</summary>
    public byte[]? Target { get; set; }

    /// <summary>The past revision to copy, restore or undo; 0 for the present.</summary>
    public long Revision { get; set; }

    /// <summary>The new value of a single key; null to delete the key.</summary>
    public byte[]? Value { get; set; }

    /// <summary>The type with which <see cref="Value"/> is stored as a secret; null for a plain
    /// value.</summary>
    public string? SecretType { get; set; }

    /// <summary>Whether <see cref="Value"/> comes from the key's history, so that it may be the reference of
    /// a secret.</summary>
    public bool IsEarlierValue { get; set; }

    public long Lease { get; set; }

    /// <summary>The expected revision of a single key; 0 if the key must not exist.</summary>
    public long ModRevision { get; set; }

    /// <summary>The keys to import.</summary>
    public ImportedKey?[]? Rows { get; set; }

    public bool KeepsExisting { get; set; }

    /// <summary>Whether a restore also restores secrets. Null refuses a restore that would change
    /// one.</summary>
    public bool? IncludesSecrets { get; set; }

    /// <summary>Required to apply the change.</summary>
    public Approval? Approval { get; set; }
}

/// <param name="SecretType">Null for a plain value.</param>
internal sealed record ImportedKey(byte[]? Key, byte[]? Value, string? SecretType);

/// <summary>Names the preview that the user has confirmed.</summary>
/// <param name="Id">Random bytes, which make the request safe to repeat.</param>
/// <param name="Revision">The revision of the preview.</param>
/// <param name="Count">The number of keys that the preview would write or delete.</param>
/// <param name="AllowLarge">Whether the user has confirmed <see cref="ChangePreview.IsLarge"/>.</param>
/// <param name="IsForced">Whether the user has confirmed <see cref="ChangePreview.Surprise"/>.</param>
internal sealed record Approval(
    byte[]? Id, long Revision, long Count, bool AllowLarge = false, bool IsForced = false);

/// <summary>What a change would do at a revision.</summary>
internal sealed record ChangePreview(long Revision, IReadOnlyList<PlannedKey> Keys)
{
    public long Added { get; init; }

    public long Changed { get; init; }

    public long Deleted { get; init; }

    /// <summary>The number of keys that are left out because of their leases.</summary>
    public int Skipped { get; init; }

    /// <summary>The number of keys of locks, elections and tasks that are left out.</summary>
    public int OwnKeys { get; init; }

    /// <summary>The number of differing secrets that a restore leaves as they are.</summary>
    public int SecretsLeftOut { get; init; }

    /// <summary>Whether the change is too large for some watchers, and needs a confirmation.</summary>
    public bool IsLarge { get; init; }

    /// <summary>The first keys that exist and get another value.</summary>
    public IReadOnlyList<byte[]> Overwritten { get; init; } = [];

    /// <summary>The first expiring keys that get a value without a lease.</summary>
    public IReadOnlyList<byte[]> MadePermanent { get; init; } = [];

    public int MadePermanentCount { get; init; }

    /// <summary>Why the change needs a confirmation, as with -Force; null if it needs none.</summary>
    public string? Surprise { get; init; }

    /// <summary>Null unless the change is a restore.</summary>
    public RevertedChanges? Reverted { get; init; }
}

/// <summary>The later changes of the keys that a restore writes.</summary>
/// <param name="Newest">Some of these changes, newest first.</param>
/// <param name="Authors">One change of each author.</param>
/// <param name="IsWhole">False if there were too many changes to count.</param>
internal sealed record RevertedChanges(
    IReadOnlyList<ListedChange> Newest, IReadOnlyList<ListedChange> Authors, int Count, bool IsWhole);

/// <param name="ModRevision">0 if the key does not exist yet.</param>
/// <param name="Value">Only a small change has its values, for the equivalent command.</param>
internal sealed record PlannedKey(byte[] Key, long ModRevision, bool IsDeleted, string Lease, byte[]? Value)
{
    /// <summary>For a restore or an undo, the revision that wrote the value which returns.</summary>
    public long SourceRevision { get; init; }

    /// <summary>Whether the key is a secret, before or after the change.</summary>
    public bool IsSecret { get; init; }
}

/// <param name="Conflict">Says which keys have changed; null if the change was applied.</param>
/// <param name="IsCertain">Whether a conflict proves that no earlier request has applied the change.</param>
internal sealed record ChangeOutcome(string? Conflict, bool IsCertain);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    NumberHandling = JsonNumberHandling.AllowReadingFromString)]
[JsonSerializable(typeof(ChangeOrder))]
[JsonSerializable(typeof(ExportOrder))]
[JsonSerializable(typeof(ExportPage))]
[JsonSerializable(typeof(ImportedFile))]
[JsonSerializable(typeof(ChangePreview))]
[JsonSerializable(typeof(ChangeOutcome))]
internal sealed partial class ChangeJson : JsonSerializerContext;
