using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Model;

/// <summary>An operation of a call in the audit log.</summary>
public sealed class KvAuditEvent
{
    private readonly AuditRecord _record;
    private readonly AuditOperation _operation;

    internal KvAuditEvent(AuditRecord record, AuditOperation operation) =>
        (_record, _operation) = (record, operation);

    /// <summary>When the call ended, by the clock of its member.</summary>
    public DateTime Time => AuditTime.ToUtc(_record.Entry.Time).ToLocalTime();

    /// <summary>The Kv user; empty without a login.</summary>
    public string User => _record.Entry.User;

    /// <summary>The domain account or the subject of the identity token behind the user; otherwise
    /// empty.</summary>
    public string Principal => _record.Entry.Principal;

    /// <summary>What the call did or tried, such as Read, ReadSecret, Write or Delete. For other calls, the
    /// name of their method.</summary>
    public string Action => _operation.Action;

    /// <summary>The key, or a range such as shop/. For other calls, the user, role, member or
    /// lease.</summary>
    public string Target => _record.TargetOf(_operation);

    /// <summary>OK, or the reason for a failure, such as PermissionDenied.</summary>
    public string Result => _record.Entry.Result;

    /// <summary>The revision of the store after the call; 0 if the log does not have it.</summary>
    public long Revision => _record.Entry.Revision;

    /// <summary>The revision that a read or a watch has requested; 0 for the current one.</summary>
    public long ReadRevision => _operation.ReadRevision;

    /// <summary>The comment of a write.</summary>
    public string Comment => _record.Entry.Comment;

    /// <summary>The address and port of the caller.</summary>
    public string Client => _record.Entry.Client;

    /// <summary>The member that has served the call.</summary>
    public string Member => _record.Member;

    /// <summary>The whole line of the log, in JSON.</summary>
    public string Line => _record.Entry.Line;

    /// <summary>The user and the principal, for tables.</summary>
    public string Author => Printable.Line(_record.Author);

    /// <summary>The target on one line without control characters, for tables.</summary>
    public string TargetText => Printable.Line(_record.DescribeTarget(_operation));

    /// <summary>The author, the action, the target and the result.</summary>
    public override string ToString() => $"{Author} {Action} {TargetText}: {Result}";
}
