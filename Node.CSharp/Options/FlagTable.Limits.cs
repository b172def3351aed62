// Limits, intervals and outputs that are rarely changed.
using static Kv.Node.Options.FlagGroup;

namespace Kv.Node.Options;

internal static partial class FlagTable
{
    /// <summary>Minimum interval of keep-alive pings, as in gRPC's own server.</summary>
    private static readonly TimeSpan PingMin = TimeSpan.FromSeconds(1);

    /// <summary>etcd also raises shorter timeouts: heartbeats are sent every second, and a busy member may miss some.</summary>
    private static TimeSpan RaftTimeout(TimeSpan given) =>
        AtLeast(TimeSpan.FromSeconds(5), given < TimeSpan.FromDays(1) ? given : TimeSpan.FromDays(1));

    private static IEnumerable<OptionFlag> LimitRows() =>
    [
        Number("max-concurrent-streams", Member, "Maximum concurrent calls and streams per client connection; capped at 1,048,576.", 1, uint.MaxValue,
            (o, v) => o with { MaxConcurrentStreams = v }, o => o.MaxConcurrentStreams),
        Duration("grpc-keepalive-interval", Member, "Idle time after which the server pings a client; 0: never.",
            (o, v) => o with { GrpcKeepAliveInterval = v > TimeSpan.Zero ? AtLeast(PingMin, v) : v }, o => o.GrpcKeepAliveInterval),
        Duration("grpc-keepalive-timeout", Member, "Timeout for a client's response to a ping.",
            (o, v) => o with { GrpcKeepAliveTimeout = v > TimeSpan.Zero ? AtLeast(PingMin, v) : v }, o => o.GrpcKeepAliveTimeout),
        Duration("grpc-keepalive-min-time", Member, "Minimum interval between pings from a client; 0: no limit.",
            (o, v) => o with { GrpcKeepAliveMinTime = v }, o => o.GrpcKeepAliveMinTime),
        Duration("raft-read-timeout", Member, "Timeout for a silent stream from another member; at least 5s and the election timeout.",
            (o, v) => o with { RaftReadTimeout = RaftTimeout(v) }, o => o.RaftReadTimeout),
        Duration("raft-write-timeout", Member, "Timeout for a blocked stream to another member; at least 5s and the election timeout.",
            (o, v) => o with { RaftWriteTimeout = RaftTimeout(v) }, o => o.RaftWriteTimeout),
        Boolean("socket-reuse-port", Member, "Allow several processes to listen on the same port.",
            (o, v) => o with { SocketReusePort = v }, o => o.SocketReusePort),
        Boolean("socket-reuse-address", Member, "Allow listening on a port that has old connections in TIME_WAIT.",
            (o, v) => o with { SocketReuseAddress = v }, o => o.SocketReuseAddress),
        Number("snapshot-catchup-entries", Storage, "Log entries kept in memory after a snapshot for slow members.", 1, int.MaxValue,
            (o, v) => o with { SnapshotCatchUpEntries = (int)v }, o => o.SnapshotCatchUpEntries),
        Number("experimental-snapshot-catchup-entries", Storage, "Alias of the flag without experimental-, as in etcd before 3.6.", 1, int.MaxValue,
            (o, v) => o with { SnapshotCatchUpEntries = (int)v }, o => o.SnapshotCatchUpEntries),
        Number("experimental-snapshot-catch-up-entries", Storage, "Alias of --snapshot-catchup-entries, as in etcd 3.6.", 1, int.MaxValue,
            (o, v) => o with { SnapshotCatchUpEntries = (int)v }, o => o.SnapshotCatchUpEntries),
        Number("compaction-batch-limit", Storage, "Maximum rows that a compaction removes per batch.", 1, int.MaxValue,
            (o, v) => o with { CompactionBatchLimit = (int)v }, o => o.CompactionBatchLimit),
        Number("experimental-compaction-batch-limit", Storage, "Alias of the flag without experimental-, as in etcd before 3.6.", 1, int.MaxValue,
            (o, v) => o with { CompactionBatchLimit = (int)v }, o => o.CompactionBatchLimit),
        Duration("compaction-sleep-interval", Storage, "Pause between the batches of a compaction.",
            (o, v) => o with { CompactionSleepInterval = v }, o => o.CompactionSleepInterval),
        Duration("experimental-compaction-sleep-interval", Storage, "Alias of the flag without experimental-, as in etcd before 3.6.",
            (o, v) => o with { CompactionSleepInterval = v }, o => o.CompactionSleepInterval),
        Boolean("unsafe-no-fsync", Storage, "Do not sync writes to disk. A machine crash can lose acknowledged writes.",
            (o, v) => o with { UnsafeNoFsync = v }, o => o.UnsafeNoFsync),
        Duration("corrupt-check-time", Storage, "Interval for comparing all data of the members; 0: never.",
            (o, v) => o with { CorruptCheckTime = v }, o => o.CorruptCheckTime),
        Duration("experimental-corrupt-check-time", Storage, "Alias of the flag without experimental-, as in etcd before 3.6.",
            (o, v) => o with { CorruptCheckTime = v }, o => o.CorruptCheckTime),
        Duration("compact-hash-check-time", Storage, "Interval for checking whether the members can be compared at a new compaction.",
            (o, v) => o with { CompactHashCheckTime = v }, o => o.CompactHashCheckTime),
        Duration("experimental-compact-hash-check-time", Storage, "Alias of the flag without experimental-, as in etcd before 3.6.",
            (o, v) => o with { CompactHashCheckTime = v }, o => o.CompactHashCheckTime),
        Boolean("experimental-compact-hash-check-enabled", Storage, "Alias of the feature gate CompactHashCheck, as in etcd before 3.6.",
            (o, v) => o with { CompactHashCheck = v }, o => o.CompactHashCheck),
        Boolean("experimental-initial-corrupt-check", Storage, "Alias of the feature gate InitialCorruptCheck, as in etcd before 3.6.",
            (o, v) => o with { InitialCorruptCheck = v }, o => o.InitialCorruptCheck ?? true),
        Duration("warning-unary-request-duration", Logging, "Log unary calls that take longer than this; 0: never.",
            (o, v) => o with { WarningRequestDuration = v }, o => o.WarningRequestDuration),
        Duration("experimental-warning-unary-request-duration", Logging, "Alias of the flag without experimental-, as in etcd before 3.6.",
            (o, v) => o with { WarningRequestDuration = v }, o => o.WarningRequestDuration),
        Duration("warning-apply-duration", Logging, "Applying a batch counts as slow if it takes longer than this.",
            (o, v) => o with { WarningApplyDuration = v }, o => o.WarningApplyDuration),
        Duration("experimental-warning-apply-duration", Logging, "Alias of the flag without experimental-, as in etcd before 3.6.",
            (o, v) => o with { WarningApplyDuration = v }, o => o.WarningApplyDuration),
        Text("log-outputs", Logging, "OUTPUT,...", "stderr (also called default), stdout, or paths of files to append to.",
            (o, v) => o with { LogOutputs = FlagValue.List(FlagValue.NonEmpty(v)) }, o => string.Join(',', o.LogOutputs)),
        Boolean("enable-log-rotation", Logging, "Rotate log files.",
            (o, v) => o with { EnableLogRotation = v }, o => o.EnableLogRotation),
        Text("log-rotation-config-json", Logging, "JSON", "Size in MiB at which log files are rotated, and how many to keep for how many days.",
            (o, v) => o with { LogRotation = LogRotation.Parse(v) }, o => o.LogRotation.ToString()),
        Text("logger", Logging, "zap", "The log is always structured. The old value capnslog has no effect.",
            (o, v) => o with { Logger = FlagValue.Choice(v, "zap", "capnslog") }, o => o.Logger),
        Text("feature-gates", Other, "NAME=BOOL,...", "Features to enable or disable.",
            (o, v) => FeatureGates.Apply(o, v), o => string.Join(',', o.FeatureGates)),
    ];
}
