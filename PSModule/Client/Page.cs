namespace Kv.PowerShell.Client;

/// <summary>A path that one member serves for GET.</summary>
internal sealed class Page
{
    public static readonly Page Backup = new("/kv/backup");
    public static readonly Page BackupDetails = new("/kv/backup?details");
    public static readonly Page BackupPeriods = new("/kv/backup/periods");
    public static readonly Page Inventory = new("/kv/inventory");
    public static readonly Page Joins = new("/kv/joins");
    public static readonly Page Metrics = new("/metrics");
    public static readonly Page Readiness = new("/readyz");
    public static readonly Page Version = new("/version");

    private Page(string path) => Path = path;

    public string Path { get; }

    public static Page NewDiscoveryToken(int size) => new(FormattableString.Invariant($"/new?size={size}"));

    public static Page RevisionAt(DateTimeOffset time) =>
        new(FormattableString.Invariant($"/kv/revision?at={time.ToUnixTimeMilliseconds()}"));
}
