using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage.Log;

namespace Kv.Node.Storage;

internal static class DataDirectory
{
    /// <summary>Some file systems create this directory at the root of every volume.</summary>
    public const string LostAndFound = "lost+found";

    private const string Member = "member";

    /// <summary>etcd's name for the directory of self-signed certificates.</summary>
    private const string Fixtures = "fixtures";

    /// <summary>The directory with nearly all files of the member.</summary>
    public static string Own(NodeOptions options) => Path.Combine(options.DataDir, Member);

    public static string Snapshots(NodeOptions options) => Path.Combine(options.DataDir, Member, "snap");

    /// <summary>The data file of a snapshot being received from an etcd member.</summary>
    public static string EtcdSnapshot(NodeOptions options) => Path.Combine(Snapshots(options), "received.db");

    public static string Values(NodeOptions options) => Path.Combine(options.DataDir, Member, "values");

    /// <summary>How far the weekly check of the values has come.</summary>
    public static string Scrub(NodeOptions options) => Path.Combine(options.DataDir, Member, "scrub");

    public static string Times(NodeOptions options) => Path.Combine(options.DataDir, Member, "times");

    /// <summary>The id of the cluster's backup.</summary>
    public static string Backup(NodeOptions options) => Path.Combine(options.DataDir, Member, "backup");

    public static string Format(NodeOptions options) => Path.Combine(options.DataDir, Member, "format");

    public static string Roster(NodeOptions options) => Path.Combine(options.DataDir, Member, "roster");

    public static string DataKeys(NodeOptions options) => Path.Combine(options.DataDir, Member, "data-keys");

    /// <summary>The members that must get no data key.</summary>
    public static string Removed(NodeOptions options) => Path.Combine(options.DataDir, Member, "removed");

    public static string Recorder(NodeOptions options) => Path.Combine(options.DataDir, Member, "recorder");

    /// <summary>The file in which the system's Kerberos library remembers recent tokens.</summary>
    public static string ReplayCache(NodeOptions options) =>
        Path.Combine(options.DataDir, Member, "kerberos");

    public static string Log(NodeOptions options) =>
        options.WalDir.Length > 0 ? options.WalDir : Path.Combine(options.DataDir, Member, "wal");

    /// <summary>Names the directories that hold a member's data, for messages.</summary>
    public static string Describe(NodeOptions options) => options.WalDir.Length > 0 ? $"{options.DataDir} and {options.WalDir}" : options.DataDir;

    /// <summary>The directories that only a node writes to, parents first.</summary>
    public static IEnumerable<string> Parts(NodeOptions options) =>
    [
        Path.Combine(options.DataDir, Member), Snapshots(options), Log(options with { WalDir = "" }),
        Recorder(options), Values(options),
        Path.Combine(options.DataDir, Fixtures), Path.Combine(options.DataDir, Fixtures, "client"),
        Path.Combine(options.DataDir, Fixtures, "peer"),
    ];

    /// <summary>Whether a node, or the file system of a mounted volume, created this entry of a data or log directory.</summary>
    public static bool IsPart(string name) =>
        name is Member or Fixtures or LostAndFound or ".lock"
        || name.StartsWith(SalvagedDirectory.KeptName, StringComparison.Ordinal)
        || name.StartsWith(AuditOptions.AutoName, StringComparison.Ordinal)
        || name.EndsWith(".unfinished", StringComparison.Ordinal)
        || name.EndsWith(WalFormat.Suffix, StringComparison.Ordinal)
        || name.EndsWith(WalFormat.TemporarySuffix, StringComparison.Ordinal);
}

/// <summary>The markers of a data directory. The only other one is the <see cref="StoredHost"/>, which the
/// settings depend on.</summary>
internal sealed class Markers(IDisk disk, NodeOptions options)
{
    /// <summary>The directory in which a salvage builds the new files.</summary>
    public const string SalvageBuild = "salvage.unfinished";

    public const string RestoreName = "restore.unfinished";

    /// <summary>A new member has no log yet. Without this, a directory that has lost its log would look like
    /// a new one, and the member would forget its votes and acknowledged writes.</summary>
    public MarkerFile Bootstrap => At("bootstrap.unfinished");

    /// <summary>This node replaces a learner that was added by hand. Between the removal of that learner and
    /// the addition of its successor, nothing else shows that the node must not become a voter.</summary>
    public MarkerFile Learner => At("learner.unfinished");

    /// <summary>The directory has a part of a restore.</summary>
    public MarkerFile Restore => At(RestoreName);

    /// <summary>The directory has a mixture of damaged and salvaged files.</summary>
    public MarkerFile Salvage => At("salvage-replace.unfinished");

    /// <summary>The hash that <c>kvnode reset-password</c> leaves for the next start. The node sets it
    /// through the cluster, so that all members have the same users.</summary>
    public MarkerFile RootPassword => At("root-password.unfinished");

    /// <summary>Exists from a start with --force-new-cluster until a start without it.</summary>
    public MarkerFile Forced => new(disk, Path.Combine(DataDirectory.Own(options), "forced"));

    /// <summary>Says which confirmed entries the member has lost. Only the leader that received the
    /// confirmations can detect that, so a service that keeps restarting would eventually vote.</summary>
    public MarkerFile Outdated => new(disk, Path.Combine(DataDirectory.Own(options), "outdated"));

    private MarkerFile At(string name) => new(disk, Path.Combine(options.DataDir, name));
}

/// <summary>Thrown when the data directory cannot be used as requested, because it belongs to another member or
/// cluster or is incomplete. The message is one line and suggests a solution.</summary>
internal sealed class DataDirectoryException(string message) : Exception(message);
