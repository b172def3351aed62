using Kv.PowerShell.Local;

namespace Kv.PowerShell.Remote;

/// <summary>The settings that a new cluster has although kvnode's defaults, which are etcd's, lack
/// them.</summary>
internal static class SafeDefaults
{
    public const string AuditKey = AuditSettings.Key;

    public static SettingsText For(string cluster, MachineFacts machine) => SettingsText.OfCluster(cluster)
        .WithAuditLog(AuditPath(machine))
        .With("cors", "none");

    /// <summary>The service can write this folder. It is outside of the data directory, which a restore sets
    /// aside.</summary>
    public static string AuditPath(MachineFacts machine) =>
        machine.IsWindows
            ? machine.SettingsFolder.Replace('\\', '/') + "/audit.log"
            : "/var/lib/kvnode/audit.log";

    /// <summary>Returns a member's settings for another machine, which may have another system.</summary>
    public static SettingsText Copy(MachineFacts model, MachineFacts machine) =>
        model.Settings![AuditKey] == AuditPath(model)
            ? model.Settings.With(AuditKey, AuditPath(machine))
            : model.Settings;
}
