namespace Kv.PowerShell.Local;

/// <summary>The settings for the audit log of a new cluster on servers.</summary>
internal static class AuditSettings
{
    public const string Key = "audit-log";

    /// <summary>Selects a file in the data directory, which a node can write on every system.</summary>
    private const string InDataDirectory = "auto";

    /// <summary>The audit logs take at most 256 MiB, a quarter of the space that a machine must
    /// have.</summary>
    public static (string Name, string Value)[] For(string path = InDataDirectory) =>
        [(Key, path), ("audit-log-max-size", "32"), ("audit-log-max-backups", "7")];

    public static SettingsText WithAuditLog(this SettingsText settings, string path = InDataDirectory) =>
        For(path).Aggregate(settings, static (all, one) => all.With(one.Name, one.Value));
}
