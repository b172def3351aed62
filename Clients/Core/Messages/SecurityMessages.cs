// The messages of Kv's own service for security reviews. security.proto describes their fields.

using Kv.Client.Core.Text;

namespace Kv.Client.Core.Messages;

internal sealed record ListAccessRequest : ApiRequest<ListAccessResponse>
{
    public override Route Route => Route.Repeatable("ListAccess", "/v3/security/access");

    public byte[] Key { get; set; } = [];

    public byte[]? RangeEnd { get; set; }

    public override IEnumerable<string> Subjects() => [KeyBytes.Describe(Key, RangeEnd)];
}

internal sealed record ListOwnAccessRequest : ApiRequest<ListAccessResponse>
{
    public override Route Route => Route.Repeatable("ListOwnAccess", "/v3/security/access/own");

    public override IEnumerable<string> Subjects() => [];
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

    public bool ExcludesSecrets { get; set; }
}

internal sealed record ChangeOwnPasswordRequest : ApiRequest<Response>, IConfidential
{
    public override Route Route => Route.Once("ChangeOwnPassword", "/v3/security/password");

    public string Name { get; set; } = "";

    public string OldPassword { get; set; } = "";

    public string Password { get; set; } = "";

    public override IEnumerable<string> Subjects() => [];
}

internal sealed record SearchAuditRequest : ApiRequest<SearchAuditResponse>
{
    public override Route Route => Route.Repeatable("SearchAudit", "/v3/security/audit");

    public byte[]? Key { get; set; }

    public byte[]? RangeEnd { get; set; }

    public string? User { get; set; }

    public long Since { get; set; }

    public long Until { get; set; }

    public bool Refused { get; set; }

    public byte[]? Cursor { get; set; }

    public override IEnumerable<string> Subjects() => [];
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

internal sealed record ListSettingsRequest : ApiRequest<ListSettingsResponse>
{
    public override Route Route => Route.Repeatable("ListSettings", "/v3/security/settings");

    public override IEnumerable<string> Subjects() => [];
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
