using System.Collections.Generic;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Model;

/// <summary>A change to a key, with the previous state if requested.</summary>
public sealed class KvChange : KvRow
{
    internal KvChange(KvChangeType type, KeyValue row, KeyValue? previous, ValueForm form)
        : base(row, type == KvChangeType.Delete ? ValueForm.None : form)
    {
        Type = type;
        Previous = previous is null ? null : new KvKey(previous, form);
        PreviousValue = Previous?.Secret?.Cover(this, nameof(PreviousValue)) ?? Previous?.Value;
    }

    internal KvChange(WatchEvent change, ValueForm form)
        : this(
            change.Type == EventType.Delete ? KvChangeType.Delete : KvChangeType.Put, change.Kv,
            change.PrevKv, form)
    {
    }

    /// <summary>Put, Delete, or Snapshot.</summary>
    public KvChangeType Type { get; }

    /// <summary>The key before the change; null if it did not exist, has been compacted, or was not requested with
    /// -IncludePrevious.</summary>
    public KvKey? Previous { get; }

    /// <summary>True if the key is a secret. For a deletion, that of <see cref="Previous"/>.</summary>
    public override bool? IsSecret => base.IsSecret ?? Previous?.IsSecret;

    /// <summary>The value before the change, or null.</summary>
    public object? PreviousValue { get; }

    /// <summary>The value before the change, formatted for tables.</summary>
    public string PreviousValueText => Previous?.ValueText ?? string.Empty;

    /// <summary>When the change was made; null if that is unknown, and for the changes of a watch.</summary>
    public DateTime? Time => Record?.Moment?.LocalDateTime;

    /// <summary>The Kv user who made the change; null for the changes of a watch.</summary>
    public string? User => Record?.User;

    /// <summary>The domain account or the subject of the identity token with which the user had logged
    /// in.</summary>
    public string? Principal => Record?.Principal;

    /// <summary>Why the change was made.</summary>
    public string? Comment => Record?.Comment;

    /// <summary>The local time, for tables.</summary>
    public string Timestamp => KvChangeSet.TimestampOf(Time);

    /// <summary>The user and the principal, for tables.</summary>
    public string Author => Record is null ? string.Empty : KvChangeSet.AuthorOf(Record);

    /// <summary>The comment on one line without control characters, for tables.</summary>
    public string CommentText => Printable.Line(Comment ?? string.Empty);

    internal ChangeRecord? Record { get; init; }

    /// <summary>True if this write created the key.</summary>
    public bool IsCreate => Type == KvChangeType.Put && CreateRevision == ModRevision;

    private protected override IEnumerable<KvClusterItem?> Parts => [Previous];

    /// <summary>For example "Put job/1 @12".</summary>
    public override string ToString() => System.FormattableString.Invariant($"{Type} {Key} @{ModRevision}");
}

/// <summary>The type of a change.</summary>
public enum KvChangeType
{
    /// <summary>The key was written.</summary>
    Put,

    /// <summary>The key was deleted by a request, or because its lease ended.</summary>
    Delete,

    /// <summary>The key existed when the watch began, or when it found the cluster restored.</summary>
    Snapshot,
}
