using Kv.Node.Options;
using Kv.Node.Storage.Log;

namespace Kv.Node.Storage;

internal static class DataDirectory
{
    /// <summary>Some file systems create this directory at the root of every volume.</summary>
    public const string LostAndFound = "lost+found";

    private const string Member = "member";

    /// <summary>etcd's name for the directory of self-signed certificates.</summary>
    private const string Fixtures = "fixtures";

    public static string Snapshots(NodeOptions options) => Path.Combine(options.DataDir, Member, "snap");

    /// <summary>The data file of a snapshot being received from an etcd member.</summary>
    public static string EtcdSnapshot(NodeOptions options) => Path.Combine(Snapshots(options), "received.db");

    public static string Values(NodeOptions options) => Path.Combine(options.DataDir, Member, "values");

    /// <summary>How far the weekly check of the values has come.</summary>
    public static string Scrub(NodeOptions options) => Path.Combine(options.DataDir, Member, "scrub");

    public static string RevisionTimes(NodeOptions options) => Path.Combine(options.DataDir, Member, "times");

    /// <summary>The id of the cluster's backup.</summary>
    public static string Backup(NodeOptions options) => Path.Combine(options.DataDir, Member, "backup");

    /// <summary>When log entries were written, for the backup.</summary>
    public static string BackupTimes(NodeOptions options) => Path.Combine(options.DataDir, Member, "backup-times");

    public static string Roster(NodeOptions options) => Path.Combine(options.DataDir, Member, "roster");

    /// <summary>Exists from a start with --force-new-cluster until a start without it.</summary>
    public static string Forced(NodeOptions options) => Path.Combine(options.DataDir, Member, "forced");

    /// <summary>The mark of <see cref="OutdatedData"/>.</summary>
    public static string Outdated(NodeOptions options) => Path.Combine(options.DataDir, Member, "outdated");

    public static string Recorder(NodeOptions options) => Path.Combine(options.DataDir, Member, "recorder");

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
        || name.EndsWith(".unfinished", StringComparison.Ordinal)
        || name.EndsWith(WalFormat.Suffix, StringComparison.Ordinal)
        || name.EndsWith(WalFormat.TemporarySuffix, StringComparison.Ordinal);
}

/// <summary>Thrown when the data directory cannot be used as requested, because it belongs to another member or
/// cluster or is incomplete. The message is one line and suggests a solution.</summary>
internal sealed class DataDirectoryException(string message) : Exception(message);
