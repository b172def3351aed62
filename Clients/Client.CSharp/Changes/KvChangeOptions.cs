namespace Kv.Client;

/// <summary>The options of a change of many keys.</summary>
public sealed record KvChangeOptions
{
    /// <summary>Why the change is made, such as the id of a commit. It may have up to 1,000 bytes.</summary>
    public string? Comment { get; init; }

    /// <summary>Whether a copy or a rename replaces the keys at its destination.</summary>
    public bool Overwrite { get; init; }

    /// <summary>Whether a sync replaces expiring keys, which then become permanent.</summary>
    public bool OverwriteExpiring { get; init; }

    /// <summary>Whether a restore also restores secrets, and removes newer ones. A restore that would change
    /// a secret needs this option or <see cref="ExcludeSecrets"/>.</summary>
    public bool IncludeSecrets { get; init; }

    /// <summary>Whether a restore leaves the keys as they are that are secrets, or were secrets in the
    /// earlier state.</summary>
    public bool ExcludeSecrets { get; init; }

    /// <summary>Whether an undo also reverts an undo, or a change that reaches beyond the listed
    /// prefix.</summary>
    public bool Force { get; init; }

    /// <summary>Whether a change that is too large for one revision is written in several. Other clients can
    /// then see a part of it, and a failure can interrupt it.</summary>
    public bool IsNonAtomic { get; init; }

    /// <summary>Whether one revision may send watchers more than 4 MiB, including previous values. That stops
    /// the watches of etcd clients with gRPC's default limit.</summary>
    public bool AllowLarge { get; init; }
}
