using Kv.Client.Core.Messages;
using Proto = Kv.Common.Protos.Security;

namespace Kv.Client.Transport;

/// <summary>Like <see cref="Wire"/>, for the service for security reviews.</summary>
internal static class SecurityWire
{
    public static Proto.ListAccessRequest ToWire(this ListAccessRequest list) =>
        new() { Key = list.Key.ToWire(), RangeEnd = list.RangeEnd.ToWire() };

    public static Proto.ChangeOwnPasswordRequest ToWire(this ChangeOwnPasswordRequest change) =>
        new() { Name = change.Name, OldPassword = change.OldPassword, Password = change.Password };

    public static Proto.SearchAuditRequest ToWire(this SearchAuditRequest search) => new()
    {
        Key = search.Key.ToWire(),
        RangeEnd = search.RangeEnd.ToWire(),
        User = search.User ?? "",
        Since = search.Since,
        Until = search.Until,
        Refused = search.Refused,
        Cursor = search.Cursor.ToWire(),
    };

    public static ListAccessResponse ToCore(Proto.ListAccessResponse list) => new()
    {
        Header = list.Header.ToCore(),
        Entries = [.. list.Entries.Select(ToCore)],
        IsOpen = list.IsOpen,
        Caller = list.Caller,
    };

    public static SearchAuditResponse ToCore(Proto.SearchAuditResponse page) => new()
    {
        Header = page.Header.ToCore(),
        Entries = [.. page.Entries.Select(ToCore)],
        Gaps = [.. page.Gaps],
        Cursor = page.Cursor.ToCore(),
        LogsReads = page.LogsReads,
    };

    public static ListSettingsResponse ToCore(Proto.ListSettingsResponse list) =>
        new() { Header = list.Header.ToCore(), Settings = [.. list.Settings.Select(ToCore)] };

    private static AccessEntry ToCore(Proto.AccessEntry entry) => new()
    {
        User = entry.User,
        Role = entry.Role,
        Reads = entry.Reads,
        Writes = entry.Writes,
        Key = entry.Key.ToCore(),
        RangeEnd = entry.RangeEnd.ToCore(),
        IsPartial = entry.IsPartial,
        ExcludesSecrets = entry.ExcludesSecrets,
    };

    private static AuditEntry ToCore(Proto.AuditEntry entry) => new()
    {
        Time = entry.Time,
        User = entry.User,
        Principal = entry.Principal,
        Client = entry.Client,
        Operations = [.. entry.Operations.Select(ToCore)],
        Target = entry.Target,
        Revision = entry.Revision,
        Result = entry.Result,
        Comment = entry.Comment,
        Line = entry.Line,
    };

    private static AuditOperation ToCore(Proto.AuditOperation operation) => new()
    {
        Action = operation.Action,
        Key = operation.Key.ToCore(),
        RangeEnd = operation.RangeEnd.ToCore(),
        ReadRevision = operation.ReadRevision,
    };

    private static MemberSetting ToCore(Proto.Setting setting) => new()
    {
        Name = setting.Name,
        Value = setting.Value,
        Default = setting.Default,
        IsIndividual = setting.IsIndividual,
    };
}
