using System.Net;

namespace Kv.Node.Options;

/// <summary>The settings of a node, merged from flags, environment variables or a configuration file, and validated.
/// <see cref="FlagTable"/> sets them and <see cref="OptionsValidator"/> completes them; all other code only reads them.</summary>
/// <remarks>Ids and member lists are based on URLs as the operator wrote them (<see cref="Uri.OriginalString"/>),
/// never on the normalized form.</remarks>
internal sealed record NodeOptions
{
    public const string BasicMetrics = "basic";

    public string Name { get; init; } = "default";

    public string DataDir { get; init; } = "default.kv";

    /// <summary>Directory of the log; empty for the data directory.</summary>
    public string WalDir { get; init; } = "";

    public IReadOnlyList<Uri> ListenClientUrls { get; init; } = [new("http://localhost:2379")];

    /// <summary>URLs for all requests except gRPC; empty to use <see cref="ListenClientUrls"/>.</summary>
    public IReadOnlyList<Uri> ListenClientHttpUrls { get; init; } = [];

    public IReadOnlyList<Uri> AdvertiseClientUrls { get; init; } = [new("http://localhost:2379")];

    public IReadOnlyList<Uri> ListenPeerUrls { get; init; } = [new("http://localhost:2380")];

    public IReadOnlyList<Uri> InitialAdvertisePeerUrls { get; init; } = [new("http://localhost:2380")];

    public IReadOnlyList<InitialMember> InitialCluster { get; init; } = [];

    /// <summary>True if the operator specified the initial cluster, false if it was derived from other settings.</summary>
    public bool InitialClusterGiven { get; init; }

    /// <summary>True for <c>existing</c>, false for <c>new</c>.</summary>
    public bool JoinsExistingCluster { get; init; }

    /// <summary>The peer URLs of the hosts in --join.</summary>
    public IReadOnlyList<Uri> Join { get; init; } = [];

    /// <summary>Whether this node joins by itself if it has no data, and admits others as the leader.</summary>
    public bool Joins => Join.Count > 0;

    /// <summary>--host as given. <see cref="JoinSettings"/> derives the name and the URLs from it.</summary>
    public string Host { get; init; } = "";

    /// <summary>The host of a node with --join if no setting names it; otherwise null.</summary>
    public Uri? DerivedHost { get; init; }

    /// <summary>False if no setting names the node.</summary>
    public bool IsNameGiven { get; init; } = true;

    public DiscoveryOptions Discovery { get; init; } = new();

    /// <summary>Whether to serve as a discovery registry for other clusters.</summary>
    public bool DiscoveryService { get; init; } = true;

    /// <summary>Whether to create a single-member cluster from this member's data.</summary>
    public bool ForceNewCluster { get; init; }

    /// <summary>Whether to refuse membership changes that could cost the quorum.</summary>
    public bool StrictReconfigCheck { get; init; } = true;

    public int MaxLearners { get; init; } = 1;

    /// <summary>A minor etcd release, such as 3.8, whose clusters this node may join as a learner although it has not been
    /// tested with them; empty for none.</summary>
    public string AcceptEtcdRelease { get; init; } = "";

    public string InitialClusterToken { get; init; } = "etcd-cluster";

    /// <summary>The ids of the clusters that this one has replaced, oldest first.</summary>
    public IReadOnlyList<ulong> ReplacesClusters { get; init; } = [];

    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    public TimeSpan ElectionTimeout { get; init; } = TimeSpan.FromMilliseconds(1000);

    /// <summary>A leader hands over to a stable voter with a higher priority.</summary>
    public int LeaderPriority { get; init; }

    /// <summary>The election timeout in Raft's ticks, which are heartbeat intervals.</summary>
    public int ElectionTicks => (int)Math.Ceiling(ElectionTimeout / HeartbeatInterval);

    /// <summary>Number of applied entries after which a snapshot is due.</summary>
    public ulong SnapshotCount { get; init; } = 10_000;

    public bool PreVote { get; init; } = true;

    public bool EnableV2 { get; init; }

    /// <summary>Whether to serve the API as JSON over HTTP.</summary>
    public bool EnableGrpcGateway { get; init; } = true;

    public const string ConsoleWrites = "write";

    public const string ConsoleOff = "off";

    /// <summary>Access to the web console while there are no users: <c>read</c>, <c>write</c>, or <c>off</c> for no
    /// console.</summary>
    public string Console { get; init; } = "read";

    /// <summary>The cluster's name in the web console, which distinguishes the consoles of several clusters.</summary>
    public string ConsoleName { get; init; } = "";

    /// <summary>The color of that name; empty for none.</summary>
    public string ConsoleColor { get; init; } = "";

    /// <summary>Allowed CORS origins; <c>*</c> means any.</summary>
    public IReadOnlyList<string> Cors { get; init; } = ["none"];

    /// <summary>Allowed host names in HTTP requests without TLS; <c>*</c> means any. An empty list
    /// restricts only browsers, to localhost, IP addresses and the node's own hosts.</summary>
    public IReadOnlyList<string> HostWhitelist { get; init; } = [];

    /// <summary>Interval of progress notifications for idle watches; 0 or less for the default.</summary>
    public TimeSpan WatchProgressNotifyInterval { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>0 to derive the budget for responses from the available memory.</summary>
    public long ResponseMemoryBytes { get; init; }

    public TimeSpan JoinSettleTime { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>With the default and the time that uploads take, a backup is less than ten seconds behind.</summary>
    public TimeSpan BackupUploadInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>An uploader counts as failed if it has not stored anything, or had nothing to store, for this long.</summary>
    public TimeSpan BackupTakeoverTimeout { get; init; } = TimeSpan.FromSeconds(20);

    public int MaxTxnOps { get; init; } = 128;

    public int MaxRequestBytes { get; init; } = 1_572_864;

    /// <summary>Store size at which writes are refused; 0 for the default, negative for no quota.</summary>
    public long QuotaBackendBytes { get; init; }

    /// <summary>Whether to clear the NOSPACE alarm automatically when space is available again.</summary>
    public bool QuotaAutoClear { get; init; }

    public const long RecorderBytesMin = 1 << 20;

    /// <summary>Size of the recording for <c>kvnode replay</c>; 0 for no recording.</summary>
    public long RecorderBytes { get; init; } = 64 << 20;

    public AutoCompactionOptions AutoCompaction { get; init; } = AutoCompactionOptions.Off;

    /// <summary>Additional URLs for metrics and health checks.</summary>
    public IReadOnlyList<Uri> ListenMetricsUrls { get; init; } = [];

    /// <summary><c>basic</c> or <c>extensive</c>.</summary>
    public string Metrics { get; init; } = BasicMetrics;

    public bool ExtensiveMetrics => Metrics == "extensive";

    /// <summary>Accepted for compatibility, but has no effect, because .NET has no pprof.</summary>
    public bool EnablePprof { get; init; }

    public TlsOptions ClientTls { get; init; } = new();

    public TlsOptions PeerTls { get; init; } = new();

    public string ClusterKeyFile { get; init; } = "";

    /// <summary>Names in the certificates from the cluster key, in addition to the hosts of the node's URLs.</summary>
    public IReadOnlyList<string> ClusterKeyHosts { get; init; } = [];

    /// <summary>Validity in years.</summary>
    public int SelfSignedCertValidity { get; init; } = 1;

    /// <summary>Cost of hashing passwords: bcrypt runs 2 to the power of this many rounds.</summary>
    public int BcryptCost { get; init; } = 10;

    /// <summary>Whether to serve the member list without authentication.</summary>
    public bool OpenMemberList { get; init; }

    /// <summary>Whether the discovery registry stays open while authentication is enabled.</summary>
    public bool OpenDiscovery { get; init; }

    /// <summary>Whether all v2 keys stay open while authentication is enabled.</summary>
    public bool OpenV2Keys { get; init; }

    /// <summary>The rules for logins with identity tokens; empty for none.</summary>
    public string IdentityFile { get; init; } = "";

    public AuditOptions Audit { get; init; } = new();

    public StorageTuning Tuning { get; init; } = StorageTuning.Default;

    public BackupOptions Backup { get; init; } = new();

    /// <summary><c>simple</c>, or <c>jwt</c> with its settings (<see cref="JwtOptions"/>).</summary>
    public string AuthToken { get; init; } = "simple";

    /// <summary>Time without use after which a simple token expires.</summary>
    public TimeSpan AuthTokenTtl { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>Allowed TLS 1.2 cipher suites (IANA names); empty for the system default.</summary>
    public IReadOnlyList<string> CipherSuites { get; init; } = [];

    /// <summary><c>TLS1.2</c> or <c>TLS1.3</c>.</summary>
    public string TlsMinVersion { get; init; } = "TLS1.2";

    /// <summary><c>TLS1.2</c> or <c>TLS1.3</c>; empty for no maximum.</summary>
    public string TlsMaxVersion { get; init; } = "";

    /// <summary>Maximum concurrent calls and streams per connection.</summary>
    public long MaxConcurrentStreams { get; init; } = uint.MaxValue;

    /// <summary>Idle time after which the server pings a client; 0 for never.</summary>
    public TimeSpan GrpcKeepAliveInterval { get; init; } = TimeSpan.FromHours(2);

    public TimeSpan GrpcKeepAliveTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>Clients that ping more often are disconnected; 0 for no limit.</summary>
    public TimeSpan GrpcKeepAliveMinTime { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Unary calls that take longer are logged; 0 for none.</summary>
    public TimeSpan WarningRequestDuration { get; init; } = TimeSpan.FromMilliseconds(300);

    public bool EnableDistributedTracing { get; init; }

    /// <summary>Endpoint that receives spans (OTLP over gRPC): host and port, or a URL.</summary>
    public string TracingAddress { get; init; } = "localhost:4317";

    public string TracingServiceName { get; init; } = "etcd";

    /// <summary>Distinguishes this node's spans from those of other nodes of the service; may be empty.</summary>
    public string TracingInstanceId { get; init; } = "";

    /// <summary>Number of calls traced per million, if the caller has not decided.</summary>
    public long TracingSamplingRate { get; init; }

    public TimeSpan RaftReadTimeout { get; init; } = TimeSpan.FromSeconds(5);

    public TimeSpan RaftWriteTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Raises a timeout between members to the election timeout, which operators set to suit their network.</summary>
    public TimeSpan PeerTimeout(TimeSpan minimum) => minimum > ElectionTimeout ? minimum : ElectionTimeout;

    public bool SocketReusePort { get; init; }

    public bool SocketReuseAddress { get; init; }

    /// <summary>Log entries kept in memory after a snapshot for slow members.</summary>
    public int SnapshotCatchUpEntries { get; init; } = 5_000;

    /// <summary>Maximum rows that a compaction removes per batch.</summary>
    public int CompactionBatchLimit { get; init; } = 1_000;

    /// <summary>Pause between the batches of a compaction. One millisecond leaves most CPU time to other work, and
    /// rows are still removed several times faster than clients can write them.</summary>
    public TimeSpan CompactionSleepInterval { get; init; } = TimeSpan.FromMilliseconds(1);

    /// <summary>Whether to skip syncing writes to disk.</summary>
    public bool UnsafeNoFsync { get; init; }

    /// <summary>Whether to compare data with the other members before serving clients; null to do so unless the store is large.</summary>
    public bool? InitialCorruptCheck { get; init; }

    /// <summary>Interval for comparing the members' data; 0 for never.</summary>
    public TimeSpan CorruptCheckTime { get; init; }

    /// <summary>Whether to compare the members' data after compactions.</summary>
    public bool CompactHashCheck { get; init; } = true;

    /// <summary>Interval for checking whether the members can be compared at a new compaction.</summary>
    public TimeSpan CompactHashCheckTime { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Applying a batch is logged as slow if it takes longer.</summary>
    public TimeSpan WarningApplyDuration { get; init; } = TimeSpan.FromMilliseconds(100);

    public IReadOnlyList<string> LogOutputs { get; init; } = ["default"];

    /// <summary>Returns true if a log output is a file path.</summary>
    public static bool IsLogFile(string output) => output is not ("default" or "stderr" or "systemd/journal" or "stdout");

    public bool EnableLogRotation { get; init; }

    public LogRotation LogRotation { get; init; } = new();

    public string Logger { get; init; } = "zap";

    /// <summary>Whether to connect to other members from the advertised address.</summary>
    public bool SetMemberLocalAddress { get; init; }

    /// <summary>The local address for connections to other members; null to let the system choose.</summary>
    public IPAddress? PeerLocalAddress => !SetMemberLocalAddress ? null : InitialAdvertisePeerUrls
        .Select(url => IPAddress.TryParse(url.Host, out var address) ? address : null)
        .FirstOrDefault(address => address is not null && !IPAddress.IsLoopback(address));

    /// <summary>The feature gates as given.</summary>
    public IReadOnlyList<string> FeatureGates { get; init; } = [];

    public string LogLevel { get; init; } = "info";

    /// <summary><c>console</c> or <c>json</c>.</summary>
    public string LogFormat { get; init; } = "console";

    /// <summary>Applies the cluster key to each port that has no certificate settings of its own.</summary>
    public NodeOptions WithClusterKey() => ClusterKeyFile.Length == 0 ? this : this with
    {
        ClientTls = ClientTls.OverridesClusterKey ? ClientTls : ClientTls with { ClusterKeyFile = ClusterKeyFile },
        PeerTls = PeerTls.OverridesClusterKey ? PeerTls : PeerTls with { ClusterKeyFile = ClusterKeyFile, ClientCertAuth = true },
    };
}

/// <summary>An entry of <c>--initial-cluster</c>: a member without an id.</summary>
/// <param name="PeerUrls">Peer URLs in the order given.</param>
internal sealed record InitialMember(string Name, IReadOnlyList<Uri> PeerUrls);

internal sealed record AuditOptions
{
    /// <summary>The path that stands for a file in the data directory, which works on every system.</summary>
    public const string Auto = "auto";

    /// <summary>The name of that file, without its extension.</summary>
    public const string AutoName = "audit";

    /// <summary>Path of the file; empty to disable the audit log.</summary>
    public string File { get; init; } = "";

    /// <summary>Whether read-only calls are also recorded.</summary>
    public bool IncludesReads { get; init; }

    /// <summary>Size in MiB at which the file is rotated.</summary>
    public int MaxSize { get; init; } = 100;

    /// <summary>Number of rotated files to keep.</summary>
    public int MaxBackups { get; init; } = 10;

    public LogRotation Rotation => new(MaxSize, MaxBackups: MaxBackups);
}
