// The messages of Kv's own service for security reviews. security.proto describes their fields.

namespace Kv.Client.Core.Messages;

internal sealed class ListAccessRequest : IRequest<ListAccessResponse>
{
    public string Operation => "ListAccess";

    public byte[] Key { get; set; } = [];

    public byte[]? RangeEnd { get; set; }
}

internal sealed class ListOwnAccessRequest : IRequest<ListAccessResponse>
{
    public string Operation => "ListOwnAccess";
}

internal sealed class ListAccessResponse : Response
{
    public AccessEntry[] Entries { get; set; } = [];

    public bool IsOpen { get; set; }

    public string Caller { get; set; } = "";
}

internal sealed class AccessEntry
{
    public string User { get; set; } = "";

    public string Role { get; set; } = "";

    public bool Reads { get; set; }

    public bool Writes { get; set; }

    public byte[] Key { get; set; } = [];

    public byte[] RangeEnd { get; set; } = [];

    public bool IsPartial { get; set; }
}

internal sealed class ChangeOwnPasswordRequest : IRequest<Response>, IConfidential
{
    public string Operation => "ChangeOwnPassword";

    public string Name { get; set; } = "";

    public string OldPassword { get; set; } = "";

    public string Password { get; set; } = "";
}

internal sealed record SearchAuditRequest : IRequest<SearchAuditResponse>
{
    public string Operation => "SearchAudit";

    public byte[]? Key { get; set; }

    public byte[]? RangeEnd { get; set; }

    public string? User { get; set; }

    public long Since { get; set; }

    public long Until { get; set; }

    public bool Refused { get; set; }

    public byte[]? Cursor { get; set; }
}

internal sealed class SearchAuditResponse : Response
{
    public AuditEntry[] Entries { get; set; } = [];

    public string[] Gaps { get; set; } = [];

    public byte[] Cursor { get; set; } = [];

    public bool LogsReads { get; set; }
}

internal sealed class AuditEntry
{
    public long Time { get; set; }

    public string User { get; set; } = "";

    public string Principal { get; set; } = "";

    public string Client { get; set; } = "";

    public AuditOperation[] Operations { get; set; } = [];

    public string Target { get; set; } = "";

    public long Revision { get; set; }

    public string Result { get; set; } = "";

    public string Comment { get; set; } = "";

    public string Line { get; set; } = "";
}

internal sealed class AuditOperation
{
    public string Action { get; set; } = "";

    public byte[] Key { get; set; } = [];

    public byte[] RangeEnd { get; set; } = [];

    public long ReadRevision { get; set; }
}

internal sealed class ListSettingsRequest : IRequest<ListSettingsResponse>
{
    public string Operation => "ListSettings";
}

internal sealed class ListSettingsResponse : Response
{
    public MemberSetting[] Settings { get; set; } = [];
}

internal sealed class MemberSetting
{
    public string Name { get; set; } = "";

    public string Value { get; set; } = "";

    public string Default { get; set; } = "";

    public bool IsIndividual { get; set; }
}
