using System.Buffers.Binary;
using System.Text;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage.EtcdFile;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Snapshots;

namespace Kv.Node.Storage;

/// <summary>Detects a data directory of etcd, and explains how to migrate its data. Operators who replace etcd with kvnode may
/// specify etcd's directory, which uses the same file names. It remains unchanged, because etcd could no longer start there if a
/// node had written to it.</summary>
internal static class EtcdDirectory
{
    private const string SavedFile = "etcd.db";

    /// <summary>Refuses to start on a data directory of etcd, without writing to it.</summary>
    /// <exception cref="DataDirectoryException">The directory belongs to etcd.</exception>
    /// <exception cref="DiskFailureException">The directory cannot be read.</exception>
    public static void Refuse(IDisk disk, NodeOptions options)
    {
        var log = Segments(disk, DataDirectory.Log(options));
        if (log.Length == 0)
        {
            log = Segments(disk, DataDirectory.Log(options with { WalDir = "" }));
        }

        var database = Path.Combine(DataDirectory.Snapshots(options), "db");
        // Files that etcd's tools create next to a node's own log or snapshots are harmless.
        if (log.Length > 0 ? EtcdLog.IsSegment(disk, log[0]) : disk.Exists(database) && !HasSnapshots(disk, options))
        {
            throw new DataDirectoryException(DescribeMigration(disk, options, database, log));
        }
    }

    /// <summary>True if the file is the database of an etcd data directory whose log may contain newer entries. etcd writes to
    /// the log first, so after a crash the latest entries may exist only there.</summary>
    /// <exception cref="StorageException">The files cannot be read.</exception>
    public static bool MayLackLogEntries(IDisk disk, string file)
    {
        var segments = Segments(disk, Path.Combine(Path.GetDirectoryName(Path.GetFullPath(file))!, "../wal"));
        if (segments.Length == 0 || !EtcdLog.IsSegment(disk, segments[0]))
        {
            return false;
        }

        using var database = EtcdFileReader.Open(disk, file);
        return IsBehind(disk, Read(database, EtcdBuckets.Meta), segments);
    }

    private static string[] Segments(IDisk disk, string directory) =>
    [
        .. disk.List(directory).Where(name => WalFormat.TryParseName(name, out _, out _)).Select(name => Path.Combine(directory, name)),
    ];

    private static bool HasSnapshots(IDisk disk, NodeOptions options) =>
        disk.List(DataDirectory.Snapshots(options)).Any(name =>
            SnapshotFormat.TryParseName(name, out _, out _)
            && SnapshotFile.HasMagic(disk, Path.Combine(DataDirectory.Snapshots(options), name)));

    private static string DescribeMigration(IDisk disk, NodeOptions options, string database, string[] log)
    {
        if (!disk.Exists(database))
        {
            return $"{options.DataDir} is the data directory of etcd 2 and was not changed: start etcd 3 on it, and "
                + "restore a snapshot of that with kvnode";
        }

        var (version, members, isWhole) = Examine(disk, database, log);
        var places = $" --data-dir {ShellText.Quote(Beside(options.DataDir))}"
            + (options.WalDir.Length > 0 ? $" --wal-dir {ShellText.Quote(Beside(options.WalDir))}" : "");
        var restore = new StringBuilder(places);
        var standard = new NodeOptions();
        Add("--name", options.Name, options.Name != standard.Name);
        Add("--initial-cluster", UrlList.ShowCluster(options.InitialCluster), options.InitialClusterGiven);
        Add("--initial-cluster-token", options.InitialClusterToken, options.InitialClusterToken != standard.InitialClusterToken);
        Add("--initial-advertise-peer-urls", UrlList.Show(options.InitialAdvertisePeerUrls),
            UrlList.Show(options.InitialAdvertisePeerUrls) != UrlList.Show(standard.InitialAdvertisePeerUrls));
        var needsTime = options.InitialCluster.Count > 1;
        Add("--bump-time", "NOW", needsTime);
        var steps = isWhole
            ? $"run \"kvnode snapshot restore {ShellText.Quote(Path.GetFullPath(database))} --skip-hash-check{restore}\""
            : $"with etcd running, run \"etcdctl{Endpoint(options)} snapshot save {SavedFile}\"; "
                + $"stop etcd, and run \"kvnode snapshot restore {SavedFile}{restore}\" (on every member, with this same file)";
        steps += needsTime ? ", where NOW is the current time, and the same for all members" : "";
        return $"{options.DataDir} is the data directory of etcd{version} and was not changed. To migrate its data, {steps}; "
            + $"then start kvnode with{places}"
            + (members > 1 ? "; or keep the cluster running, and replace its members with kvnodes one by one" : "");

        void Add(string flag, string value, bool isGiven) => restore.Append(isGiven ? $" {flag} {ShellText.Quote(value)}" : "");
    }

    private static string Beside(string directory) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory)) + ".kv";

    private static string Endpoint(NodeOptions options) =>
        (options.AdvertiseClientUrls is [var url, ..] ? $" --endpoints {ShellText.Quote(url.OriginalString)}" : "")
        + (options.ClientTls.TrustedCaFile is { Length: > 0 } authority ? $" --cacert {ShellText.Quote(authority)}" : "");

    /// <summary>Returns the release that wrote a database, the number of members, and whether the database contains all
    /// acknowledged writes. That is only certain for a single member that applied its whole log before it stopped.</summary>
    private static (string Version, int Members, bool IsWhole) Examine(IDisk disk, string database, string[] log)
    {
        try
        {
            using var file = EtcdFileReader.Open(disk, database);
            var meta = Read(file, EtcdBuckets.Meta);
            var version = meta.GetValueOrDefault(EtcdBuckets.StorageVersion)
                ?? Read(file, EtcdBuckets.Cluster).GetValueOrDefault(EtcdBuckets.ClusterVersion);
            var members = Read(file, EtcdBuckets.Members).Count;
            var isWhole = members == 1 && (log.Length == 0 || !IsBehind(disk, meta, log));
            // The patch number is always 0.
            return (version is null ? "" : " " + string.Join('.', Encoding.ASCII.GetString(version).Split('.').Take(2)), members, isWhole);
        }
        catch (StorageException)
        {
            // A running etcd has locked the file.
            return ("", 0, false);
        }
    }

    private static bool IsBehind(IDisk disk, Dictionary<string, byte[]> meta, string[] log) =>
        (meta.GetValueOrDefault(EtcdBuckets.ConsistentIndex) is { Length: sizeof(ulong) } index
            ? BinaryPrimitives.ReadUInt64BigEndian(index)
            : 0) < EtcdLog.LastIndex(disk, log[^1]);

    private static Dictionary<string, byte[]> Read(EtcdFileReader file, string name)
    {
        var pairs = new Dictionary<string, byte[]>(StringComparer.Ordinal);
        if (file.Find(name) is { } bucket)
        {
            file.Walk(bucket, (_, key, value) => pairs[Encoding.Latin1.GetString(key)] = value.ToArray());
        }

        return pairs;
    }
}
