using System.Globalization;
using System.Text;
using System.Text.Json;
using Kv.Core.Apply;

namespace Kv.Node.Storage.EtcdFile;

/// <summary>The cluster as described by etcd: in a data file, or up to release 3.5 in the v2 store.</summary>
/// <param name="Members">In ascending order of their ids.</param>
/// <param name="Removed">Ids of removed members, which can never be reused.</param>
/// <param name="Version">The agreed cluster version; empty if not set.</param>
/// <param name="DowngradeTarget">The target version of a downgrade in progress; empty if there is none.</param>
internal sealed record ClusterInfo(
    IReadOnlyList<Member> Members, IReadOnlyList<ulong> Removed, string Version, string DowngradeTarget = "");

/// <summary>Collects the pairs of a data file that describe the cluster, and decodes them on request: a restored cluster has
/// other members and does not need them.</summary>
internal sealed class ClusterPairs
{
    private static readonly Version FirstAuthoritative = new(3, 6);

    private readonly List<(string Bucket, byte[] Key, byte[] Value)> _pairs = [];

    public static bool Has(string bucket) => bucket is EtcdBuckets.Cluster or EtcdBuckets.Members or EtcdBuckets.MembersRemoved;

    public void Add(string bucket, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => _pairs.Add((bucket, key.ToArray(), value.ToArray()));

    /// <returns>Null if the cluster version is below 3.6: its members decide by the v2 store, which may differ from the
    /// file.</returns>
    /// <exception cref="FormatException">The pairs are invalid.</exception>
    public ClusterInfo? Read()
    {
        var version = Encoding.UTF8.GetString(ValueOf(EtcdBuckets.ClusterVersion));
        if (!System.Version.TryParse(version, out var parsed) || parsed < FirstAuthoritative)
        {
            return null;
        }

        try
        {
            return new ClusterInfo(
                [.. In(EtcdBuckets.Members).Select(pair => MemberJson.Decode(IdOf(pair.Key), pair.Value)).OrderBy(member => member.Id)],
                [.. In(EtcdBuckets.MembersRemoved).Select(pair => IdOf(pair.Key)).Order()],
                version,
                ReadDowngradeTarget(ValueOf(EtcdBuckets.Downgrade)));
        }
        catch (Exception problem) when (problem is JsonException or InvalidOperationException or OverflowException)
        {
            throw new FormatException($"invalid member: {problem.Message}", problem);
        }
    }

    private static ulong IdOf(byte[] key) => ulong.Parse(Encoding.ASCII.GetString(key), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);

    private static string ReadDowngradeTarget(byte[] json)
    {
        if (json.Length == 0)
        {
            return "";
        }

        using var document = JsonDocument.Parse(json);
        var root = document.RootElement;
        return root.TryGetProperty("enabled", out var isEnabled) && isEnabled.GetBoolean()
            && root.TryGetProperty("target-version", out var target)
            ? target.GetString() ?? ""
            : "";
    }

    private IEnumerable<(string Bucket, byte[] Key, byte[] Value)> In(string bucket) => _pairs.Where(pair => pair.Bucket == bucket);

    private byte[] ValueOf(string key) =>
        In(EtcdBuckets.Cluster).FirstOrDefault(pair => Encoding.ASCII.GetString(pair.Key) == key).Value ?? [];
}
