using System.Collections.Concurrent;
using Kv.Core.Apply;
using Kv.Node.Engine.EtcdInterop;
using Kv.Node.Engine.Joining;
using Kv.Node.Engine.Membership;
using Kv.Node.Options;
using Kv.Node.Storage;

namespace Kv.Node.Engine.Startup;

/// <summary>Determines the cluster and member id of a member with an empty data directory. A member that the cluster knows
/// as started has lost its data and must not rejoin with the same id, because it could vote twice in one term. If no other
/// member is reachable now, the check is repeated when they connect (<see cref="IPeerHandler.ConfirmStarted"/>).</summary>
internal static class Bootstrap
{
    /// <summary>Connection timeout for the members of an existing cluster.</summary>
    private static readonly TimeSpan JoinTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Connection timeout when creating a cluster. It is short because the other members are usually not
    /// running yet. The request only detects that the cluster already exists.</summary>
    private static readonly TimeSpan NewTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Returns the id and the first state of a member of the initial cluster.</summary>
    public static async Task<MemberOrigin> FindOriginAsync(
        NodeOptions options, IClusterSearch search, CancellationToken token)
    {
        var cluster = await IdentifyAsync(options, search, token);

        // A joining member only knows the addresses of the others.
        // It receives everything else from the leader.
        Member[] members = [.. cluster.Members];
        var state = cluster.EtcdRelease.Length > 0
            ? StoreState.CreateJoining(
                cluster.ClusterId, members, EtcdReleases.RulesOf(cluster.EtcdRelease, options))
            : options.JoinsExistingCluster
            ? StoreState.CreateJoining(cluster.ClusterId, members)
            : StoreState.Create(cluster.ClusterId, members);
        return new(cluster.MemberId, state);
    }

    /// <summary>Computes the identity of a new cluster, or requests that of an existing one from the members in
    /// <c>--initial-cluster</c>.</summary>
    /// <exception cref="OptionsException">This node is not in the cluster, was a member before, the cluster does not
    /// match the options, or no member responded.</exception>
    public static async Task<ClusterIdentity> IdentifyAsync(
        NodeOptions options, IClusterSearch search, CancellationToken token)
    {
        ClusterIdentity.RequireOwnEntry(options);
        var others = options.InitialCluster
            .Where(member => member.Name != options.Name)
            .SelectMany(member => member.PeerUrls)
            .ToArray();
        var timeLimit = options.PeerTimeout(options.JoinsExistingCluster ? JoinTimeout : NewTimeout);
        var failures = new ConcurrentDictionary<Uri, string>();
        var answers = await search.FindClustersAsync(others, timeLimit, (url, reason) => failures[url] = reason, token);
        var identity = options.JoinsExistingCluster
            ? Choose(options, others, failures, answers)
            : ClusterIdentity.OfNewCluster(options);
        RefuseComeback(options, identity.MemberId, answers);
        return identity;
    }

    /// <summary>A member that lags behind may not know the new member yet, so one matching response is enough.</summary>
    private static ClusterIdentity Choose(
        NodeOptions options, Uri[] others, IReadOnlyDictionary<Uri, string> failures, IReadOnlyList<RemoteCluster> answers)
    {
        if (answers.Count == 0)
        {
            throw new OptionsException(
                "--initial-cluster-state is existing, but no other member in --initial-cluster responded"
                + (others.Length > 0
                    ? ": " + string.Join("; ", others.Distinct().Select(url => $"{url.OriginalString}: {failures.GetValueOrDefault(url)}"))
                    : " (there is none)"))
            {
                IsUnreachable = others.Length > 0,
            };
        }

        if (answers.FirstOrDefault(answer => answer.ClusterId != answers[0].ClusterId) is { } stranger)
        {
            throw new OptionsException(
                $"cluster ID mismatch: {answers[0].Url.OriginalString} is in cluster {answers[0].ClusterId:x}, "
                + $"{stranger.Url.OriginalString} in cluster {stranger.ClusterId:x}");
        }

        var release = EtcdReleases.OldestOf(answers.Select(answer => answer.EtcdRelease));
        if (answers.All(answer => answer.IsOfEtcd))
        {
            // Existing members of Kv already follow every etcd release.
            EtcdReleases.RequireKnown(release, options);
        }

        if (release.Length > 0)
        {
            RequireLearnerSlot(options, answers);
        }

        OptionsException? problem = null;
        foreach (var answer in answers)
        {
            try
            {
                var identity = ClusterIdentity.OfExistingCluster(options, answer.ClusterId, answer.Members) with { EtcdRelease = release };
                return release.Length == 0 || EtcdReleases.IsKnown(release) || answer.Members.Any(member => member.Id == identity.MemberId && member.IsLearner)
                    ? identity
                    : throw new OptionsException(
                        $"kvnode has not been tested with etcd {release} and can only join as a learner: remove this member, and add it again with --learner");
            }
            catch (OptionsException mismatch)
            {
                problem ??= mismatch;
            }
        }

        throw problem!;
    }

    /// <summary>From etcd 3.6 on, each member applies its own limit to a new learner. With a lower limit than the others,
    /// this member would refuse a learner that they accept, and have other members than they do.</summary>
    private static void RequireLearnerSlot(NodeOptions options, IReadOnlyList<RemoteCluster> answers)
    {
        var learners = answers.Max(answer => answer.Members.Count(member => member.IsLearner));
        if (learners > options.MaxLearners)
        {
            throw new OptionsException(
                $"the cluster has {learners} learners, but --max-learners is {options.MaxLearners}: use the same value as the etcd members");
        }
    }

    private static void RefuseComeback(NodeOptions options, ulong memberId, IReadOnlyList<RemoteCluster> answers)
    {
        // In a new cluster, member names are known from the start, but client URLs are published only once a member serves.
        if (answers.Any(answer => answer.Members.Any(
            member => member.Id == memberId && member.ClientUrls.Length > 0)))
        {
            throw RosterKeeper.DataLost(options, memberId);
        }
    }
}
