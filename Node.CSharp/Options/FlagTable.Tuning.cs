using static Kv.Node.Options.FlagGroup;

namespace Kv.Node.Options;

internal static partial class FlagTable
{
    private static IEnumerable<OptionFlag> TuningRows() =>
    [
        Size("response-memory-bytes", Advanced, "Memory for responses that are being sent; 0: 40 % of what the keys leave.", 0, 1L << 40,
            (o, v) => o with { ResponseMemoryBytes = v }, o => o.ResponseMemoryBytes),
        Size("wal-segment-bytes", Advanced, "Size of a file of the write-ahead log.", 2 << 20, 1 << 30,
            (o, v) => o with { Tuning = o.Tuning with { SegmentBytes = v } }, o => o.Tuning.SegmentBytes),
        Size("wal-replay-bytes", Advanced, "Maximum size of the committed log that a start loads at once.", 256 << 10, 1 << 30,
            (o, v) => o with { Tuning = o.Tuning with { ReplayBytes = v } }, o => o.Tuning.ReplayBytes),
        Size("wal-catchup-store-bytes", Advanced, "Minimum store size at which slow members catch up from the log on disk.", 0, long.MaxValue,
            (o, v) => o with { Tuning = o.Tuning with { CatchUpStoreBytes = v } }, o => o.Tuning.CatchUpStoreBytes),
        Size("wal-catchup-window-bytes", Advanced, "Amount of the log on disk that a slow member receives at a time.", 256 << 10, 64 << 20,
            (o, v) => o with { Tuning = o.Tuning with { CatchUpWindowBytes = v } }, o => o.Tuning.CatchUpWindowBytes),
        Size("value-file-bytes", Advanced, "Maximum size of a file with large values.", 512 << 10, 1 << 30,
            (o, v) => o with { Tuning = o.Tuning with { ValueFileBytes = v } }, o => o.Tuning.ValueFileBytes),
        Size("value-memory-bytes", Advanced, "Maximum total size of the newest large values, which stay in memory.", 0, 1 << 30,
            (o, v) => o with { Tuning = o.Tuning with { ValueMemoryBytes = v } }, o => o.Tuning.ValueMemoryBytes),
        // Must stay below the backlog at which large values are rejected, or they would never move.
        Size("value-batch-bytes", Advanced, "Total size of new large values that triggers a move to files.", 16 << 10, 64 << 20,
            (o, v) => o with { Tuning = o.Tuning with { ValueBatchBytes = v } }, o => o.Tuning.ValueBatchBytes),
        Size("value-waste-bytes", Advanced, "Minimum unused space in value files that triggers cleaning.", 1 << 20, long.MaxValue,
            (o, v) => o with { Tuning = o.Tuning with { ValueWasteBytes = v } }, o => o.Tuning.ValueWasteBytes),
        Duration("value-release-interval", Advanced, "Minimum interval of the snapshots that only free disk space.",
            (o, v) => v >= TimeSpan.FromSeconds(1)
                ? o with { Tuning = o.Tuning with { ValueReleaseInterval = v } }
                : throw new FormatException("expected a duration of at least 1s"),
            o => o.Tuning.ValueReleaseInterval),
        Duration("join-settle-time", Advanced, "Time that a joining member must stay connected before the leader promotes it.",
            (o, v) => o with { JoinSettleTime = SecondsBetween(v, 1, 600) }, o => o.JoinSettleTime),
        Duration("backup-upload-interval", Advanced, "Interval at which the log is added to the backup.",
            (o, v) => o with { BackupUploadInterval = SecondsBetween(v, 1, 5) }, o => o.BackupUploadInterval),
        Duration("backup-takeover-timeout", Advanced, "Time without progress after which another member continues the backup.",
            (o, v) => o with { BackupTakeoverTimeout = SecondsBetween(v, 8, 60) }, o => o.BackupTakeoverTimeout),
    ];

    private static TimeSpan SecondsBetween(TimeSpan time, int minimum, int maximum) => time.TotalSeconds >= minimum && time.TotalSeconds <= maximum
        ? time
        : throw new FormatException($"expected a duration from {minimum}s to {maximum}s");
}
