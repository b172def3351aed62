// What a command asks the planner for. The rows of an intent are sorted by key.

using Kv.Client.Core.Messages;
using Kv.Client.Core.Secrets;
using Kv.Client.Core.Settings;

namespace Kv.Client.Core.Changes;

internal closed record Intent;

/// <summary>Writes those rows that differ from the stored keys.</summary>
internal sealed record SyncIntent(IReadOnlyList<KeyValue> Rows) : Intent
{
    /// <summary>The prefix below which all keys are compared; null to compare only the rows.</summary>
    public byte[]? Folder { get; init; }

    /// <summary>Whether to remove the other keys of the folder.</summary>
    public bool Deletes { get; init; }

    /// <summary>Whether those other keys include the expiring ones.</summary>
    public bool IncludesLeased { get; init; }

    /// <inheritdoc cref="ImportIntent.TakesOverExpiring"/>
    public bool TakesOverExpiring { get; init; }

    /// <inheritdoc cref="ImportIntent.Files"/>
    public FileSettings? Files { get; init; }

    /// <summary>Whether a sync is responsible for a stored key that is not among its rows. Secrets are in no
    /// file, so they can lie next to the settings, and can be rotated at any time.</summary>
    public static bool MayRemove(KeyValue row, bool includesLeased) =>
        (row.Lease == 0 || includesLeased) && !OwnKeys.Contains(row) && !SecretValues.IsReference(row.Value);
}

/// <summary>Writes all rows, even those that equal the stored keys.</summary>
internal sealed record ImportIntent(IReadOnlyList<KeyValue> Rows) : Intent
{
    /// <summary>Whether existing keys and lists stay as they are.</summary>
    public bool KeepsExisting { get; init; }

    /// <summary>Whether a row may replace an expiring key, which then becomes permanent.</summary>
    public bool TakesOverExpiring { get; init; }

    /// <summary>Null if the rows do not come from settings files.</summary>
    public FileSettings? Files { get; init; }
}

/// <summary>What settings files state, and the prefix of the stored keys that must agree with it.</summary>
internal sealed record FileSettings(SettingTree Tree, string Prefix);

/// <summary>What a restore does with keys that are secrets, now or in the earlier state.</summary>
internal enum SecretChoice
{
    /// <summary>The restore fails if it would change a secret.</summary>
    None,
    Include,
    Exclude,
}

/// <summary>Brings a key or a range back to its state at a revision.</summary>
/// <param name="Revision">0 if the rows do not come from the cluster's history.</param>
internal sealed record RestoreIntent(RangeRequest Range, long Revision) : Intent
{
    /// <summary>The earlier state, if the caller has read it, for example from a backup.</summary>
    public IReadOnlyList<KeyValue>? Rows { get; init; }

    /// <summary>Whether the earlier state may lack keys, so that no key must be removed.</summary>
    public bool IsIncomplete { get; init; }

    public SecretChoice Secrets { get; init; }

    /// <summary>Whether the user has named this one key, instead of selecting it among others. A secret then
    /// needs no choice, and any revision is valid.</summary>
    public bool IsOnlyKey { get; init; }

    /// <summary>Whether the user has confirmed that an earlier state without keys removes all keys.</summary>
    public bool MayBeEmpty { get; init; }
}

/// <summary>Copies or moves keys, with their values and leases.</summary>
internal sealed record TransferIntent(IReadOnlyList<Renaming> Renamings, bool IsMove) : Intent
{
    public bool MayReplace { get; init; }

    /// <summary>Whether the change may take several revisions, and so may be repeated halfway.</summary>
    public bool MaySplit { get; init; }

    /// <summary>The past revision to copy from; 0 for the present.</summary>
    public long SourceRevision { get; init; }
}

/// <summary>A key and its new name, or a prefix and the prefix that replaces it.</summary>
internal readonly record struct Renaming(byte[] From, byte[] To, bool IsPrefix = false)
{
    /// <summary>Selects some of the keys with the prefix; null for all.</summary>
    public Func<byte[], bool>? Filter { get; init; }
}

/// <summary>Removes the keys of a range.</summary>
internal sealed record RemoveIntent(RangeRequest Range) : Intent
{
    /// <summary>Selects some of the keys in the range; null for all.</summary>
    public Func<byte[], bool>? Filter { get; init; }

    /// <summary>A key before the range that is also removed, such as the name of a folder.</summary>
    public byte[]? NamedKey { get; init; }

    /// <summary>Whether the result has the removed keys with their values.</summary>
    public bool ReturnsKeys { get; init; }

    /// <summary>Whether the user has seen the keys, so that the removal fails if they have changed.</summary>
    public bool IsReviewed { get; init; }
}

/// <summary>The command that has made a revision.</summary>
/// <param name="Listed">The key or range whose changes the user has seen.</param>
internal readonly record struct ListedCommand(long Revision, RangeRequest Listed);

/// <summary>Reverts commands, newest first, as one change.</summary>
internal sealed record UndoIntent(IReadOnlyList<ListedCommand> Commands) : Intent
{
    public UndoIntent(long revision, RangeRequest listed)
        : this([new(revision, listed)])
    {
    }

    /// <summary>Whether to revert a change that the user may not expect, such as an undo.</summary>
    public bool IsForced { get; init; }
}

/// <summary>Makes exactly the change of a plan.</summary>
internal sealed record PlanIntent(SavedPlan Plan) : Intent;
