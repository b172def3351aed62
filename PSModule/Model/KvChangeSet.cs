using System.Globalization;
using System.Runtime.CompilerServices;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Model;

/// <summary>What one command did to the listed keys, and when, by whom and why it was made.</summary>
public sealed class KvChangeSet : KvClusterItem
{
    private const int KeysShown = 3;

    private readonly ChangeRecord _record;

    internal KvChangeSet(ChangeRecord record, RangeRequest listed)
    {
        (_record, Listed) = (record, listed);
        Changes =
            Array.ConvertAll(record.Events, one => new KvChange(one, ValueForm.Text) { Record = record });
        Keys = [.. Changes.Select(static change => change.Key).Distinct()];
    }

    /// <summary>The last revision in which the command has changed the listed keys.</summary>
    public long Revision => _record.Revision;

    /// <summary>The command's first revision. A pipeline may take several revisions.</summary>
    public long FirstRevision => _record.FirstRevision;

    /// <summary>When the change was made; null if that is unknown.</summary>
    public DateTime? Time => _record.Moment?.LocalDateTime;

    /// <summary>The Kv user who made the change; empty without authentication.</summary>
    public string User => _record.User;

    /// <summary>The domain account or the subject of the identity token with which the user had logged in;
    /// otherwise empty.</summary>
    public string Principal => _record.Principal;

    /// <summary>Why the change was made; empty without a comment.</summary>
    public string Comment => _record.Comment;

    /// <summary>The keys that were written or deleted.</summary>
    public string[] Keys { get; }

    /// <summary>The change of each key, with its previous value.</summary>
    public KvChange[] Changes { get; }

    /// <summary>The local time, for tables.</summary>
    public string Timestamp => TimestampOf(Time);

    /// <summary>The user and the principal, for tables.</summary>
    public string Author => AuthorOf(_record);

    /// <summary>The comment on one line without control characters, for tables.</summary>
    public string CommentText => Printable.Line(Comment);

    /// <summary>The first keys, for tables.</summary>
    public string Summary => Printable.Line(string.Join(", ", Keys.Take(KeysShown)))
        + (Keys.Length > KeysShown ? $" and {Keys.Length - KeysShown} more" : string.Empty);

    /// <summary>The key or range whose changes were listed.</summary>
    internal RangeRequest Listed { get; }

    /// <summary>The number of changes that Get-KvChange has listed; 0 until it has reached the oldest
    /// one.</summary>
    internal StrongBox<int>? ListedCount { get; init; }

    private protected override IEnumerable<KvClusterItem?> Parts => Changes;

    /// <summary>For example "Revision 12".</summary>
    public override string ToString() => $"Revision {Revision}";

    internal static string TimestampOf(DateTime? time) =>
        time?.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture) ?? string.Empty;

    internal static string AuthorOf(ChangeRecord record) =>
        Printable.Line(record.Principal.Length > 0 ? $"{record.User} ({record.Principal})" : record.User);
}
