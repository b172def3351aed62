using Kv.Common.Options;

namespace Kv.Node.Options;

internal static partial class FlagTable
{
    public const string BackupKeyFile = "backup-key-file";

    private static IEnumerable<OptionFlag> BackupRows() =>
    [
        Text("backup-to", Storage, "DIR|s3://BUCKET/PREFIX", "Back up the cluster continuously to this directory or object store.",
            (o, v) => o with { Backup = o.Backup with { To = v } }, o => o.Backup.ShownTo),
        Text(BackupList.Setting, Storage, "LIST",
            "Earlier destinations of the cluster's backup, oldest first. Double a comma within a path.",
            (o, v) => o with { Backup = o.Backup with { Earlier = BackupList.Parse(v) } },
            o => BackupList.Format(o.Backup.Earlier.Select(UrlCredentials.Hide))),
        Text(BackupKeyFile, Storage, "PATH", "Encrypt the backup with the first key in this file.",
            (o, v) => o with { Backup = o.Backup with { KeyFile = v } }, o => o.Backup.KeyFile),
        Period("backup-snapshot-interval", "Minimum time between two snapshots in the backup.",
            (o, v) => o with { Backup = o.Backup with { SnapshotInterval = v } }, o => o.Backup.SnapshotInterval),
        Period("backup-keep-log", "How long every second can be restored.",
            (o, v) => o with { Backup = o.Backup with { KeepLog = v } }, o => o.Backup.KeepLog),
        Period("backup-keep-snapshots", "How long all snapshots in the backup are kept.",
            (o, v) => o with { Backup = o.Backup with { KeepSnapshots = v } }, o => o.Backup.KeepSnapshots),
        Period("backup-keep-daily", "How long one snapshot per day is kept.",
            (o, v) => o with { Backup = o.Backup with { KeepDaily = v } }, o => o.Backup.KeepDaily),
        Period("backup-check-interval", "Time between two checks of the backup, which download all of it.",
            (o, v) => o with { Backup = o.Backup with { CheckInterval = v } }, o => o.Backup.CheckInterval),
        Size("backup-backlog-bytes", Storage, "Maximum size of the local log that waits for an unreachable backup.", 0, long.MaxValue,
            (o, v) => o with { Backup = o.Backup with { BacklogBytes = v } }, o => o.Backup.BacklogBytes),
    ];

    /// <summary>A duration that no timer uses, so it may be longer than a month.</summary>
    private static OptionFlag Period(
        string name, string help, Func<NodeOptions, TimeSpan, NodeOptions> apply, Func<NodeOptions, TimeSpan> read) =>
        new(name, Storage, FlagKind.Duration, "TIME", help,
            (o, v) => apply(o, GoDuration.Parse(v) is var period && period >= TimeSpan.Zero
                ? period
                : throw new FormatException("expected a duration of zero or more")),
            o => GoDuration.Show(read(o)));
}
