using Kv.Core.Apply;
using Kv.Node.Options;

namespace Kv.Node.Engine.EtcdInterop;

/// <summary>The etcd releases whose clusters this node can join and whose rules it can apply.</summary>
internal static class EtcdReleases
{
    private const string Oldest = "3.4";

    private static readonly string[] Known = [Oldest, "3.5", "3.6", "3.7"];

    /// <summary>True for etcd 3.4.</summary>
    public static bool IsOldest(EtcdRules rules) => IsOf(rules.Release, Oldest);

    /// <summary>True if this node has been tested with the release.</summary>
    public static bool IsKnown(string release) => Known.Any(minor => IsOf(release, minor));

    /// <summary>Returns the oldest release, whose rules all members support; empty if there is none.</summary>
    public static string OldestOf(IEnumerable<string> releases) => Valid(releases).MinBy(Version.Parse) ?? "";

    /// <summary>Returns the release whose rules apply to new entries: the one that most etcd members run. During an
    /// in-place upgrade, each etcd member applies entries by the rules of its own release. In a tie the newer release
    /// wins, because the remaining members will follow.</summary>
    /// <returns>Empty if no release is known.</returns>
    public static string MostCommonOf(IEnumerable<string> releases) =>
        Valid(releases).GroupBy(release => release)
            .OrderByDescending(group => group.Count()).ThenByDescending(group => Version.Parse(group.Key))
            .FirstOrDefault()?.Key ?? "";

    /// <summary>Checks that this node can join a cluster of the given release.</summary>
    /// <exception cref="OptionsException">The release is neither supported nor accepted by the operator.</exception>
    public static void RequireKnown(string release, NodeOptions options)
    {
        if (IsKnown(release) || (options.AcceptEtcdRelease.Length > 0 && IsOf(release, options.AcceptEtcdRelease)))
        {
            return;
        }

        var minor = string.Join('.', release.Split('.').Take(2));
        throw new OptionsException(
            $"the cluster runs etcd {release}, and this node can only join clusters of {Known[0]} to {Known[^1]}: take a snapshot of "
            + "it (etcdctl snapshot save), and start a new cluster from that (kvnode snapshot restore). To try this release with a "
            + $"learner, use --accept-etcd-release {minor}");
    }

    /// <summary>Returns the rules by which members of that release apply entries.</summary>
    public static EtcdRules RulesOf(string release, NodeOptions options)
    {
        var ticks = (long)(options.ElectionTimeout / options.HeartbeatInterval);
        return EtcdRules.Of(release, (long)Math.Ceiling((3 * ticks / 2) * options.HeartbeatInterval.TotalSeconds));
    }

    private static bool IsOf(string release, string minor) => release.StartsWith(minor + ".", StringComparison.Ordinal);

    private static IEnumerable<string> Valid(IEnumerable<string> releases) => releases.Where(release => Version.TryParse(release, out _));
}
