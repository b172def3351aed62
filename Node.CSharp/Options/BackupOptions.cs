namespace Kv.Node.Options;

/// <summary>Settings of continuous backups.</summary>
internal sealed record BackupOptions
{
    /// <summary>Keeps checks from running without a pause if all periods are zero.</summary>
    private static readonly TimeSpan RetentionMin = TimeSpan.FromSeconds(20);

    /// <summary>A directory or <c>s3://bucket/prefix</c>; empty for no backup.</summary>
    public string To { get; init; } = "";

    /// <summary>The destination for logs. Credentials are not allowed in it, but someone may try.</summary>
    public string ShownTo => UrlCredentials.Hide(To);

    /// <summary>The destinations before restores, repairs and moves, oldest first. They are only
    /// read.</summary>
    public IReadOnlyList<string> Earlier { get; init; } = [];

    /// <summary>The file with the encryption keys; empty for no encryption.</summary>
    public string KeyFile { get; init; } = "";

    /// <summary>Minimum time between two snapshots.</summary>
    public TimeSpan SnapshotInterval { get; init; } = TimeSpan.FromHours(1);

    /// <summary>How long every second can be restored.</summary>
    public TimeSpan KeepLog { get; init; } = TimeSpan.FromDays(1);

    /// <summary>How long all snapshots are kept.</summary>
    public TimeSpan KeepSnapshots { get; init; } = TimeSpan.FromDays(7);

    /// <summary>How long one snapshot per day is kept.</summary>
    public TimeSpan KeepDaily { get; init; } = TimeSpan.FromDays(30);

    /// <summary>The longest period that the backup covers. No object that it needs gets older.</summary>
    public TimeSpan Retention => new[] { KeepLog, KeepSnapshots, KeepDaily, SnapshotInterval, RetentionMin }.Max();

    /// <summary>Time between two checks of all objects.</summary>
    public TimeSpan CheckInterval { get; init; } = TimeSpan.FromDays(1);

    /// <summary>Size of the parts of snapshots before compression.</summary>
    public int PartBytes { get; init; } = 4_000_000;

    /// <summary>Maximum size of the local log that is kept while the destination is unreachable.</summary>
    public long BacklogBytes { get; init; } = 4L << 30;
}
