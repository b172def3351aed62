using Kv.Common.Options;
using static Kv.Node.Options.FlagGroup;

namespace Kv.Node.Options;

/// <summary>Defines every setting of the node in one row each, with etcd's names and defaults. The command line,
/// environment variables, configuration file, help text and startup log are all based on these rows. A new setting
/// therefore needs only one row here and one property in <see cref="NodeOptions"/>.</summary>
internal static partial class FlagTable
{
    public const string ConfigFile = "config-file";

    public const string CloudConfig = "cloud-config";

    public const string Help = "help";

    public const string Version = "version";

    /// <summary>Without this constant, the name would refer to the namespace.</summary>
    private const FlagGroup Storage = FlagGroup.Storage;

    private static readonly TimeSpan TimerMax = TimeSpan.FromDays(24);

    /// <summary>The request with which a member publishes its name and URLs must fit.</summary>
    private const int RequestBytesMin = 512;

    /// <summary>Leaves space for the message around the request.</summary>
    private const int RequestBytesMax = int.MaxValue - (1 << 20);

    private static readonly string[] LegacyNames =
    [
        "cluster-active-size", "cluster-remove-delay", "cluster-sync-interval", "config", "force",
        "max-result-buffer", "max-retry-attempts", "peer-heartbeat-interval", "peer-election-timeout",
        "retry-interval", "snapshot", "v", "vv",
    ];

    /// <summary>All rows in the order of the help text.</summary>
    public static IReadOnlyList<OptionFlag> Rows { get; } =
    [
        .. MemberRows(),
        .. ClusteringRows(),
        .. DiscoveryRows(),
        .. StorageRows(),
        .. BackupRows(),
        .. SecurityRows(),
        .. LoggingRows(),
        .. AuditRows(),
        .. LimitRows(),
        .. TracingRows(),
        .. TuningRows(),
        Control(ConfigFile, "PATH", "YAML file with all settings. Flags and variables must match it."),
        Control(CloudConfig, "PATH", "#cloud-config user-data file with all settings in its etcd map."),
        Control(Version, "", "Print the version and exit."),
        Control(Help, "", "Print this help and exit."),
        .. NoEffectRows(),
        .. LegacyRows(),
    ];

    private static readonly Dictionary<string, OptionFlag> ByName =
        Rows.ToDictionary(row => row.Name, StringComparer.Ordinal);

    public static OptionFlag? Find(string name) => ByName.GetValueOrDefault(name);

    private static IEnumerable<OptionFlag> MemberRows() =>
    [
        Text("name", Member, "NAME", "Name of this member, unique in the cluster.",
            (o, v) => o with { Name = FlagValue.NonEmpty(v) }, o => o.Name) with { NeedsValue = true },
        Text("data-dir", Member, "PATH", "Data directory of this member.",
            (o, v) => o with { DataDir = v }, o => o.DataDir) with { DependentDefault = "<name>.kv" },
        Text("wal-dir", Member, "PATH", "Directory of the write-ahead log, if not in the data directory.",
            (o, v) => o with { WalDir = v }, o => o.WalDir),
        Urls("listen-client-urls", Member, "URLs to listen on for clients. For sockets, use unix:///PATH or, with TLS, unixs:///PATH.",
            (o, v) => o with { ListenClientUrls = v }, o => o.ListenClientUrls),
        Text("listen-client-http-urls", Member, "URL,...", "URLs for all requests except gRPC. listen-client-urls then serves only gRPC.",
            (o, v) => o with { ListenClientHttpUrls = v.Length > 0 ? UrlList.Parse(v) : [] },
            o => UrlList.Show(o.ListenClientHttpUrls)),
        Urls("listen-peer-urls", Member, "URLs to listen on for other members.",
            (o, v) => o with { ListenPeerUrls = v }, o => o.ListenPeerUrls),
        Milliseconds("heartbeat-interval", Member, "Interval of the leader's heartbeats.",
            (o, v) => o with { HeartbeatInterval = v }, o => o.HeartbeatInterval),
        Milliseconds("election-timeout", Member, "Time without a leader before an election; at least 5 heartbeat intervals.",
            (o, v) => o with { ElectionTimeout = v }, o => o.ElectionTimeout),
        Number("leader-priority", Member, "A leader hands over to a stable voter with a higher priority.",
            0, 1_000_000, (o, v) => o with { LeaderPriority = (int)v }, o => o.LeaderPriority),
        Boolean("pre-vote", Member, "Run a pre-vote before an election, to avoid disrupting a working leader.",
            (o, v) => o with { PreVote = v }, o => o.PreVote),
        Boolean("enable-v2", Member, "Also serve the v2 API.",
            (o, v) => o with { EnableV2 = v }, o => o.EnableV2),
        Boolean("enable-grpc-gateway", Member, "Serve the API as JSON over HTTP.",
            (o, v) => o with { EnableGrpcGateway = v }, o => o.EnableGrpcGateway),
        Text("console", Member, "read|write|off", "Access to the web console at /console while there are no users; off: no console.",
            (o, v) => o with { Console = FlagValue.Choice(v, "read", NodeOptions.ConsoleWrites, NodeOptions.ConsoleOff) }, o => o.Console),
        Text("console-name", Member, "NAME", "Name of the cluster in the web console.",
            (o, v) => o with { ConsoleName = v }, o => o.ConsoleName),
        Text("console-color", Member, "red|orange|green|blue|purple", "Color of this name, to distinguish clusters.",
            (o, v) => o with { ConsoleColor = v.Length == 0 ? v : FlagValue.Choice(v, "red", "orange", "green", "blue", "purple") }, o => o.ConsoleColor),
        Text("cors", Member, "ORIGIN,...", "Allowed CORS origins; *: any; none: only the node's own pages.",
            (o, v) => o with { Cors = FlagValue.List(v) }, o => string.Join(',', o.Cors)),
        Text("host-whitelist", Member, "HOST,...",
            "Allowed host names without TLS; *: any. The default limits browsers to the node's own.",
            (o, v) => o with { HostWhitelist = FlagValue.List(v) }, o => string.Join(',', o.HostWhitelist)),
        Duration("watch-progress-notify-interval", Member, "Interval of progress notifications for idle watches.",
            (o, v) => o with { WatchProgressNotifyInterval = v }, o => o.WatchProgressNotifyInterval),
        Duration("experimental-watch-progress-notify-interval", Member, "Alias of the flag without experimental-, as in etcd before 3.6.",
            (o, v) => o with { WatchProgressNotifyInterval = v }, o => o.WatchProgressNotifyInterval),
        Number("max-txn-ops", Member, "Maximum operations per transaction.", 1, int.MaxValue,
            (o, v) => o with { MaxTxnOps = (int)v }, o => o.MaxTxnOps),
        Size("max-request-bytes", Member, "Maximum size of a client request.", 1, int.MaxValue,
            (o, v) => o with { MaxRequestBytes = (int)Math.Clamp(v, RequestBytesMin, RequestBytesMax) }, o => o.MaxRequestBytes),
    ];

    private static IEnumerable<OptionFlag> ClusteringRows() =>
    [
        Text("join", Clustering, "HOST[:PORT],...", "Hosts of the cluster, which a node without data joins by itself. kvnode init creates it.",
            (o, v) => o with { Join = v.Length > 0 ? HostList.Parse(v) : [] }, o => string.Join(',', o.Join.Select(HostList.Show))),
        Text("host", Clustering, "HOST[:PORT]", "With --join: this machine and its peer port. Sets the defaults of the name and the URLs.",
            (o, v) => o with { Host = v }, o => o.Host) with { DependentDefault = "<machine name>" },
        Urls("advertise-client-urls", Clustering, "URLs that clients use to reach this member.",
            (o, v) => o with { AdvertiseClientUrls = v }, o => o.AdvertiseClientUrls),
        Urls("initial-advertise-peer-urls", Clustering, "URLs that other members use to reach this member.",
            (o, v) => o with { InitialAdvertisePeerUrls = v }, o => o.InitialAdvertisePeerUrls) with { NeedsValue = true },
        Text("initial-cluster", Clustering, "NAME=URL,...", "Initial members of the cluster.",
            (o, v) => o with { InitialCluster = UrlList.ParseCluster(v) }, o => UrlList.ShowCluster(o.InitialCluster))
            with { DependentDefault = "<name>=<initial-advertise-peer-urls>", NeedsValue = true },
        Text("initial-cluster-state", Clustering, "new|existing", "Whether to create a cluster or join an existing one.",
            (o, v) => o with { JoinsExistingCluster = FlagValue.Choice(v, "new", "existing") == "existing" },
            o => o.JoinsExistingCluster ? "existing" : "new"),
        Text("initial-cluster-token", Clustering, "TEXT", "Distinguishes clusters created with the same URLs.",
            (o, v) => o with { InitialClusterToken = v }, o => o.InitialClusterToken),
        Text("replaces-clusters", Clustering, "ID,...",
            "Ids that this cluster had before restores, oldest first. Profiles with these ids keep working.",
            (o, v) => o with { ReplacesClusters = FlagValue.ClusterIds(v) },
            o => string.Join(',', o.ReplacesClusters.Select(id => $"{id:x}"))),
        Boolean("strict-reconfig-check", Clustering, "Refuse membership changes that could cost the quorum.",
            (o, v) => o with { StrictReconfigCheck = v }, o => o.StrictReconfigCheck),
        Number("max-learners", Clustering, "Maximum number of learners.", 0, int.MaxValue,
            (o, v) => o with { MaxLearners = (int)v }, o => o.MaxLearners),
        Text("accept-etcd-release", Clustering, "X.Y",
            "Join a cluster of this etcd release as a learner, although kvnode has not been tested with it.",
            (o, v) => o with { AcceptEtcdRelease = FlagValue.MinorRelease(v) }, o => o.AcceptEtcdRelease),
        Boolean("force-new-cluster", Clustering,
            "Disaster recovery: remove all other members and continue with the data of this member.",
            (o, v) => o with { ForceNewCluster = v }, o => o.ForceNewCluster),
    ];

    private static IEnumerable<OptionFlag> StorageRows() =>
    [
        Number("snapshot-count", Storage, "Number of applied entries after which a snapshot is taken.", 0, long.MaxValue,
            (o, v) => o with { SnapshotCount = (ulong)v }, o => (long)o.SnapshotCount),
        Size("quota-backend-bytes", Storage,
            "Maximum store size, such as 8G; 0: up to 8 GiB, depending on the disk; negative: no limit.",
            long.MinValue, long.MaxValue,
            (o, v) => o with { QuotaBackendBytes = v }, o => o.QuotaBackendBytes),
        Boolean("quota-auto-clear", Storage,
            "Clear the NOSPACE alarm automatically once there is room again.",
            (o, v) => o with { QuotaAutoClear = v }, o => o.QuotaAutoClear),
        Size("recorder-bytes", Storage, "Size of the recording for kvnode replay in the data directory; 0: no recording.", 0, long.MaxValue,
            (o, v) => o with { RecorderBytes = v }, o => o.RecorderBytes),
        Text("auto-compaction-mode", Storage, "periodic|revision", "Whether auto-compaction-retention is a period or a number of revisions.",
            (o, v) => o with
            {
                AutoCompaction = o.AutoCompaction with
                {
                    Mode = FlagValue.Choice(v, AutoCompactionOptions.Periodic, AutoCompactionOptions.Revision),
                },
            },
            o => o.AutoCompaction.Mode),
        Text("auto-compaction-retention", Storage, "TIME|COUNT|auto",
            "History to keep: a duration, hours or revisions; 0: all; auto: 1 to 30 days, by its size.",
            (o, v) => o with { AutoCompaction = o.AutoCompaction with { Retention = v } },
            o => o.AutoCompaction.Retention),
    ];

    private static IEnumerable<OptionFlag> LoggingRows() =>
    [
        Text("listen-metrics-urls", Logging, "URL,...", "Additional URLs that serve only /metrics and health checks.",
            (o, v) => o with { ListenMetricsUrls = v.Length > 0 ? UrlList.Parse(v) : [] },
            o => UrlList.Show(o.ListenMetricsUrls)),
        Text("metrics", Logging, "basic|extensive", "extensive also includes the duration of calls.",
            (o, v) => o with { Metrics = v }, o => o.Metrics),
        Boolean("enable-pprof", Logging, "No effect. Use dotnet-trace with the portable build for profiling.",
            (o, v) => o with { EnablePprof = v }, o => o.EnablePprof),
        Text("log-level", Logging, "LEVEL", "debug, info, warn, error, panic or fatal.",
            (o, v) => o with
            {
                // etcd's logging library has an additional level below panic.
                LogLevel = FlagValue.Choice(v is "dpanic" or "DPANIC" ? "panic" : v, "debug", "info", "warn", "error", "panic", "fatal"),
            },
            o => o.LogLevel),
        Text("log-format", Logging, "console|json", "Human-readable lines, or one JSON object per line.",
            (o, v) => o with { LogFormat = FlagValue.Choice(v, "console", "json") }, o => o.LogFormat),
    ];

    private static IEnumerable<OptionFlag> AuditRows() =>
    [
        Text("audit-log", Logging, "PATH",
            "File that records who changed what, without values; auto for audit.log in the data directory.",
            (o, v) => o with { Audit = o.Audit with { File = v } }, o => o.Audit.File),
        Boolean("audit-log-reads", Logging, "Also record who read what.",
            (o, v) => o with { Audit = o.Audit with { IncludesReads = v } }, o => o.Audit.IncludesReads),
        Number("audit-log-max-size", Logging, "Size in MiB at which the audit log is rotated.", 1, 1 << 20,
            (o, v) => o with { Audit = o.Audit with { MaxSize = (int)v } }, o => o.Audit.MaxSize),
        Number("audit-log-max-backups", Logging, "Number of rotated audit logs to keep.", 1, 100_000,
            (o, v) => o with { Audit = o.Audit with { MaxBackups = (int)v } }, o => o.Audit.MaxBackups),
    ];

    private static IEnumerable<OptionFlag> LegacyRows() =>
        LegacyNames.Select(name => new OptionFlag(name, Other, FlagKind.Legacy, "", "Ignored.", (o, _) => o, _ => ""));

    private static OptionFlag Control(string name, string placeholder, string help) =>
        new(name, Other, FlagKind.Control, placeholder, help, (o, _) => o, _ => "");

    private static OptionFlag Text(
        string name, FlagGroup group, string placeholder, string help,
        Func<NodeOptions, string, NodeOptions> apply, Func<NodeOptions, string> read) =>
        new(name, group, FlagKind.Value, placeholder, help, apply, read);

    private static OptionFlag Boolean(
        string name, FlagGroup group, string help,
        Func<NodeOptions, bool, NodeOptions> apply, Func<NodeOptions, bool> read) =>
        new(name, group, FlagKind.Boolean, "", help, (o, v) => apply(o, FlagValue.Boolean(v)), o => read(o));

    private static OptionFlag Number(
        string name, FlagGroup group, string help, long min, long max,
        Func<NodeOptions, long, NodeOptions> apply, Func<NodeOptions, long> read) =>
        new(name, group, FlagKind.Value, "N", help, (o, v) => apply(o, FlagValue.Integer(v, min, max)), o => read(o));

    private static OptionFlag Size(
        string name, FlagGroup group, string help, long min, long max,
        Func<NodeOptions, long, NodeOptions> apply, Func<NodeOptions, long> read) =>
        new(name, group, FlagKind.Value, "BYTES", help, (o, v) => apply(o, FlagValue.Bytes(v, min, max)), o => read(o));

    private static OptionFlag Milliseconds(
        string name, FlagGroup group, string help,
        Func<NodeOptions, TimeSpan, NodeOptions> apply, Func<NodeOptions, TimeSpan> read) =>
        new(name, group, FlagKind.Value, "MS", help,
            (o, v) => apply(o, FlagValue.Milliseconds(v)), o => (long)read(o).TotalMilliseconds);

    private static OptionFlag Duration(
        string name, FlagGroup group, string help,
        Func<NodeOptions, TimeSpan, NodeOptions> apply, Func<NodeOptions, TimeSpan> read) =>
        new(name, group, FlagKind.Duration, "TIME", help,
            (o, v) => apply(o, TimerRange(GoDuration.Parse(v))), o => GoDuration.Show(read(o)));

    /// <summary>Limits a duration to what timers support: milliseconds in 32 bits.</summary>
    private static TimeSpan TimerRange(TimeSpan duration) => duration < TimerMax ? duration : TimerMax;

    private static TimeSpan AtLeast(TimeSpan least, TimeSpan duration) => duration > least ? duration : least;

    private static OptionFlag Urls(
        string name, FlagGroup group, string help,
        Func<NodeOptions, IReadOnlyList<Uri>, NodeOptions> apply, Func<NodeOptions, IReadOnlyList<Uri>> read) =>
        new(name, group, FlagKind.Value, "URL,...", help, (o, v) => apply(o, UrlList.Parse(v)), o => UrlList.Show(read(o)));
}
